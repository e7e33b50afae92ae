import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { TTL_MS_MAX } from '../../../proto/kv-txn.js';
import { each, FakeTerminal, runWith } from '../../testing/fakes.js';

const NOW = new FakeTerminal().time;

async function importOf(content: string | Buffer) {
  const file = join(temporaryFolder(), 'keys.jsonl');
  writeFileSync(file, content);
  const written: unknown[] = [];
  const put = async (key: string, value: Buffer, { ttlMs }: { ttlMs?: number }) =>
    void written.push([key, value, ttlMs]);
  return { ...(await runWith(['kv', 'import', file], { kv: { put } as never })), written };
}

it('an import writes what an export has printed, except expired keys', async () => {
  const pairs = [
    { key: 'a\n\u202e', value: Buffer.from('\ufeff北京\u009b'), revision: 1 },
    { key: 'bytes', value: Buffer.of(0xff, 0), revision: 2, expiresMs: NOW + 60_000 },
    { key: 'empty', value: Buffer.of(), revision: 3, expiresMs: NOW + 1 },
    { key: 'gone', value: Buffer.of(), revision: 4, expiresMs: NOW },
  ];
  const exported = await runWith(['kv', 'export', 'a'], { kv: { scan: () => each(pairs) } as never });
  expect(exported.stderr).toBe('exported 4 keys\n');
  const { stdout, written } = await importOf(exported.stdout);
  expect(stdout).toBe('imported 3 keys, and left out 1 that had expired\n');
  expect(written).toEqual(
    [undefined, 60_000, 5_000].map((ttlMs, at) => [pairs[at]!.key, pairs[at]!.value, ttlMs]),
  );
});

it('an import accepts the longest TTL from a cluster whose clock is ahead', async () => {
  const expires = new Date(NOW + TTL_MS_MAX + 60_000).toISOString();
  const { written } = await importOf(JSON.stringify({ key: 'a', value: '', expires }));
  expect(written).toEqual([['a', Buffer.of(), TTL_MS_MAX]]);
});

it('an import leaves out a key whose last line has expired, however far before that its other lines are', async () => {
  const lines = [
    { key: 'a', value: 'old' },
    ...Array.from({ length: 600 }, (_, n) => ({ key: `k${n}`, value: '' })),
    { key: 'a', value: 'new', expires: new Date(NOW - 1).toISOString() },
  ];
  const { stdout } = await importOf(lines.map((line) => JSON.stringify(line)).join('\n'));
  expect(stdout).toBe('imported 600 keys, and left out 1 that had expired\n');
});

it('an import reads a file as Windows saves it, and the last line of a key wins', async () => {
  const text = '\ufeff{"key":"a","value":"1"}\r\n\r\n{"key":"a","value":"ü"}';
  for (const encoding of ['utf8', 'utf16le'] as const)
    expect((await importOf(Buffer.from(text, encoding))).written).toEqual([
      ['a', Buffer.from('ü'), undefined],
    ]);
});

it.each([
  ['a truncated line', '{"key":"b","val', 'not complete JSON'],
  ['a misspelt field', '{"key":"b","value":"","expire":null}', 'the field "expire" is unknown'],
  ['an array', '[', 'a JSON array'],
  ['a number as a key', '{"key":7,"value":""}', '"key" is missing or has the wrong type'],
  ['a date without a time', '{"key":"b","value":"","expires":"2030-01-01"}', '"expires" must be a time'],
  ['an expiry beyond the longest TTL', '{"key":"b","value":"","expires":"9999-12-31T00:00:00Z"}', '400 days'],
  ['bad base64', '{"key":"b","value":{"base64":"?"}}', '"value" must be'],
  ['a key of the services', '{"key":"railkv/b","value":""}', 'belong to the services'],
  ['a large value', `{"key":"b","value":"${'v'.repeat(70_000)}"}`, 'value '],
  ['an endless line', 'x'.repeat(2_000_000), 'may have at most'],
  ['another encoding', '{"key":"b","value":"\xfc"}', 'UTF-8'],
])('an import writes nothing if the file has %s', async (_, line, cause) => {
  const { code, stderr, written } = await importOf(Buffer.from(`{"key":"a","value":""}\n${line}`, 'latin1'));
  expect([code, written]).toEqual([EXIT.usage, []]);
  expect(stderr).toMatch(new RegExp(`keys.jsonl:2: .*${cause}`));
});

it('an import of standard input says that it needs a file', async () => {
  const { code, stderr } = await runWith(['kv', 'import', '-'], {});
  expect([code, stderr]).toEqual([EXIT.usage, expect.stringContaining('save the lines first')]);
});
