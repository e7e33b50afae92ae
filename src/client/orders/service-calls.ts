/**
 * Calls the order, payment and notification services. Every call is idempotent, and is retried at another process if one does not
 * respond. The frequent calls share a batching stream to each process.
 */
import { RailkvError } from '../../proto/errors.js';
import { CALLS, type Method, STREAMED_CALLS } from '../../proto/services.js';
import type { CallOptions } from '../call-options.js';
import type { Attempt } from '../client-transport.js';
import type { ClientContext } from '../context.js';
import { CallStream } from '../delivery/call-stream.js';
import { callWithRetries } from '../retry/retrying.js';
import type { Placement } from '../routing/placement.js';
import { ServiceDirectory } from './service-directory.js';

/** The timeout is long because a service may have to call a bank or a mail server. */
const ATTEMPT_MS = 30_000;

export class ServiceCalls {
  readonly #directory: ServiceDirectory;
  /** The shared stream to each address. */
  readonly #streams = new Map<string, CallStream>();

  constructor(
    private readonly context: ClientContext,
    placement: Placement,
  ) {
    this.#directory = new ServiceDirectory(context, placement);
  }

  /**
   * @param request It is encoded again for each attempt, so `failed` may modify it.
   * @param failed Called for each failed attempt, unless the process does not implement the method.
   * @throws RailkvError SERVICES_AWAY.
   */
  ask<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    options: CallOptions,
    failed: (error: RailkvError) => void = () => {},
  ): Promise<DR> {
    const deadline = this.context.commandDeadline(options);
    const unsupported = new Set<string>();
    return callWithRetries<DR>(this.context, deadline, {
      attemptTimeoutMs: ATTEMPT_MS,
      choose: async (tried) => {
        const address = await this.#directory.choose(method.path, tried, unsupported, deadline);
        return {
          address,
          send: (attempt) => this.#send(address, method, request, attempt, unsupported),
          learn: (error) => {
            // A process that lacks this method is not down, and the attempt had no effect.
            if (unsupported.has(address)) this.context.directory.markAvailable(address);
            else failed(error);
            return false;
          },
        };
      },
    });
  }

  /**
   * Calls a server-streaming method. It fails over to another process only before the first response.
   * @throws RailkvError The same errors as `ask`.
   */
  async *stream<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    options: CallOptions,
  ): AsyncGenerator<DR, void, undefined> {
    const deadline = this.context.commandDeadline(options);
    const unsupported = new Set<string>();
    for (let begun = false; ; ) {
      const address = await this.#directory.choose(method.path, unsupported, unsupported, deadline);
      try {
        const attempt = deadline.attempt(this.context.metadata);
        for await (const answer of this.context.transport.serverStream(address, method, request, attempt)) {
          begun = true;
          yield answer;
        }
        return;
      } catch (error) {
        if (begun || !(error instanceof RailkvError)) throw error;
        if (error.retry !== 'elsewhere' && error.reason !== 'NOT_IMPLEMENTED') throw error;
        unsupported.add(address);
      }
    }
  }

  close(): void {
    for (const stream of this.#streams.values()) stream.close();
    this.#streams.clear();
  }

  /** Converts NOT_IMPLEMENTED to a retryable error, because a process may run only some of the services. */
  async #send<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
    unsupported: Set<string>,
  ): Promise<DR> {
    try {
      return await this.#call(address, method, request, attempt);
    } catch (error) {
      if (!isNotImplemented(error)) throw error;
      unsupported.add(address);
      this.#directory.markLacking(address, method.path);
      throw new RailkvError('UNREACHABLE', `${address} does not implement the method ${method.path}`, {
        cause: error,
      });
    }
  }

  /**
   * Sends one attempt, over the shared stream if possible. A client whose token may change makes unary calls instead, because a
   * stream is authenticated as the caller that opened it.
   *
   * If the stream fails with NOT_IMPLEMENTED, the attempt had no effect and is repeated here as a unary call. Any other error is
   * thrown, because `ask` must see every attempt that may have had an effect.
   */
  async #call<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    const { transport, env } = this.context;
    const feature = `streamed ${method.path}`;
    const mayShare = STREAMED_CALLS.has(method.path) && transport.callersVary !== true;
    if (!mayShare || this.#directory.lacks(address, feature))
      return transport.unary(address, method, request, attempt);
    const endMs = env.clock.monotonicMs() + attempt.timeoutMs;
    try {
      return await this.#streamTo(address).call(method, request, attempt);
    } catch (error) {
      if (!isNotImplemented(error)) throw error;
      this.#directory.markLacking(address, feature);
    }
    const timeoutMs = Math.max(1, endMs - env.clock.monotonicMs());
    return transport.unary(address, method, request, { ...attempt, timeoutMs });
  }

  #streamTo(address: string): CallStream {
    const known = this.#streams.get(address);
    if (known !== undefined) return known;
    const { transport, env } = this.context;
    const stream = new CallStream(CALLS.stream, transport, env.clock, address, () => this.context.metadata);
    this.#streams.set(address, stream);
    return stream;
  }
}

const isNotImplemented = (error: unknown): boolean =>
  error instanceof RailkvError && error.reason === 'NOT_IMPLEMENTED';
