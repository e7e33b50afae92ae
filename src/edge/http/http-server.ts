/**
 * The HTTP listener of a process. It serves /metrics, /healthz (liveness), /readyz (readiness), a node's /rolloutz and, in service
 * processes, the webhooks of payment providers. A listener that faces the internet serves only the webhooks, and can use TLS.
 *
 * Health checks respond under any load of webhooks, for two reasons. POSTs in progress have their own limit, and at the
 * connection limit a new connection replaces the least recently used one that has no POST in progress.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer, Server as SecureServer } from 'node:https';
import type { Socket } from 'node:net';
import { describe } from '../../env/describe.js';
import { RailkvError } from '../../proto/errors.js';
import { listenOn } from '../grpc/listener.js';
import { headersOf, readBody } from './incoming-message.js';

export interface HttpParts {
  /** If this member is absent, the server has no /metrics. */
  metrics?(): Promise<{ readonly contentType: string; readonly text: string }>;
  /** Returns why the process is not ready, or undefined when it is. If this member is absent, the server has no /readyz. */
  notReady?(): string | undefined;
  /** Returns why the next node must not be stopped, or undefined. If this member is absent, the server has no /rolloutz. */
  rolloutBlocker?(): string | undefined;
  /** Handles a POST, or returns undefined for an unknown path. If this member is absent, the server rejects all POSTs. */
  posted?(post: Post): Promise<PostResponse> | undefined;
  /** If present, the server speaks HTTPS. */
  readonly certificate?: ServerCertificate | undefined;
}

/** A certificate chain and its private key, in PEM. */
export interface ServerCertificate {
  readonly cert: string;
  readonly key: string;
}

export interface Post {
  readonly path: string;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /**
   * Counts the POST as in progress. The handler calls this after it has authenticated the sender and before any slow work, so that
   * strangers cannot use up the limit.
   * @throws RailkvError SERVER_BUSY if POSTS_MAX are in progress.
   */
  admit(): void;
}

export interface PostResponse {
  readonly status: number;
  readonly text: string;
}

/** The maximum number of POSTs in progress. Further ones get status 503 with Retry-After. */
export const POSTS_MAX = 256;
const RETRY_AFTER_S = 1;
export const HTTP_CONNECTIONS_MAX = 64;
/**
 * The connection limit of a listener that accepts POSTs. It exceeds POSTS_MAX, so that there is always a connection without a
 * POST in progress that can be closed to make room for a new connection.
 */
export const CONNECTIONS_WITH_POSTS_MAX = 2 * POSTS_MAX;
const REQUEST_MS_MAX = 5_000;
/** The maximum size of a POST body. */
const BODY_BYTES_MAX = 2 ** 20;
const TEXT = 'text/plain; charset=utf-8';

/** Identifies a connection by its addresses, because with TLS a request's socket is not the socket that was accepted. */
const peerOf = ({ remoteAddress, remotePort, localAddress }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

export class HttpServer {
  /** The number of POSTs that were rejected because POSTS_MAX were in progress. */
  postsRefused = 0;
  readonly #server: Server;
  /** Open connections by `peerOf`, the least recently used first. */
  readonly #connections = new Map<string, Socket>();
  readonly #posts = new Set<IncomingMessage>();

  /**
   * @param silentMs A connection without traffic for this long is closed. That includes a client that does not read its
   *   responses, but not one that waits for the response to an admitted POST.
   */
  constructor(
    private readonly parts: HttpParts,
    private readonly silentMs = REQUEST_MS_MAX,
  ) {
    const limits = {
      requestTimeout: REQUEST_MS_MAX,
      headersTimeout: REQUEST_MS_MAX,
      keepAliveTimeout: REQUEST_MS_MAX,
      connectionsCheckingInterval: REQUEST_MS_MAX,
      maxHeaderSize: 8_192,
    };
    this.#server =
      parts.certificate === undefined
        ? createServer(limits)
        : createSecureServer({ ...limits, ...parts.certificate, handshakeTimeout: REQUEST_MS_MAX });
    this.#server.on('request', (request, response) => void this.#answer(request, response));
    this.#server.on('connection', (socket) => this.#admit(socket));
    this.#server.setTimeout(silentMs);
  }

  /**
   * Starts listening and returns the bound address.
   * @throws ListenError
   */
  listen(address: string): Promise<string> {
    return listenOn(this.#server, address, 'http');
  }

  /** Presents a renewed certificate to new connections of an HTTPS server. */
  setCertificate(certificate: ServerCertificate): void {
    if (this.#server instanceof SecureServer) this.#server.setSecureContext(certificate);
  }

  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      for (const socket of this.#connections.values()) socket.destroy();
    });
  }

  #admit(socket: Socket): void {
    const connectionsMax =
      this.parts.posted === undefined ? HTTP_CONNECTIONS_MAX : CONNECTIONS_WITH_POSTS_MAX;
    if (this.#connections.size >= connectionsMax) this.#closeLeastRecentlyUsed();
    const peer = peerOf(socket);
    this.#connections.get(peer)?.destroy();
    this.#connections.set(peer, socket);
    socket.once('close', () => {
      if (this.#connections.get(peer) === socket) this.#connections.delete(peer);
    });
  }

  #closeLeastRecentlyUsed(): void {
    const busy = new Set([...this.#posts].map(({ socket }) => peerOf(socket)));
    for (const [peer, socket] of this.#connections) {
      if (busy.has(peer)) continue;
      this.#connections.delete(peer);
      socket.destroy();
      return;
    }
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const peer = peerOf(request.socket);
    const socket = this.#connections.get(peer);
    if (socket !== undefined && this.#connections.delete(peer)) this.#connections.set(peer, socket);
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
    const { parts } = this;
    const sendProbe = (why: string | undefined): void =>
      send(why === undefined ? 200 : 503, `${why ?? 'ready'}\n`);
    if (path === '/healthz') send(200, 'ok\n');
    else if (path === '/readyz' && parts.notReady !== undefined) sendProbe(parts.notReady());
    else if (path === '/rolloutz' && parts.rolloutBlocker !== undefined) sendProbe(parts.rolloutBlocker());
    else if (path === '/metrics' && parts.metrics !== undefined)
      try {
        const { contentType, text } = await parts.metrics();
        send(200, text, contentType);
      } catch (error) {
        send(500, `the metrics could not be collected: ${describe(error)}\n`);
      }
    else
      send(
        404,
        parts.metrics === undefined ? 'not found\n' : 'not found: use /metrics, /healthz or /readyz\n',
      );
  }

  async #post(path: string, request: IncomingMessage, response: ServerResponse): Promise<PostResponse> {
    const { socket } = request;
    const admit = (): void => {
      if (this.#posts.size >= POSTS_MAX) {
        this.postsRefused += 1;
        response.setHeader('retry-after', RETRY_AFTER_S);
        throw new RailkvError(
          'SERVER_BUSY',
          `${POSTS_MAX} webhooks are in progress, the maximum: send this one again`,
        );
      }
      this.#posts.add(request);
      socket.setTimeout(0); // Disable the idle timeout, because the handler's calls have deadlines that add up to more than it.
    };
    try {
      const body = await readBody(request, BODY_BYTES_MAX);
      if (body === undefined) {
        response.setHeader('connection', 'close');
        return { status: 413, text: `the request body exceeds the limit of ${BODY_BYTES_MAX} bytes\n` };
      }
      const reply = await this.parts.posted?.({ path, headers: headersOf(request), body, admit });
      return reply ?? { status: 404, text: 'not found: this path accepts no POST requests\n' };
    } catch (error) {
      const isBusy = error instanceof RailkvError && error.reason === 'SERVER_BUSY';
      return { status: isBusy ? 503 : 500, text: `${describe(error)}\n` };
    } finally {
      if (this.#posts.delete(request)) socket.setTimeout(this.silentMs);
    }
  }
}
