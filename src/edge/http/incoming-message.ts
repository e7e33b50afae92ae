/** Reads the body and headers of an HTTP request or response into plain values. */
import type { IncomingMessage } from 'node:http';

/**
 * Reads the whole body. It uses events because an async iterator costs several times as much for a short body.
 * @returns undefined as soon as the body exceeds `bytesMax`. The rest is then discarded.
 * @throws Error if the connection closes before the end of the body.
 */
export function readBody(message: IncomingMessage, bytesMax: number): Promise<Buffer | undefined> {
  return new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let bytes = 0;
    message.on('data', (part: Buffer) => {
      bytes += part.length;
      if (bytes > bytesMax) resolve(undefined);
      else parts.push(part);
    });
    message.on('end', () => resolve(Buffer.concat(parts)));
    message.on('error', reject);
  });
}

/** @returns the headers by their names in lower case */
export function headersOf({ headers }: IncomingMessage): Record<string, string> {
  const plain: Record<string, string> = {};
  for (const name of Object.keys(headers)) plain[name] = String(headers[name]);
  return plain;
}
