/** The HTTP client for servers that the operator has configured: services call the bank with it, and the sandbox bank posts its
 *  webhooks with it. Addresses that buyers choose go through webhook-client.ts. */
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { HttpSend } from '../http-exchange.js';
import { exchange, IDLE_MS_MAX } from './exchange.js';

const TIMEOUT_MS = 10_000;
/**
 * The maximum number of connections to each server. Further requests wait for a free connection. More connections would not help,
 * because a Node.js server accepts only one connection in each turn of its event loop. On a busy server, a burst of new
 * connections therefore delays both the requests on those connections and any health checks that connect after them.
 */
export const CONNECTIONS_MAX = 64;
const RESPONSE_BYTES_MAX = 16 * 2 ** 20;

export function httpClient(timeoutMs = TIMEOUT_MS): HttpSend {
  const options = { keepAlive: true, timeout: IDLE_MS_MAX, maxSockets: CONNECTIONS_MAX };
  const pool = {
    plain: new HttpAgent(options),
    secure: new HttpsAgent(options),
    timeoutMs,
    responseBytesMax: RESPONSE_BYTES_MAX,
  };
  return async (request) => {
    const { status, headers, body } = await exchange(pool, new URL(request.url), request);
    if (body === undefined) throw new Error(`the response has more than ${RESPONSE_BYTES_MAX} bytes`);
    return { status, headers, body: body.toString() };
  };
}

/** The client, and thus the connection pool, that the whole process shares. */
export const httpSend: HttpSend = httpClient();
