/** One HTTP request and its response over a pool of keep-alive connections, with a deadline. It uses `node:http` and a plain timer,
 *  because `fetch` and `AbortSignal` would use more CPU than all other work that a service does for a paid order. Redirects are never
 *  followed. */
import { type Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { headersOf, readBody } from '../../../edge/http/incoming-message.js';
import type { HttpRequest } from '../http-exchange.js';

/** An idle connection is closed after this time, because many servers close theirs after five seconds. */
export const IDLE_MS_MAX = 4_000;

export interface ConnectionPool {
  readonly plain: Agent;
  readonly secure: Agent;
  /** The time limit from the call to the end of the response, including the wait for a free connection. */
  readonly timeoutMs: number;
  readonly responseBytesMax: number;
  /** If true, a response counts once its status has arrived, even if its body is cut off or never ends. */
  readonly statusSuffices?: boolean;
}

export interface PooledResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Undefined if the body exceeds `responseBytesMax`, or is incomplete although the status suffices. */
  readonly body: Buffer | undefined;
}

/** @throws Error if no complete response arrives. The server may still have processed the request. */
export function exchange(
  pool: ConnectionPool,
  url: URL,
  { method, headers, body }: Omit<HttpRequest, 'url'>,
): Promise<PooledResponse> {
  return new Promise((resolve, reject) => {
    const isSecure = url.protocol === 'https:';
    const agent = isSecure ? pool.secure : pool.plain;
    const request = (isSecure ? httpsRequest : httpRequest)(url, { method, headers, agent });
    let withoutBody: PooledResponse | undefined;
    const fail = (error: Error): void => {
      clearTimeout(timer);
      if (withoutBody !== undefined && pool.statusSuffices === true) resolve(withoutBody);
      else reject(error);
      request.destroy();
    };
    const timer = setTimeout(
      () => fail(new Error(`it did not answer within ${pool.timeoutMs / 1_000} s`)),
      pool.timeoutMs,
    );
    request.on('error', fail);
    request.on('response', (response: IncomingMessage) => {
      const status = response.statusCode ?? 0;
      const responseHeaders = headersOf(response);
      withoutBody = { status, headers: responseHeaders, body: undefined };
      readBody(response, pool.responseBytesMax).then((received) => {
        clearTimeout(timer);
        resolve({ status, headers: responseHeaders, body: received });
        if (received === undefined) request.destroy();
      }, fail);
    });
    request.end(body);
  });
}
