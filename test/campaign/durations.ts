/** The usual duration of each job in seconds. The repository records it, so that a contributor knows what a run will cost. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const DURATIONS_FILE = 'test/campaign/durations.json';

export function readDurations(root: string): Map<string, number> {
  const path = join(root, DURATIONS_FILE);
  const seconds = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Record<string, number>) : {};
  return new Map(Object.entries(seconds));
}

export function writeDurations(root: string, durations: ReadonlyMap<string, number>): void {
  const sorted = [...durations].sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(join(root, DURATIONS_FILE), `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
}
