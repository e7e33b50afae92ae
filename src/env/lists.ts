/** Adds `value` to the list that `lists` has for `key`, and creates that list if there is none. */
export function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: NoInfer<Value>): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}
