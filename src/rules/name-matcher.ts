/**
 * The rule by which a name that a user has entered is matched with lines, stations, trains or classes. Use it only for reads and never
 * for replicated state, because its results depend on the runtime's Unicode version.
 */
import { searchKeys, typedKeys } from './stations/station-names.js';

/**
 * Returns a function that finds the items that a text names. An exact match wins. Otherwise case, accents and the punctuation between
 * words are ignored, as in a search for a station. The result is empty if nothing matches, and has several items if they share the name.
 */
export function nameMatcher<Item>(
  items: Iterable<Item>,
  namesOf: (item: Item) => readonly string[],
): (text: string) => readonly Item[] {
  const all = [...items];
  const indexBy = (keysOf: (name: string) => readonly string[]): ReadonlyMap<string, readonly Item[]> => {
    const index = new Map<string, Item[]>();
    for (const item of all)
      for (const key of new Set(namesOf(item).flatMap(keysOf))) index.getOrInsert(key, []).push(item);
    return index;
  };
  const exact = indexBy((name) => [name.normalize('NFC')]);
  // Folding is slow, and most texts match exactly.
  let folded: ReadonlyMap<string, readonly Item[]> | undefined;
  return (text) => {
    const written = exact.get(text.normalize('NFC'));
    if (written !== undefined) return written;
    folded ??= indexBy((name) => withSigns(name, searchKeys(name)));
    const index = folded;
    return (
      withSigns(text, typedKeys(text)).flatMap((key) => (index.has(key) ? [index.get(key)] : []))[0] ?? []
    );
  };
}

/** A plus sign is no punctuation, because the line or class `R+` is not `R`. */
const withSigns = (name: string, keys: readonly string[]): string[] =>
  keys.map((key) => key + name.normalize('NFKC').replace(/[^+]/g, ''));
