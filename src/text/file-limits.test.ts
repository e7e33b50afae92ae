import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { FILE_LIMITS, formatLimit, statedLimit } from './file-limits.js';
import { csvSheet } from './sheets.js';
import { cleanCell, LineCheck, readTable } from './table.js';
import { zipOf } from './testing/archives.js';
import { readKeyFile, readTextFile } from './text-file.js';
import { ZipArchive } from './zip-archive.js';

it('the manual states every limit of a file, and no other', () => {
  const section = /## Input files\n[^#]*/.exec(readFileSync('docs/reference/limits.md', 'utf8'))?.[0] ?? '';
  const stated = Object.values(FILE_LIMITS).map((limit) => `| ${limit.of} | ${formatLimit(limit)} |`);
  expect(section.match(/^\|.*/gm)?.slice(2)).toEqual(stated);
});

it('refuses an endless file at its limit', () => {
  expect(() => readTextFile('/dev/zero')).toThrow(statedLimit(FILE_LIMITS.textBytes));
  expect(() => readKeyFile('/dev/zero')).toThrow(statedLimit(FILE_LIMITS.credentialBytes));
});

it('refuses a long line of a table without reading to its end', async () => {
  let chunks = 0;
  async function* read(): AsyncGenerator<Buffer> {
    yield Buffer.from('id\r\n1\r\n');
    for (; chunks < 1_000; chunks += 1) yield Buffer.alloc(1 << 14, 'x');
  }
  const rows = readTable({ path: 'table.csv', read }, { required: ['id'], onOverlong: () => {} });
  await expect(rows.next()).rejects.toMatchObject({
    line: 3,
    message: expect.stringContaining(statedLimit(FILE_LIMITS.rowLength)) as string,
  });
  expect(chunks).toBe(4);
});

it('counts each kind of line end once, also across chunks', () => {
  const check = new LineCheck({ of: 'a table', max: 3, unit: 'lines' });
  for (const text of ['a\r', '\nb\rc\r', '\n']) check.write(text);
  expect(() => check.write('d\n')).toThrow('a table may have at most 3 lines');
});

it('refuses a fare file with too many rows', () => {
  expect(() => csvSheet('a,b\n'.repeat(1_000_001), () => 0)).toThrow(statedLimit(FILE_LIMITS.fareRows));
});

it('cleans a cell with a million spaces, which a backtracking pattern would never finish', () => {
  const spaces = ' '.repeat(1_000_000);
  expect(cleanCell(`a${spaces}b\u00ad \t c`)).toBe(`a${spaces}b c`);
});

it('refuses an archive with too many files', async () => {
  const files = Object.fromEntries(Array.from({ length: 10_001 }, (_, at) => [at, '']));
  await expect(ZipArchive.open(zipOf(files))).rejects.toThrow(statedLimit(FILE_LIMITS.zipEntries));
});
