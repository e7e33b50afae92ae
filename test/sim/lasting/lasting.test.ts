import { expect, it } from 'vitest';
import { simulateLasting } from './lasting.js';

it.each([
  5, 6, 7, 10, 11, 18, 19, 21, 22, 29, 1_798_770_356, 1_798_770_557, 1_798_772_035, 1_798_774_168,
  1_798_774_202, 1_798_774_223, 1_798_783_813, 1_798_783_820, 1_798_784_369, 1_798_784_539, 1_798_784_641,
  1_798_786_765, 1_798_788_205, 130_064_702, 130_064_805, 234_735_868, 55_196_091, 55_196_109, 55_196_442,
  142_858_792, 142_858_227, 320_000_971, 22_730_448,
])('the status is true while the faults of seed %i last', async (seed) => {
  const { failure } = await simulateLasting(seed);
  expect(failure, `npm run sim -- --lasting --seed ${seed}`).toBeUndefined();
});
