/** The HTTP client for servers that the operator has configured: services call the bank with it, and the sandbox bank posts its
 *  webhooks with it. Addresses that buyers choose go through webhook-client.ts. */
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { HttpSend } from '../http-exchange.js';
import { exchange, IDLE_MS_MAX } from './exchange.js';

const TIMEOUT_MS = 10_000;
/**
 * The initial limit on the connections to each server. Further requests wait for a free connection. It is low, because a Node.js server
 * accepts only one connection in each turn of its event loop, so a burst of new connections delays the requests and health checks behind it.
 */
export const CONNECTIONS_MIN = 64;
/** Each slow response raises the limit by one while requests wait, because 64 connections allow only 32 calls a second if a call takes 2 s. */
const CONNECTIONS_MAX = 500;
const SLOW_MS = 1_000;
const RESPONSE_BYTES_MAX = 16 * 2 ** 20;

export function httpClient(timeoutMs = TIMEOUT_MS, slowMs = SLOW_MS): HttpSend {
  const options = { keepAlive: true, timeout: IDLE_MS_MAX, maxSockets: CONNECTIONS_MIN };
  const pool = {
    plain: new HttpAgent(options),
    secure: new HttpsAgent(options),
    timeoutMs,
    responseBytesMax: RESPONSE_BYTES_MAX,
  };
  return async (request) => {
    const beganMs = performance.now();
    const { status, headers, body } = await exchange(pool, new URL(request.url), request);
    if (performance.now() - beganMs >= slowMs)
      for (const agent of [pool.plain, pool.secure])
        if (Object.keys(agent.requests).length > 0)
          agent.maxSockets = Math.min(CONNECTIONS_MAX, agent.maxSockets + 1);
    if (body === undefined) throw new Error(`the response has more than ${RESPONSE_BYTES_MAX} bytes`);
    return { status, headers, body: body.toString() };
  };
}

/** The client, and thus the connection pool, that the whole process shares. */
export const httpSend: HttpSend = httpClient();
