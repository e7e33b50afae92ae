/** Returns the id in the series n1, n2, ... that follows the highest such id in `known`. */
export function nextId(known: readonly string[]): string {
  const numbers = known.map((id) => Number(/^n(\d{1,9})$/.exec(id)?.[1] ?? 0));
  return `n${Math.max(0, ...numbers) + 1}`;
}
