/** For tests of what happens when hashes collide. */
import { textHash } from '../order-index.js';

/** @param as what is hashed of a name  @returns two names that an OrderIndex cannot tell apart by their hashes */
export function sameHash(as = (name: string): string => name): readonly [string, string] {
  const names = new Map<number, string>();
  for (let n = 0; ; n += 1) {
    const name = (n * 2_654_435_761).toString(36);
    const hash = textHash(as(name));
    const earlier = names.get(hash);
    if (earlier !== undefined) return [earlier, name];
    names.set(hash, name);
  }
}
