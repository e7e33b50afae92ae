/** Unary queries: over the stream that all of them to a node share, where the node has one, and else as a call each. */
import type { Clock } from '../env/env.js';
import { RailkvError } from '../proto/errors.js';
import { type Method, PERSONAL_QUERIES, QUERIES, TICKETS } from '../proto/services.js';
import { CallStream } from './call-stream.js';
import type { Attempt, CallMetadata, ClientTransport } from './client-transport.js';
import { isOutlived } from './shared-stream.js';

export class Queries {
  /** To the nodes that said that they have one. */
  readonly #streams = new Map<string, CallStream>();

  constructor(
    private readonly transport: ClientTransport,
    private readonly clock: Clock,
    private readonly metadata: () => CallMetadata,
  ) {}

  /** @throws as `ClientTransport.unary` */
  async ask<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    const stream = this.#streams.get(address);
    if (stream === undefined || !this.#mayShare(method.path))
      return this.transport.unary(address, method, request, attempt);
    const endMs = this.clock.monotonicMs() + attempt.timeoutMs;
    try {
      return await stream.call(method, request, attempt);
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (error.reason === 'NOT_IMPLEMENTED')
        this.#streams.delete(address); // an older program runs there now
      else if (!isOutlived(error)) throw error; // a call of its own shows a new token
    }
    const timeoutMs = Math.max(1, endMs - this.clock.monotonicMs());
    return this.transport.unary(address, method, request, { ...attempt, timeoutMs });
  }

  /** A stream is one caller's: who opened it. */
  #mayShare(path: string): boolean {
    return QUERIES.has(path) && !(this.transport.callersVary === true && PERSONAL_QUERIES.has(path));
  }

  /** A node said so. */
  hasStream(address: string): void {
    if (this.#streams.has(address)) return;
    const { transport, clock, metadata } = this;
    this.#streams.set(address, new CallStream(TICKETS.queryStream, transport, clock, address, metadata));
  }

  close(): void {
    for (const stream of this.#streams.values()) stream.close();
    this.#streams.clear();
  }
}
