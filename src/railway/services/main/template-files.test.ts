import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import iconv from 'iconv-lite';
import { beforeEach, expect, it, vi } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { MESSAGE_KINDS, messagesOf } from '../notifications/message.js';
import { TEMPLATE_NAMES } from '../notifications/templates.js';
import { orderOf } from '../notifications/testing/fake-ledger.js';
import { readTemplates } from './template-files.js';

const SHIPPED = fileURLToPath(new URL('../../../../examples/messages', import.meta.url));
let own: string;
beforeEach(() => {
  own = temporaryFolder();
  return () => void vi.unstubAllEnvs();
});

it('custom templates override some built-in ones, and the others remain', () => {
  mkdirSync(join(own, 'en'));
  writeFileSync(join(own, 'en/sold.txt'), '\ufeffAll aboard {train}!\r\n\r\nSee you.\r\n');
  writeFileSync(join(own, 'en/.sold.txt.swp'), '{half');
  const templates = readTemplates(SHIPPED, own);
  const changes = ['sold', 'refunded'].map((kind) => ({ kind, atMs: 0 }));
  const subjects = messagesOf(orderOf('o1', changes), 'alice').map(
    (message) => templates.render(message, 'en').subject,
  );
  expect(subjects).toEqual(['All aboard G105!', 'Ticket return confirmed: G105, 2026-12-22 09:00']);
});

it('a template outside a language folder, or a missing folder, is rejected', () => {
  cpSync(join(SHIPPED, 'en/sold.txt'), join(own, 'sold.txt'));
  expect(() => readTemplates(SHIPPED, own)).toThrow(`${join(own, 'sold.txt')}: there is no such message`);
  expect(() => readTemplates(SHIPPED, join(own, 'none'))).toThrow('there is no such file');
});

function save(name: string, content: string | Buffer): void {
  mkdirSync(dirname(join(own, name)), { recursive: true });
  writeFileSync(join(own, name), content);
}

function rendered(language: 'en' | 'zh', kind = 'sold', folder = own) {
  const [message] = messagesOf(orderOf('o1', [{ kind, atMs: 0, amount: 500 }]), 'alice');
  return readTemplates(SHIPPED, folder).render(message!, language);
}

it.each([
  '\n \nOn {train}\nFrom: {from}',
  'Subject: On {train}\n\nFrom: {from}\n\u001a',
  '主题：On ｛train｝\rFrom: ｛ｆｒｏｍ}',
  'On {{train}} \r\r\nFrom: {{ from }}',
  `On $\{train}\u2028From: { From }`,
])('a template is filled in if it is written as %j', (text) => {
  save('en/sold.txt', text);
  expect(rendered('en')).toEqual({ subject: 'On G105', text: 'From: 北京南\n' });
});

it.each<[string | Buffer, string]>([
  ['\nOn {train\nx', ':2: "{train" has a brace without its pair'],
  ['On\n{{train}', ':2: "{" has a brace without its pair'],
  ['On\n\n%Train%', ':3: %Train% is not filled in: write it as {train}'],
  ['On [train]', ':1: [train] is not filled in'],
  ['Subject:\nOn {train}', ':1: the subject is empty'],
  ['From: shop@a.example\nSubject: On', ':1: "From" looks like a header'],
  ['On\n<p>{train}</p>', ':2: <p> is HTML'],
  ['{\\rtf1\\ansi On}', ':1: the file is rich text'],
  ['On\nCaf\ufffd', ':2: the line has a control character or a garbled one'],
  [
    Buffer.from('PK\x03\x04\0\0\xff', 'latin1'),
    ':1: the file is a workbook, an office document or a zip archive',
  ],
  [Buffer.concat([Buffer.from('It’s on\n'), Buffer.from([0x92])]), ':2: the text is not UTF-8'],
  [iconv.encode('On\nВаши билеты', 'windows-1251'), ':2: the text is not UTF-8'],
])('the template %j is rejected with its line and cause', (content, diagnostic) => {
  save('en/sold.txt', content);
  expect(() => rendered('en')).toThrow(`${join(own, 'en/sold.txt')}${diagnostic}`);
});

it.each(['gbk', 'utf-16'])('every built-in template reads the same if it is saved in %s', (encoding) => {
  vi.stubEnv('RAILKV_ENCODING', `${own}=gbk`);
  for (const name of TEMPLATE_NAMES)
    save(name, iconv.encode(readFileSync(join(SHIPPED, name), 'utf8'), encoding));
  for (const kind of MESSAGE_KINDS) expect(rendered('zh', kind)).toEqual(rendered('zh', kind, SHIPPED));
});

it('file names are matched loosely, stray files are ignored, and unknown or duplicate ones are rejected', () => {
  for (const name of ['Thumbs.db', 'README.md', 'EN/~$sold.txt', 'EN/sold.txt.bak']) save(name, '{');
  save('EN/Money_Back.TXT.txt', 'Sent');
  expect(rendered('en', 'money back').subject).toBe('Sent');
  save('EN/money-back.txt', 'Sent');
  save('EN/sould.txt', 'Sold');
  expect(() => rendered('en')).toThrow(
    /is the same message: remove one of them\n.*sould.txt: there is no such message/,
  );
});
