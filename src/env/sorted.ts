/** A locale-independent order for strings, and binary search. */

/** Compares by UTF-16 code unit rather than by locale, so that every machine sorts the same way. */
export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * Finds the partition point of a sorted array by binary search.
 * @param isBefore must be true for a prefix of the items and false for all the rest
 * @returns the index of the first item for which `isBefore` is false, or the length if there is none
 */
export function partitionPoint<T>(sorted: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(sorted[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
