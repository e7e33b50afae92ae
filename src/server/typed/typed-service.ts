/**
 * Serves the typed calls (Keys and Sales), whose callers know nothing about groups. Each call gets an SDK client of its own inside
 * the node, which routes and retries. The clients share only their routes, so no call can act under another caller's identity.
 */
import type { RailkvClient } from '../../client/api.js';
import { connectOver } from '../../client/connect.js';
import { RouteCache } from '../../client/routing/route-cache.js';
import { fail } from '../../env/invariant.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { KEYS, type Rpc, SALES_CALLS } from '../../proto/services.js';
import { monotonicDeadline } from '../api/call-deadline.js';
import type { TypedService } from '../node-api.js';
import { KEY_HANDLERS, watchKeys } from './keys.js';
import { type CallPaths, NodeTransport, type Origin, OWN_ADDRESS } from './node-transport.js';
import { SALES_HANDLERS } from './sales.js';
import type { TypedCall } from './typed-call.js';

/** The most watches that one node streams. Their reads fit into the share that the forwarder allows for waiting reads. */
export const WATCHES_MAX = 500;

type Handler = (call: TypedCall, request: never) => Promise<unknown>;

const byPath = (table: Record<string, Rpc>, handlers: Record<string, Handler>) =>
  Object.entries(table).map(([name, { path }]) => [path, handlers[name]] as const);

const HANDLERS = new Map([...byPath(KEYS, KEY_HANDLERS), ...byPath(SALES_CALLS, SALES_HANDLERS)]);

export class NodeTypedService implements TypedService {
  readonly #routes = new RouteCache();
  #watches = 0;

  constructor(private readonly paths: CallPaths) {}

  async call(
    path: string,
    caller: Caller,
    from: string,
    request: unknown,
    deadlineMs: number,
  ): Promise<unknown> {
    const handler = HANDLERS.get(path) ?? fail(`${path} is not a typed call`);
    const { clock } = this.paths.node.core.env;
    const timeoutMs = Math.max(1, monotonicDeadline(clock, deadlineMs) - clock.monotonicMs());
    const { client, transport } = await this.#connect({ caller, from, deadlineMs });
    const timeout = new AbortController();
    const timer = clock.after(timeoutMs, () => timeout.abort(outOfTime(transport.lastError)));
    try {
      return await handler({ client, options: { timeoutMs, signal: timeout.signal } }, request as never);
    } catch (error) {
      throw forCaller(error);
    } finally {
      timer.cancel();
      await client.close();
    }
  }

  async *watch(
    caller: Caller,
    request: pb.WatchKeysRequest,
    signal: AbortSignal,
  ): AsyncGenerator<pb.WatchKeysResponse.$Properties, void, undefined> {
    if (this.#watches >= WATCHES_MAX)
      throw new RailkvError(
        'SERVER_BUSY',
        `this node already streams ${WATCHES_MAX} watches, which is the maximum: watch one prefix instead of many keys, or call another node`,
        { retryAfterMs: 1_000 },
      );
    this.#watches += 1;
    let client: RailkvClient | undefined;
    try {
      ({ client } = await this.#connect({ caller, from: '', deadlineMs: Number.POSITIVE_INFINITY }));
      yield* watchKeys(client, request, signal);
    } catch (error) {
      if (!signal.aborted) throw forCaller(error);
    } finally {
      this.#watches -= 1;
      await client?.close();
    }
  }

  async #connect(origin: Origin): Promise<{ client: RailkvClient; transport: NodeTransport }> {
    const { clock, random, log } = this.paths.node.core.env;
    const transport = new NodeTransport(this.paths, origin);
    const options = { seeds: [OWN_ADDRESS], caller: origin.caller.id };
    return { client: await connectOver(transport, { clock, random, log }, options, this.#routes), transport };
  }
}

/** Returns the error of a call whose time is over. The SDK replaces it with UNKNOWN if a command may have run. */
function outOfTime(last: RailkvError | undefined): RailkvError {
  if (last?.retry === 'later' || last?.retry === 'elsewhere') return last;
  return new RailkvError('DEADLINE_EXCEEDED', 'the deadline passed, and this call changed nothing: retry');
}

/** Replaces the errors whose next step only the SDK can take. */
function forCaller(error: unknown): unknown {
  if (!(error instanceof RailkvError)) return error;
  const { reason, message, metadata, retryAfterMs } = error;
  if (reason === 'UNKNOWN')
    return new RailkvError(
      reason,
      `the call may or may not have taken effect: repeat it with the request_id ${metadata['requestId']}, at any node`,
      { metadata: { ...metadata } },
    );
  if (error.retry !== 'elsewhere' || reason === 'UNREACHABLE') return error;
  // The status codes of routing errors, such as NOT_FOUND, would look like final results.
  return new RailkvError('NO_LEADER', `no replica served the call in time (${reason}: ${message}): retry`, {
    retryAfterMs,
  });
}
