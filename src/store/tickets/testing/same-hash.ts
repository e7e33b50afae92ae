/** For tests of what happens when hashes collide. */
import { termOf } from '../requests/term-table.js';

/**
 * @param as maps a name to the text that is hashed
 * @returns two names whose hashes collide in a run index with the seed 0
 */
export function sameHash(as = (name: string): string => name): readonly [string, string] {
  const names = new Map<number, string>();
  for (let n = 0; ; n += 1) {
    const name = (n * 2_654_435_761).toString(36);
    const hash = termOf(as(name), 0);
    const earlier = names.get(hash);
    if (earlier !== undefined) return [earlier, name];
    names.set(hash, name);
  }
}
