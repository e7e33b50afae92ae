/** Parses JSON that may be malformed, such as a stored value or a file. The caller checks the result against its schema. */

/** @returns undefined if the text, or the UTF-8 in the bytes, is absent or is not JSON */
export function parseJson(source: string | Uint8Array | undefined): unknown {
  try {
    return JSON.parse(typeof source === 'string' ? source : new TextDecoder().decode(source));
  } catch {
    return undefined;
  }
}

/** Returns a field of a parsed value that has not been validated, or undefined if the value is not an object. */
export function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
}
