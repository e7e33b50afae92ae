/**
 * Calls the order, payment and notification services. Every call is idempotent, and is retried at another process if one is slow,
 * unreachable or not ready. The frequent calls share a batching stream to each process.
 */

import { RailkvError, type Reason } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { isNotReady } from '../../proto/not-ready.js';
import { CALLS, type Method, NOTIFICATIONS, ORDERS, PAYMENTS, STREAMED_CALLS } from '../../proto/services.js';
import type { CallOptions } from '../call-options.js';
import type { Attempt } from '../client-transport.js';
import type { ClientContext } from '../context.js';
import { CallQueue, callPolicy } from '../delivery/call-queue.js';
import { CallStream } from '../delivery/call-stream.js';
import { StreamPool } from '../delivery/stream-pool.js';
import type { Deadline } from '../retry/deadline.js';
import { callWithRetries } from '../retry/retrying.js';
import type { Placement } from '../routing/placement.js';
import { showOrder } from '../tickets/order-results.js';
import { Hedging } from './hedging.js';
import { ServiceDirectory } from './service-directory.js';

/** The timeout is long because a service may have to call a bank or a mail server. */
const ATTEMPT_MS = 30_000;
/** A call also tries another process after this time, or after half of its timeout if that is shorter. */
const HEDGE_MS = 2_500;
/**
 * The methods that are never hedged, because a concurrent or late attempt could send a message twice, overwrite a later change, or
 * make the other attempt report that there was nothing to do.
 */
const UNHEDGED: ReadonlySet<string> = new Set(
  [
    ...[NOTIFICATIONS.resend, ORDERS.eraseBuyer, ORDERS.setContact, ORDERS.updatePassengers],
    ...[PAYMENTS.payBackAgain, PAYMENTS.closeDifference, PAYMENTS.closeRefunds, PAYMENTS.resumeSales],
  ].map(({ path }) => path),
);
/**
 * The methods that fail only after all their attempts have, because one process may refuse a request that another has already
 * accepted, for example with PRICE_CHANGED. Each has the one refusal that the store has decided, and that no attempt can overturn.
 */
const FINAL_REFUSALS: ReadonlyMap<string, Reason> = new Map([
  [ORDERS.place.path, 'SOLD_OUT'],
  [ORDERS.refund.path, 'ALREADY_REFUNDED'],
]);

export interface ServiceCallOptions extends CallOptions {
  /** The process to try first, if it is healthy. */
  readonly preferred?: string | undefined;
  /** Called with the address of each attempt. */
  readonly onAttempt?: (address: string) => void;
}

export class ServiceCalls {
  readonly #directory: ServiceDirectory;
  readonly #queue: CallQueue;
  readonly #streams: StreamPool<CallStream>;

  constructor(
    private readonly context: ClientContext,
    placement: Placement,
  ) {
    this.#directory = new ServiceDirectory(context, placement);
    const { transport, env } = context;
    this.#streams = new StreamPool(
      transport,
      () => context.metadata,
      (address, metadata) => new CallStream(CALLS.stream, transport, env.clock, address, metadata),
    );
    // RATE_LIMITED concerns one buyer, whose retries must not take the places of the other buyers.
    this.#queue = new CallQueue(context.env.clock, context.backlog, callPolicy(['SERVER_BUSY']));
  }

  /**
   * @param request It is encoded again for each attempt, so `failed` may modify it.
   * @param failed Called for each failed attempt, unless the process does not implement the method.
   * @param lastResort Replaces `request` in an attempt after which no other process is left to try.
   * @throws RailkvError SERVICES_AWAY.
   */
  ask<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    options: ServiceCallOptions,
    failed: (error: RailkvError) => void = () => {},
    lastResort = request,
  ): Promise<DR> {
    const deadline = this.context.commandDeadline(options);
    const begin = (): Promise<DR> => this.#ask(method, request, options, deadline, failed, lastResort);
    return this.#queue.run(`${method.path} ${lineOf(request as LineRequest)}`, { deadline, begin });
  }

  #ask<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    options: ServiceCallOptions,
    deadline: Deadline,
    failed: (error: RailkvError) => void,
    lastResort: Q,
  ): Promise<DR> {
    const { context } = this;
    const { path } = method;
    const unsupported = new Set<string>();
    let wasAttempted = false;
    const hedging = new Hedging<DR>(
      context.env.clock,
      Math.min(HEDGE_MS, deadline.timeoutMs / 2),
      (address) => {
        this.#directory.markFailed(address, false);
        return context.budget.take(); // The budget keeps hedging from doubling the load of processes that are all overloaded.
      },
    );
    const result = callWithRetries<DR>(context, deadline, {
      attemptTimeoutMs: ATTEMPT_MS,
      choose: async (tried) => {
        const address = await this.#directory.choose(path, tried, unsupported, deadline, options.preferred);
        wasAttempted = true;
        options.onAttempt?.(address);
        const hasOther = this.#directory.untried(path, tried).some((other) => other !== address);
        const message = hasOther ? request : lastResort;
        return {
          address,
          send: (attempt) =>
            hedging.attempt(address, hasOther && !UNHEDGED.has(path), () =>
              this.#send(address, method, message, attempt, unsupported),
            ),
          learn: (error) => {
            // A process that lacks this method is not down, and the attempt had no effect.
            if (!unsupported.has(address)) failed(error);
            return isNotReady(error); // Another process may be ready, so the call does not wait.
          },
        };
      },
    }).catch((error: unknown) => {
      throw wasAttempted ? blamingService(error) : error;
    });
    const final = FINAL_REFUSALS.get(path);
    if (final === undefined) return result;
    return result.catch((error: unknown) => {
      if (!(error instanceof RailkvError) || error.reason === final) throw error;
      return hedging.earlierSuccess(error);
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
    const passed = new Set<string>();
    let refusal: RailkvError | undefined;
    for (let begun = false; ;) {
      const address = await this.#directory
        .choose(method.path, passed, passed, deadline)
        .catch((error: unknown) => {
          throw refusal ?? error;
        });
      try {
        const attempt = deadline.attempt(this.context.metadata);
        for await (const answer of this.context.transport.serverStream(address, method, request, attempt)) {
          begun = true;
          yield answer;
        }
        return;
      } catch (error) {
        if (begun || !(error instanceof RailkvError)) throw error;
        if (isNotReady(error)) refusal = error;
        else if (error.retry !== 'elsewhere' && error.reason !== 'NOT_IMPLEMENTED') throw error;
        passed.add(address);
      }
    }
  }

  close(): void {
    this.#streams.close();
  }

  /** Records the health of the process. Converts NOT_IMPLEMENTED to a retryable error, because a process may run only some of the services. */
  async #send<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
    unsupported: Set<string>,
  ): Promise<DR> {
    try {
      const sent = this.#call(address, method, request, attempt);
      const response = await this.context.directory.proximity.measure(method.path, address, sent);
      this.#directory.markResponded(address);
      return response;
    } catch (error) {
      if (error instanceof RailkvError && (isGone(error) || isNotReady(error)))
        this.#directory.markFailed(address, isGone(error));
      if (!isNotImplemented(error)) throw showOrder(error);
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
      return await this.#streams.to(address).call(method, request, attempt);
    } catch (error) {
      if (!isNotImplemented(error)) throw error;
      this.#directory.markLacking(address, feature);
    }
    const timeoutMs = Math.max(1, endMs - env.clock.monotonicMs());
    return transport.unary(address, method, request, { ...attempt, timeoutMs });
  }
}

type LineRequest = Pick<pb.PlaceRequest, 'purchase'> & {
  readonly reference?: string | null;
};

/** Returns the line of a request that names one run, so that the calls for a stalled line wait apart from the others. */
const lineOf = ({ reference, purchase }: LineRequest): string =>
  reference?.split('/', 1)[0] ?? purchase?.run?.line ?? '';

/** Marks a call that a service has not answered, because the same reasons otherwise mean that the nodes do not respond. */
function blamingService(error: unknown): unknown {
  if (!(error instanceof RailkvError && ['UNREACHABLE', 'DEADLINE_EXCEEDED'].includes(error.reason)))
    return error;
  const { reason, message, metadata, retryAfterMs, cause } = error;
  return new RailkvError(reason, message, {
    metadata: { ...metadata, unresponsive: 'service' },
    retryAfterMs,
    cause,
  });
}

/** Whether a call has failed because no service runs, or none responds. */
export const isServiceOutage = ({ reason, metadata }: RailkvError): boolean =>
  reason === 'SERVICES_AWAY' || metadata['unresponsive'] === 'service';

const isGone = ({ reason }: RailkvError): boolean => reason === 'UNREACHABLE' || reason === 'SHUTTING_DOWN';

const isNotImplemented = (error: unknown): boolean =>
  error instanceof RailkvError && error.reason === 'NOT_IMPLEMENTED';
