import { expect, it } from 'vitest';
import { simulateAdvice } from './advice.js';

it.each([
  1, 2, 41, 52, 1_798_888_393, 1_798_888_830, 1_798_889_015, 1_798_889_176, 1_798_889_190, 1_798_889_301,
  1_798_889_667, 130_064_599, 103_810_789, 92_977_346, 55_296_348,
])('sales return by themselves or by the steps of the status in seed %i', async (seed) => {
  const { failure } = await simulateAdvice(seed);
  expect(failure, `npm run sim -- --advice --seed ${seed}`).toBeUndefined();
});
