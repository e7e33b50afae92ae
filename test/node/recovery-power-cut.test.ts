/** Tests a power cut of the survivor while `railkv recover apply` cuts its group. */
import { expect, it } from 'vitest';
import { SplitDisaster } from './split-disaster.js';

it.each([1, 5, 6])('is finished by the same plan after a power cut at write %i', async (nth) => {
  const disaster = await SplitDisaster.start();
  const { cluster, survivor, file } = disaster;
  for (const train of ['G1', 'G3', 'G7']) await disaster.buy(train);
  await disaster.stopSurvivor();
  await disaster.split('G5', false);
  await disaster.split('G3', true);
  await disaster.buy('G3');
  await disaster.loseDisks();
  await disaster.cli(`recover plan --lost ${disaster.lost} --out ${file}`);
  survivor.store.arm('after', nth);
  const { code, err } = await disaster.cli(`recover apply ${file} --yes`);
  expect([code, err]).toEqual([4, expect.stringContaining(`same plan again: railkv recover apply`)]);
  await cluster.finish(survivor.start());
  await cluster.run(5_000);
  expect((await disaster.cli(`recover apply ${file} --yes`)).code).toBe(0);
  await disaster.resumeSales();
  const seats = [];
  for (const train of ['G1', 'G3', 'G7']) seats.push((await disaster.buy(train)).seat);
  expect(seats).toEqual(['1-1B', '1-1C', '1-1B']);
});
