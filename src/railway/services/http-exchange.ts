/** HTTP requests and responses as plain values. Clients and servers are functions over them, so only adapters need sockets. */

export interface HttpRequest {
  readonly method: string;
  /** The path and query of an incoming request, or the full URL of an outgoing one. */
  readonly url: string;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Sends a request to another server. It throws if no response arrives, in which case the server may still have processed the
 * request.
 */
export type HttpSend = (request: HttpRequest) => Promise<HttpResponse>;

/** A longer Retry-After is reduced to this value. */
const RETRY_AFTER_MS_MAX = 24 * 3_600_000;

/**
 * Returns the delay in the response's Retry-After header, which is a number of seconds or a date (RFC 9110, section 10.2.3). The
 * result is undefined if the header is missing or malformed.
 * @param nowMs The current time in milliseconds since the epoch.
 */
export function retryAfterMs({ headers }: HttpResponse, nowMs: number): number | undefined {
  const text = headers['retry-after'] ?? '';
  if (/^\d+$/.test(text)) return Math.min(1_000 * Number(text), RETRY_AFTER_MS_MAX);
  // Every HTTP date begins with a weekday and is in GMT, although the asctime format does not say so.
  const atMs = /^[A-Z][a-z]{2}.*\d:\d\d/.test(text)
    ? Date.parse(text.replace(/( GMT)?$/, ' GMT'))
    : Number.NaN;
  return Number.isNaN(atMs) ? undefined : Math.min(Math.max(0, atMs - nowMs), RETRY_AFTER_MS_MAX);
}
