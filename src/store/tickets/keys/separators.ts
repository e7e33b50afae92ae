/**
 * Chooses the separators of the key tree, which are the lower bounds of its nodes. A separator is stored in row keys and branches, so
 * it must be the beginning of a key that exists. Otherwise it would keep the name of an erased buyer.
 *
 * Like every key of the tree, a separator is a tuple that ends with two zero bytes. A node's row, whose key is the separator and one
 * more byte, therefore sorts on the same side of every split key as the separator.
 */
const END = '\0\0';

const isContinuation = (byte: number): boolean => byte >= 0x80 && byte < 0xc0;

/** Returns the shortest tuple above `left` that `right` begins with, in whole UTF-8 characters. `left` must be lower than `right`. */
export function separatorBetween(left: string, right: string): string {
  let length = 0;
  while (left[length] === right[length]) length += 1;
  length += 1;
  while (isContinuation(right.charCodeAt(length))) length += 1;
  const separator = right.slice(0, length) + END;
  return separator < right ? separator : right;
}

export function isBeginningOf(separator: string, key: string): boolean {
  for (let at = separator.length - END.length - 1; at >= 0; at -= 1)
    if (separator.charCodeAt(at) !== key.charCodeAt(at)) return false;
  return true;
}
