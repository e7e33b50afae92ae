import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { StringCache } from './string-cache.js';

test('a string is decoded correctly whatever is in the cache', async () => {
  const texts = new StringCache();
  const text = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 30 }),
    fc.constantFrom('南京南', 'G1', '\ufffd', '\0'),
  );
  await fc.assert(
    fc.property(text, (written) => {
      const bytes = Buffer.from(`<${written}>`);
      const expected = bytes.toString('utf8', 1, bytes.length - 1);
      expect(texts.read(bytes, 1, bytes.length - 1)).toBe(expected);
    }),
  );
});

test('invalid UTF-8 is rejected every time', () => {
  const texts = new StringCache();
  for (const bytes of [[0xff], [0xe5, 0x8d], [0xed, 0xa0, 0x80]])
    for (let time = 0; time < 2; time += 1)
      expect(() => texts.read(Buffer.from(bytes), 0, bytes.length)).toThrow(TypeError);
});
