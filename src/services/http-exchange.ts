/** HTTP as plain values: what listens and what calls are functions between them, and only adapters have sockets. */

export interface HttpRequest {
  readonly method: string;
  /** Of what listens: path and query. Of what is called: the whole address. */
  readonly url: string;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Calls another server. @throws where no answer came: it may have done what was asked */
export type HttpSend = (request: HttpRequest) => Promise<HttpAnswer>;

/** Longer pauses than this are not granted. */
const RETRY_AFTER_S_MAX = 24 * 3_600;

/** @returns the pause that a response asks for in its Retry-After header, or undefined if that names no number of seconds */
export function retryAfterMs({ headers }: HttpAnswer): number | undefined {
  const seconds = headers['retry-after'] ?? '';
  return /^\d{1,9}$/.test(seconds) ? 1_000 * Math.min(Number(seconds), RETRY_AFTER_S_MAX) : undefined;
}
