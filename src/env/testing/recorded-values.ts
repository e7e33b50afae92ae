/** Reads generated test inputs from a file, for a test whose recorded result must not depend on the version of the generator. */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { field } from '../json.js';

const reviveBytes = (_: string, value: unknown): unknown => {
  const base64 = field(value, '$bytes');
  return typeof base64 === 'string' ? Uint8Array.fromBase64(base64) : value;
};

/** The file has JSON that is compressed with Brotli. Bytes are stored as `{ "$bytes": BASE64 }`. */
export function recordedValues<T>(file: URL): T[] {
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString(), reviveBytes) as T[];
}
