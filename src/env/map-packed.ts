/**
 * Like `Array.prototype.map`, for the code that every search runs. Once V8 has optimised a call of `map`, it returns another kind of array
 * (holey instead of packed), and every function that receives the array must be compiled again. This result is always packed.
 */
export function mapPacked<Item, Result>(
  items: readonly Item[],
  convert: (item: Item, at: number) => Result,
): Result[] {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at += 1) results.push(convert(items[at]!, at));
  return results;
}
