/** The demonstration in a short form. Its audit must find nothing when nodes are killed or lose power, and must find the
 *  sales that are gone when the nodes do not sync: an audit that cannot fail would prove nothing. */

import { expect, it } from 'vitest';
import type { Said } from './faults/command-line.js';
import { play } from './play-demo.js';

const demo = (...args: string[]): Promise<Said> => play('--pressure', '20', '--buyers', '400', ...args);

it('sells every seat once and loses nothing while leaders are killed, with a cache that evicts all the time', async () => {
  const said = await demo('--kills', '1', '--seconds', '6', '--cache', '16KiB');
  expect(said.out).toMatch(/audit: nothing sold twice, nothing lost/);
  expect(said.out).toMatch(/cache of n\d since its last start: [1-9]\d+ evictions/);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});

it('loses nothing when the power fails on all nodes simultaneously', async () => {
  const said = await demo('--scenario', 'power-cut', '--seconds', '6');
  expect(said.out).toMatch(/power cut on n1: /);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});

it('fails its audit when the nodes do not sync their writes', async () => {
  const said = await demo('--scenario', 'power-cut', '--unsynced', '--seconds', '6');
  expect(said.code).toBe(1);
  // A separately synced slot file records the last durable batch. The nodes thus detect that LevelDB lost data, and refuse to
  // run.
  expect(said.out).toMatch(/demo: FAILED/);
  expect(said.out).toMatch(/it ends at batch \d+, but batch \d+ was durable/);
});
