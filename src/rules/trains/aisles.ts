/**
 * Finds the aisles of a coach, for the store's choice of seats and for every seat map. The rule affects the result of applying an
 * entry, so changing it needs a new entry format.
 */

/**
 * Returns the letters after which an aisle runs. It runs between two neighbouring aisle seats, and a seat borders only one aisle.
 * For the letters ABCDEF with the aisle seats BCDE, the result is B and D.
 * @param aisles The letters of the aisle seats.
 */
export function lettersBeforeAisle(letters: string, aisles: string): ReadonlySet<string> {
  const before = new Set<string>();
  for (let at = 1; at < letters.length; at += 1) {
    const [left, right] = [letters.charAt(at - 1), letters.charAt(at)];
    if (aisles.includes(left) && aisles.includes(right) && !before.has(letters.charAt(at - 2)))
      before.add(left);
  }
  return before;
}
