/**
 * Bounds the headers of every response. nginx reads them into one buffer, of 4,096 bytes by default, and counts a response that does
 * not fit as a failure of the gateway. A few such responses would make it stop sending any visitor to that gateway. Each application
 * bounds its own redirects and cookies, and this check catches a combination that none of them foresaw.
 */
import type { Hono } from 'hono';

export const RESPONSE_HEADER_BYTES_MAX = 3_900;
/** The status line, and the headers that Node.js adds: Date, Connection, Keep-Alive and Content-Length. */
const PROTOCOL_BYTES = 160;

type Header = readonly [name: string, value: string];

function bytesOf(headers: Iterable<Header>): number {
  let bytes = 0;
  // Header values are sent as Latin-1, so each character is one byte. The separators are ": " and CRLF.
  for (const [name, value] of headers) bytes += name.length + value.length + 4;
  return bytes;
}

/**
 * Wraps an application, so that a response with too many header bytes is replaced.
 * @param fixed The headers that the listener adds to every response.
 */
export function withHeaderLimit(
  fetch: Hono['fetch'],
  fixed: readonly Header[],
  replacement: (bytes: number) => Response | Promise<Response>,
): Hono['fetch'] {
  const fixedBytes = PROTOCOL_BYTES + bytesOf(fixed);
  const checked = (response: Response): Response | Promise<Response> => {
    const bytes = fixedBytes + bytesOf(response.headers);
    return bytes <= RESPONSE_HEADER_BYTES_MAX ? response : replacement(bytes);
  };
  return (...request) => {
    const response = fetch(...request);
    return response instanceof Promise ? response.then(checked) : checked(response);
  };
}
