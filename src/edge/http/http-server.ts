/**
 * The HTTP listener of a process. It serves /metrics, /healthz (liveness), /readyz (readiness) and, in service processes, the
 * webhooks of payment providers.
 *
 * Health checks respond under any load of webhooks, for two reasons. POSTs in progress have their own limit, and at the
 * connection limit a new connection replaces the least recently used one that has no POST in progress.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { describe } from '../../env/describe.js';
import { formatAddress, parseAddress } from '../address.js';
import { listenError } from '../grpc/listener.js';
import { headersOf, readBody } from './incoming-message.js';

export interface HttpParts {
  metrics(): Promise<{ readonly contentType: string; readonly text: string }>;
  /** @returns why the process is not ready, or undefined when it is */
  notReady(): string | undefined;
  /** Handles a POST, or returns undefined for an unknown path. If this member is absent, the server rejects all POSTs. */
  posted?(post: Post): Promise<PostResponse> | undefined;
}

export interface Post {
  readonly path: string;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

export interface PostResponse {
  readonly status: number;
  readonly text: string;
}

/** The maximum number of POSTs in progress. Further ones get status 503 with Retry-After. */
export const POSTS_MAX = 256;
const RETRY_AFTER_S = 1;
const CONNECTIONS_MAX = 64;
/** The connection limit of a listener that accepts POSTs. It exceeds POSTS_MAX, so that some connection can always be replaced. */
const CONNECTIONS_WITH_POSTS_MAX = 2 * POSTS_MAX;
const REQUEST_MS_MAX = 5_000;
/** The maximum size of a POST body. */
const BODY_BYTES_MAX = 2 ** 20;
const TEXT = 'text/plain; charset=utf-8';

export class HttpServer {
  /** The number of POSTs that were rejected because POSTS_MAX were in progress. */
  postsRefused = 0;
  readonly #server: Server;
  /** Open connections, the least recently used first. */
  readonly #connections = new Set<Socket>();
  readonly #posts = new Set<IncomingMessage>();

  /**
   * @param silentMs A connection without traffic for this long is closed. That includes a client that does not read its
   *   responses.
   */
  constructor(
    private readonly parts: HttpParts,
    silentMs = REQUEST_MS_MAX,
  ) {
    this.#server = createServer(
      {
        requestTimeout: REQUEST_MS_MAX,
        headersTimeout: REQUEST_MS_MAX,
        keepAliveTimeout: REQUEST_MS_MAX,
        connectionsCheckingInterval: REQUEST_MS_MAX,
        maxHeaderSize: 8_192,
      },
      (request, response) => void this.#answer(request, response),
    );
    this.#server.on('connection', (socket) => this.#admit(socket));
    this.#server.setTimeout(silentMs);
  }

  /**
   * Starts listening and returns the bound address.
   * @throws ListenError
   */
  async listen(address: string): Promise<string> {
    const { host, port } = parseAddress(address) ?? { host: address, port: -1 };
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', (error: NodeJS.ErrnoException) =>
        reject(listenError(address, 'http', error)),
      );
      this.#server.listen({ host, port }, resolve);
    });
    const bound = this.#server.address();
    return typeof bound === 'object' && bound !== null ? formatAddress({ host, port: bound.port }) : address;
  }

  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeAllConnections();
    });
  }

  #admit(socket: Socket): void {
    const connectionsMax = this.parts.posted === undefined ? CONNECTIONS_MAX : CONNECTIONS_WITH_POSTS_MAX;
    if (this.#connections.size >= connectionsMax) this.#closeLeastRecentlyUsed();
    this.#connections.add(socket);
    socket.once('close', () => this.#connections.delete(socket));
  }

  #closeLeastRecentlyUsed(): void {
    const busy = new Set([...this.#posts].map(({ socket }) => socket));
    for (const socket of this.#connections) {
      if (busy.has(socket)) continue;
      this.#connections.delete(socket);
      socket.destroy();
      return;
    }
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (this.#connections.delete(request.socket)) this.#connections.add(request.socket);
    const send = (status: number, text: string, type = TEXT): void => {
      const length = Buffer.byteLength(text);
      response
        .writeHead(status, { 'content-type': type, 'content-length': length, 'cache-control': 'no-store' })
        .end(text);
    };
    const path = request.url?.split('?', 1)[0] ?? '';
    if (request.method === 'POST' && this.parts.posted !== undefined) {
      const { status, text } = await this.#post(path, request, response);
      send(status, text);
      return;
    }
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      send(405, 'method not allowed: use GET\n');
      return;
    }
    switch (path) {
      case '/healthz':
        send(200, 'ok\n');
        return;
      case '/readyz': {
        const why = this.parts.notReady();
        send(why === undefined ? 200 : 503, `${why ?? 'ready'}\n`);
        return;
      }
      case '/metrics':
        try {
          const { contentType, text } = await this.parts.metrics();
          send(200, text, contentType);
        } catch (error) {
          send(500, `the metrics could not be collected: ${describe(error)}\n`);
        }
        return;
      default:
        send(404, 'not found: use /metrics, /healthz or /readyz\n');
    }
  }

  async #post(path: string, request: IncomingMessage, response: ServerResponse): Promise<PostResponse> {
    if (this.#posts.size >= POSTS_MAX) {
      this.postsRefused += 1;
      response.setHeader('retry-after', RETRY_AFTER_S);
      return {
        status: 503,
        text: `${POSTS_MAX} webhooks are in progress, the maximum: send this one again\n`,
      };
    }
    this.#posts.add(request);
    try {
      const body = await readBody(request, BODY_BYTES_MAX);
      if (body === undefined) {
        response.setHeader('connection', 'close');
        return { status: 413, text: `the request body exceeds the limit of ${BODY_BYTES_MAX} bytes\n` };
      }
      const reply = await this.parts.posted?.({ path, headers: headersOf(request), body });
      return reply ?? { status: 404, text: 'not found: this path accepts no POST requests\n' };
    } catch (error) {
      return { status: 500, text: `${describe(error)}\n` };
    } finally {
      this.#posts.delete(request);
    }
  }
}
