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
const RETRY_AFTER_S_MAX = 24 * 3_600;

/** Returns the delay in the response's Retry-After header, or undefined if the header is missing or is not a number of seconds. */
export function retryAfterMs({ headers }: HttpResponse): number | undefined {
  const seconds = headers['retry-after'] ?? '';
  return /^\d{1,9}$/.test(seconds) ? 1_000 * Math.min(Number(seconds), RETRY_AFTER_S_MAX) : undefined;
}
