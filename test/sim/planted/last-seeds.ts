/**
 * The seed that found each planted bug last, which a search tries first. A change to the product or the simulator can change the
 * course of a seed, so an outdated record only costs time.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PlantedBug } from './catalogue.js';

const fileIn = (root: string): string => join(root, 'test/sim/planted/last-seeds.json');

/** Returns the seeds by the name of the bug. */
export const readLastSeeds = (root: string): Map<string, number> =>
  new Map(Object.entries(JSON.parse(readFileSync(fileIn(root), 'utf8')) as Record<string, number>));

/** Drops the seeds of bugs that are not in the catalogue. */
export function writeLastSeeds(
  root: string,
  catalogue: readonly PlantedBug[],
  seeds: ReadonlyMap<string, number>,
): void {
  const record = Object.fromEntries(catalogue.map(({ name }) => [name, seeds.get(name)]));
  writeFileSync(fileIn(root), `${JSON.stringify(record, null, 2)}\n`);
}
