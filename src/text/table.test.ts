import { expect, it } from 'vitest';
import { readTable } from './table.js';

it.each([4, 7, 1_000])('counts a CRLF inside quotes as one line, in chunks of %i bytes', async (size) => {
  const bytes = Buffer.from('id,note\r\n1,"a\r\nb"\r\n2,c\r\n');
  async function* read(): AsyncGenerator<Buffer> {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
  }
  const lines: number[] = [];
  for await (const row of readTable({ path: 'table.csv', read }, { required: ['id'], onOverlong: () => {} }))
    lines.push(row.line);
  expect(lines).toEqual([3, 4]);
});
