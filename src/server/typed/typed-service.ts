/**
 * Serves the typed calls (Keys and Sales), whose callers know nothing about groups. An SDK client inside the node routes and retries
 * them. The calls of one caller share a client, and its watches on the same keys share another, and so their requests.
 * The clients share only their routes, so no call can act under another caller's identity.
 */

import { setMaxListeners } from 'node:events';
import type { RailkvClient } from '../../client/api.js';
import { connectOver } from '../../client/connect.js';
import { unknownError } from '../../client/delivery/unknown-outcome.js';
import type { ClientEnv } from '../../client/options.js';
import { RouteCache } from '../../client/routing/route-cache.js';
import type { WorkScheduler } from '../../edge/admission/work-scheduler.js';
import type { Cancellation } from '../../env/cancellation.js';
import type { Clock } from '../../env/env.js';
import { fail } from '../../env/invariant.js';
import { onAbort } from '../../env/on-abort.js';
import { SingleFlight } from '../../env/single-flight.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { KEYS, type Rpc, SALES_CALLS } from '../../proto/services.js';
import { WATCH_READS_MAX } from '../../rules/cluster/changes.js';
import { type KeyRange, overlaps } from '../../rules/cluster/range-map.js';
import { monotonicDeadline } from '../api/call-deadline.js';
import type { NodeKvService } from '../api/kv.js';
import { isPlacement } from '../host/new-group.js';
import type { TypedService } from '../node-api.js';
import { type DirectCall, DirectKeys } from './direct-keys.js';
import { checkedWatchRange, KEY_HANDLERS, keyFeed, watchInterrupted } from './keys.js';
import {
  type CallPaths,
  NodeTransport,
  type Origin,
  OWN_ADDRESS,
  type WatchPacing,
} from './node-transport.js';
import { SALES_HANDLERS } from './sales.js';
import { SharedWatches } from './shared-watches.js';
import type { TypedCall } from './typed-call.js';

/** The most watches that one node streams. Each can hold unread responses in memory. */
export const WATCHES_MAX = 500;
/** The watches share this many pages of backlog, because each would otherwise hold one for several of its groups. Each gets at least one. */
const BACKLOG_PAGES = 64;
/** How often a watch checks whether its node is cut off. */
const CUT_OFF_CHECK_MS = 1_000;

/** The client of a caller's calls is kept for this long at a time, so that calls that follow each other share it too. */
const KEPT_MS = 5_000;
const KEPT_CLIENTS_MAX = 256;

const ENDED = new RailkvError('DEADLINE_EXCEEDED', 'the call was cancelled');

type Handler = (call: TypedCall, request: never) => Promise<unknown>;

const byPath = (table: Record<string, Rpc>, handlers: Record<string, Handler>) =>
  Object.entries(table).map(([name, { path }]) => [path, handlers[name]] as const);

const HANDLERS = new Map([...byPath(KEYS, KEY_HANDLERS), ...byPath(SALES_CALLS, SALES_HANDLERS)]);

interface Connected {
  readonly client: RailkvClient;
  readonly transport: NodeTransport;
}

/** The client of the watches that one caller has on the same keys. */
interface WatchClient {
  readonly client: RailkvClient;
  readonly watches: SharedWatches;
}

export class NodeTypedService implements TypedService {
  readonly #routes = new RouteCache();
  readonly #callClients = new SingleFlight<string, Connected>('while used');
  readonly #watchClients = new SingleFlight<string, WatchClient>('while used');
  readonly #kept = new Set<string>();
  readonly #direct: DirectKeys;
  #env: ClientEnv | undefined;
  #watches = 0;
  #watchReads = 0;

  constructor(
    private readonly paths: CallPaths,
    kv: NodeKvService,
    private readonly scheduler?: WorkScheduler,
  ) {
    this.#direct = new DirectKeys(paths, kv, this.#routes, () => this.#clientEnv());
  }

  async call(
    path: string,
    caller: Caller,
    from: string,
    request: unknown,
    deadlineMs: number,
    cancelled?: Cancellation,
  ): Promise<unknown> {
    const { clock } = this.paths.node.core.env;
    const endMs = monotonicDeadline(clock, deadlineMs);
    const call: DirectCall = { caller, from, timeoutMs: endMs - clock.monotonicMs(), cancelled };
    try {
      const response = call.timeoutMs > 0 ? await this.#direct.attempt(path, call, request) : undefined;
      return (
        response ?? (await this.#throughClient(path, call, request, deadlineMs, endMs - clock.monotonicMs()))
      );
    } catch (error) {
      // An error without the request id is not the command's outcome, so it says nothing about the attempt that may have run.
      const isOutcome = error instanceof RailkvError && error.metadata['requestId'] !== undefined;
      const reported = call.sent === undefined || isOutcome ? error : unknownError(call.sent, error);
      throw forCaller(reported, (request as { requestId?: string }).requestId);
    }
  }

  async #throughClient(
    path: string,
    { caller, from, cancelled, sent }: DirectCall,
    request: unknown,
    deadlineMs: number,
    timeoutMs: number,
  ): Promise<unknown> {
    const handler = HANDLERS.get(path) ?? fail(`${path} is not a typed call`);
    const { clock } = this.paths.node.core.env;
    if (timeoutMs <= 0) throw outOfTime(undefined);
    const { signal, end } = lifetimeOf(cancelled);
    const origin: Origin = { from, deadlineMs };
    let connected: Connected | undefined;
    const timer = clock.after(timeoutMs, () =>
      end(outOfTime(origin.lastError ?? connected?.transport.shared.lastError)),
    );
    try {
      connected = await this.#clientOf(caller, signal);
      const { client, transport } = connected;
      transport.attribute(signal, origin);
      return await handler({ client, options: { timeoutMs, signal }, sent }, request as never);
    } finally {
      timer.cancel();
      end();
    }
  }

  /** Returns the client of a caller's calls, which stays open at least until the signal aborts. */
  async #clientOf(caller: Caller, signal: AbortSignal): Promise<Connected> {
    const key = JSON.stringify(caller);
    const join = (until: AbortSignal): Promise<Connected> =>
      this.#callClients.join(key, until, (ended) => this.#connect(caller, ended));
    const connected = await join(signal);
    if (signal.aborted || this.#kept.has(key) || this.#kept.size >= KEPT_CLIENTS_MAX) return connected;
    const kept = new AbortController();
    this.#kept.add(key);
    this.paths.node.core.env.clock.after(KEPT_MS, () => {
      this.#kept.delete(key);
      kept.abort(ENDED);
    });
    return await join(kept.signal);
  }

  async *watch(
    caller: Caller,
    request: pb.WatchKeysRequest,
    left: AbortSignal,
  ): AsyncGenerator<pb.WatchKeysResponse, void, undefined> {
    const { env, isolation } = this.paths.node.core;
    const range = checkedWatchRange(request);
    const release = this.#admitWatch(range);
    const { signal, end } = lifetimeOf(left);
    const check = (): void => {
      if (isolation.isCutOff()) end(watchInterrupted('this node is cut off from its peers'));
      else timer = env.clock.after(CUT_OFF_CHECK_MS, check);
    };
    let timer = env.clock.after(CUT_OFF_CHECK_MS, check);
    try {
      const key = `${JSON.stringify(caller)} ${range.start} ${range.end}`;
      const { client, watches } = await this.#watchClients.join(key, signal, async (ended) => ({
        ...(await this.#connect(caller, ended, this.#pacing(caller))),
        watches: new SharedWatches(),
      }));
      yield* watches.watch((stopped, cursor) => keyFeed(client, request, stopped, cursor), signal);
    } catch (error) {
      if (!left.aborted) throw forCaller(error);
    } finally {
      release();
      timer.cancel();
      end();
    }
  }

  /**
   * Counts a watch, and returns the function that releases it.
   * @throws RailkvError SERVER_BUSY
   */
  #admitWatch(watched: KeyRange): () => void {
    const groups = this.paths.node.core.view.groups();
    const reads = groups.filter(({ group, range }) => !isPlacement(group) && overlaps(range, watched)).length;
    if (this.#watches >= WATCHES_MAX || this.#watchReads + reads > WATCH_READS_MAX)
      throw new RailkvError(
        'SERVER_BUSY',
        `this node already streams ${this.#watches} of at most ${WATCHES_MAX} watches, and ${this.#watchReads} of at most ${WATCH_READS_MAX} watches times groups, to which this watch would add ${reads}: share one watch among consumers, or call another node`,
        { retryAfterMs: 1_000 },
      );
    this.#watches += 1;
    this.#watchReads += reads;
    return () => {
      this.#watches -= 1;
      this.#watchReads -= reads;
    };
  }

  #pacing({ id }: Caller): WatchPacing {
    return {
      backlogPages: () => Math.max(1, Math.floor(BACKLOG_PAGES / this.#watches)),
      turn: async () =>
        await this.scheduler?.run({ work: 'bulk', caller: id, deadlineMs: Infinity }, async () => {}),
    };
  }

  /** Connects a client that is closed when the signal aborts. */
  async #connect(caller: Caller, signal: AbortSignal, pacing?: WatchPacing): Promise<Connected> {
    const transport = new NodeTransport(this.paths, caller, signal, pacing);
    const options = { seeds: [OWN_ADDRESS], caller: caller.id };
    const client = await connectOver(transport, this.#clientEnv(), options, this.#routes);
    if (signal.aborted) await client.close();
    // The last call must first see why it has ended, or it would fail because its client was closed.
    else onAbort(signal, () => this.#clientEnv().clock.soon(() => void client.close()));
    return { client, transport };
  }

  #clientEnv(): ClientEnv {
    if (this.#env !== undefined) return this.#env;
    const { env, liveness } = this.paths.node.core;
    // The client derives each command's expiry from the wall clock, and the leader rejects an expiry that is far from its own time.
    const clock: Clock = {
      monotonicMs: () => env.clock.monotonicMs(),
      wallMs: () => liveness.clocks.clusterWallMs(),
      after: (delayMs, run) => env.clock.after(delayMs, run),
      soon: (run) => env.clock.soon(run),
    };
    this.#env = { clock, random: env.random, log: env.log };
    return this.#env;
  }
}

/** Returns the signal for all requests of one call. It aborts when the caller cancels, or when `end` is called. */
function lifetimeOf(cancelled: Cancellation | undefined): {
  signal: AbortSignal;
  end: (why?: RailkvError) => void;
} {
  const ended = new AbortController();
  setMaxListeners(0, ended.signal); // A search or a watch has a request for each of its groups.
  const end = (why = ENDED): void => {
    cancelled?.removeEventListener('abort', cancel);
    ended.abort(why);
  };
  const cancel = (): void => end();
  cancelled?.addEventListener('abort', cancel);
  if (cancelled?.aborted === true) end();
  return { signal: ended.signal, end };
}

/** Returns the error of a call whose time is over. The SDK replaces it with UNKNOWN if a command may have run. */
function outOfTime(last: RailkvError | undefined): RailkvError {
  if (last?.retry === 'later' || last?.retry === 'elsewhere') return last;
  return new RailkvError('DEADLINE_EXCEEDED', 'the deadline passed');
}

/** Replaces the errors whose next step only the SDK can take. */
function forCaller(error: unknown, requestId = ''): unknown {
  if (!(error instanceof RailkvError)) return error;
  const { reason, message, metadata, retryAfterMs } = error;
  if (reason === 'UNKNOWN')
    return new RailkvError(
      reason,
      `the call may or may not have taken effect: repeat it with the request_id ${metadata['requestId']}, at any node`,
      { metadata: { ...metadata } },
    );
  // The caller's own id stays unusable, so a status that asks for the same request would make it retry in vain.
  if (reason === 'ABANDONED' && requestId !== '')
    return new RailkvError(
      reason,
      `the request ${requestId} never ran, and can no longer run: repeat it with a new request_id`,
      { metadata: { ...metadata } },
    );
  if (reason === 'REQUEST_EXPIRED' && metadata['laterThanMs'] !== undefined)
    return new RailkvError(
      reason,
      `the cluster clock was set back, so until ${new Date(Number(metadata['laterThanMs'])).toISOString()} the cluster cannot tell whether a request_id was used before: if this request is new, repeat it after that time or without a request_id, and otherwise check whether it took effect`,
      { metadata: { ...metadata } },
    );
  // This node chose the expiry, so the caller can do nothing about it except call another node.
  if (reason === 'REQUEST_EXPIRED' || reason === 'NOT_AFTER_TOO_FAR')
    return new RailkvError(
      'UNREACHABLE',
      `the clock of this node differs too much from the leader's clock (${reason}): repeat the call with the same request_id at another node`,
    );
  if (reason === 'ABANDONED' || reason === 'DEADLINE_EXCEEDED')
    return new RailkvError('NO_LEADER', 'no replica served the call in time, and it changed nothing: retry');
  if (error.retry !== 'elsewhere' || reason === 'UNREACHABLE') return error;
  // The status codes of routing errors, such as NOT_FOUND, would look like final results.
  return new RailkvError('NO_LEADER', `no replica served the call in time (${reason}: ${message}): retry`, {
    retryAfterMs,
  });
}
