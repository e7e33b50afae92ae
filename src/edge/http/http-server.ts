/** The HTTP listener of a process: /metrics, /healthz (the process answers), /readyz (it can serve clients) and, for services, the
 *  webhooks that providers post. Health checks answer under any load of webhooks: POSTs in progress have their own limit, and a new
 *  connection past the limit of connections replaces the least recently used one that has no POST in progress. */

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
  /** Absent: nothing may be posted. @returns undefined where nothing takes what is posted to that path */
  posted?(post: Post): Promise<Said> | undefined;
}

export interface Post {
  readonly path: string;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

export interface Said {
  readonly status: number;
  readonly text: string;
}

/** POSTs in progress. Further ones get 503 with Retry-After. */
export const POSTS_MAX = 256;
const RETRY_AFTER_S = 1;
const CONNECTIONS_MAX = 64;
/** For a listener that accepts POSTs. It exceeds POSTS_MAX, so that some connection can always be replaced. */
const CONNECTIONS_WITH_POSTS_MAX = 2 * POSTS_MAX;
const REQUEST_MS_MAX = 5_000;
/** Of what is posted. */
const BODY_BYTES_MAX = 2 ** 20;
const TEXT = 'text/plain; charset=utf-8';

export class HttpServer {
  /** POSTs that were refused because POSTS_MAX were in progress. */
  postsRefused = 0;
  readonly #server: Server;
  /** Open connections, the least recently used first. */
  readonly #connections = new Set<Socket>();
  readonly #posts = new Set<IncomingMessage>();

  /** @param silentMs a connection on which nothing moves for so long is closed, also one that takes none of its answers */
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

  /** @returns the address it listens on. @throws ListenError */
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
    const say = (status: number, text: string, type = TEXT): void => {
      const length = Buffer.byteLength(text);
      response
        .writeHead(status, { 'content-type': type, 'content-length': length, 'cache-control': 'no-store' })
        .end(text);
    };
    const path = request.url?.split('?', 1)[0] ?? '';
    if (request.method === 'POST' && this.parts.posted !== undefined) {
      const { status, text } = await this.#post(path, request, response);
      say(status, text);
      return;
    }
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      say(405, 'only GET\n');
      return;
    }
    switch (path) {
      case '/healthz':
        say(200, 'ok\n');
        return;
      case '/readyz': {
        const why = this.parts.notReady();
        say(why === undefined ? 200 : 503, `${why ?? 'ready'}\n`);
        return;
      }
      case '/metrics':
        try {
          const { contentType, text } = await this.parts.metrics();
          say(200, text, contentType);
        } catch (error) {
          say(500, `the metrics could not be collected: ${describe(error)}\n`);
        }
        return;
      default:
        say(404, 'there are /metrics, /healthz and /readyz\n');
    }
  }

  async #post(path: string, request: IncomingMessage, response: ServerResponse): Promise<Said> {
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
        return { status: 413, text: `at most ${BODY_BYTES_MAX} bytes\n` };
      }
      const said = await this.parts.posted?.({ path, headers: headersOf(request), body });
      return said ?? { status: 404, text: 'nothing takes what is posted here\n' };
    } catch (error) {
      return { status: 500, text: `${describe(error)}\n` };
    } finally {
      this.#posts.delete(request);
    }
  }
}
