/**
 * Detects command-line arguments that are not valid UTF-8. Node replaces each invalid byte with U+FFFD, so two different keys
 * could otherwise become the same key.
 */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';

/**
 * @param bytes Reads the raw command line, or returns undefined if the system does not provide it.
 * @returns The first argument that was not valid UTF-8. An argument that contains a properly encoded U+FFFD is valid.
 */
export function garbledWord(
  words: readonly string[],
  bytes: () => Uint8Array | undefined = commandLine,
): string | undefined {
  const garbled = words.find((word) => word.includes('\ufffd'));
  if (garbled === undefined) return undefined;
  const line = bytes();
  return line !== undefined && isUtf8(line) ? undefined : garbled;
}

function commandLine(): Uint8Array | undefined {
  try {
    return readFileSync('/proc/self/cmdline');
  } catch {
    return undefined;
  }
}
