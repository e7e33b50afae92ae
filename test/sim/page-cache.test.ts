import { expect, it } from 'vitest';
import { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import { PageCache } from './page-cache.js';
import { SeededRandom } from './seeded-random.js';

const KEY = Uint8Array.of(1);

/** Writes 1 durably, crashes the process while it writes 2, and cuts the power. Returns the values in the database and the file. */
async function afterPowerCut(seed: number, synced: readonly string[]): Promise<(number | undefined)[]> {
  const disk = new MemoryDisk();
  const cache = new PageCache(disk, new SeededRandom(seed));
  const open = () =>
    Promise.all([disk.openEngine('log', { create: true }), disk.openFile('slots', { create: true })]);
  const read = async () => {
    const [engine, file] = await open();
    return [engine.getSync(KEY)?.[0], (await file.read(0, 1))?.[0]];
  };
  const [engine, file] = await open();
  const write = (value: Uint8Array) =>
    Promise.all([engine.write([{ type: 'put', key: KEY, value }], { sync: true }), file.write(0, value)]);
  await write(Uint8Array.of(1));
  void write(Uint8Array.of(2));
  cache.crashProcess();
  expect(await read()).toEqual([2, 2]);
  for (const target of synced) cache.synced(target);
  cache.cutPower();
  return await read();
}

const outcomes = async (synced: readonly string[]): Promise<string[]> => {
  const all = await Promise.all(Array.from({ length: 40 }, (_, seed) => afterPowerCut(seed, synced)));
  return [...new Set(all.map(String))].sort();
};

it('a power cut may take away the writes that the next process has read, but no durable one', async () => {
  expect(await outcomes([])).toEqual(['1,1', '1,2', '2,1', '2,2']);
});

it('a sync makes the writes of the previous process durable', async () => {
  expect(await outcomes(['log', 'slots'])).toEqual(['2,2']);
});
