/** Indexes items by several keys each. */

/** Lists each item under every key that `keysOf` returns for it. The lists keep the order of `items`. */
export function groupBy<Item, Key>(
  items: Iterable<Item>,
  keysOf: (item: Item) => Iterable<Key>,
): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items)
    for (const key of keysOf(item)) {
      const group = groups.getOrInsert(key, []);
      if (group.length === 0 || group.at(-1) !== item) group.push(item);
    }
  return groups;
}
