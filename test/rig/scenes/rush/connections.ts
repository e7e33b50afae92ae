/**
 * Sends the buyers' HTTP requests. Real buyers share neither connections nor a CPU. Each kind of call therefore has its own connections,
 * so that a payment does not wait behind orders. The polls for distant turns, which are most of the requests, also have their own thread,
 * because on a busy machine they would stall this one for seconds, and with it every admitted buyer.
 */
import { Agent } from 'node:http';
import { parentPort, Worker } from 'node:worker_threads';
import {
  type ConnectionPool,
  exchange,
  IDLE_MS_MAX,
} from '../../../../src/railway/services/http/exchange.js';

export const DISTANT_POLL = 'distant poll';
/** Polls need far more connections than other calls. At 700 polls a second, 64 connections build a queue in this process above 90 ms of latency. */
const CONNECTIONS = { poll: 512, other: 64 } as const;

interface Request {
  /** The kind of call. */
  readonly what: string;
  readonly url: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Undefined if the connection broke. */
type Reply = { readonly status: number; readonly retryAfterS: number; readonly body: string } | undefined;

const pools = new Map<string, ConnectionPool>();

function poolFor(what: string): ConnectionPool {
  const known = pools.get(what);
  if (known !== undefined) return known;
  const maxSockets = what.endsWith('poll') ? CONNECTIONS.poll : CONNECTIONS.other;
  const agent = new Agent({ keepAlive: true, maxSockets, timeout: IDLE_MS_MAX });
  const pool = { plain: agent, secure: agent, timeoutMs: 60_000, responseBytesMax: 1 << 20 };
  pools.set(what, pool);
  return pool;
}

const sendFromHere = ({ what, url, ...request }: Request): Promise<Reply> =>
  exchange(poolFor(what), new URL(url), request).then(
    ({ status, headers, body = '' }) => ({
      status,
      retryAfterS: Number(headers['retry-after']),
      body: String(body),
    }),
    () => undefined,
  );

// The thread for distant polls runs this file too.
parentPort?.on('message', ([id, request]: [number, Request]) => {
  void sendFromHere(request).then((reply) => parentPort?.postMessage([id, reply]));
});

let thread: Worker | undefined;
let lastId = 0;
const inThread = new Map<number, (reply: Reply) => void>();

export function send(request: Request): Promise<Reply> {
  if (request.what !== DISTANT_POLL) return sendFromHere(request);
  thread ??= new Worker(new URL(import.meta.url)).on('message', ([id, reply]: [number, Reply]) => {
    inThread.get(id)?.(reply);
    inThread.delete(id);
  });
  thread.postMessage([++lastId, request]);
  return new Promise((resolve) => inThread.set(lastId, resolve));
}
