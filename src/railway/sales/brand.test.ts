import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { contrastToWhite, DEFAULT_BRAND, paletteOf } from './brand.js';

it('keeps a dark colour as it is', () => {
  expect(paletteOf({ ...DEFAULT_BRAND, colors: { primary: '#005a3c' } })).toMatchObject({
    primary: '#005a3c',
    action: '#005a3c',
  });
});

it('makes any colour readable as text on its own tint', async () => {
  expect(contrastToWhite('#767676')).toBeCloseTo(4.54, 2);
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 3, maxLength: 3 }), (channels) => {
      const { primary, tint } = paletteOf({
        ...DEFAULT_BRAND,
        colors: { primary: `#${Buffer.from(channels).toString('hex')}` },
      });
      expect(contrastToWhite(primary) / contrastToWhite(tint)).toBeGreaterThanOrEqual(4.5);
    }),
  );
});
