import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { messagesOf } from '../notifications/message.js';
import { orderOf } from '../notifications/testing/fake-ledger.js';
import { readTemplates } from './template-files.js';

const SHIPPED = fileURLToPath(new URL('../../../examples/messages', import.meta.url));
let own: string;
beforeEach(() => {
  own = mkdtempSync(join(tmpdir(), 'railkv-messages-'));
});
afterEach(() => rmSync(own, { recursive: true }));

it('custom templates override some built-in ones, and the others remain', () => {
  mkdirSync(join(own, 'en'));
  writeFileSync(join(own, 'en/sold.txt'), '\ufeffAll aboard {train}!\r\n\r\nSee you.\r\n');
  writeFileSync(join(own, 'en/.sold.txt.swp'), '{half');
  const templates = readTemplates(SHIPPED, own);
  const changes = ['sold', 'refunded'].map((kind) => ({ kind, atMs: 0 }));
  const subjects = messagesOf(orderOf('o1', changes), 'alice').map(
    (message) => templates.render(message, 'en').subject,
  );
  expect(subjects).toEqual(['All aboard G105!', 'Your tickets have been returned: G105, 2026-12-22 09:00']);
});

it('a template outside a language folder, or a missing folder, is rejected', () => {
  cpSync(join(SHIPPED, 'en/sold.txt'), join(own, 'sold.txt'));
  expect(() => readTemplates(SHIPPED, own)).toThrow(`${join(own, 'sold.txt')}: there is no such message`);
  expect(() => readTemplates(SHIPPED, join(own, 'none'))).toThrow('there is no such file');
});
