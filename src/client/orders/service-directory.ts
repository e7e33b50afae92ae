/**
 * Tracks the addresses of the processes that run the order, payment and notification services. Nodes report these addresses, so no
 * address needs to be configured. Calls are distributed round-robin over the nearest processes, and the list is refreshed while calls
 * are made, so a new process gets its share within seconds. A process that fails is avoided with exponential backoff, unless all
 * others fail too.
 */
import { backoffMs } from '../../env/backoff.js';
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT } from '../../proto/services.js';
import type { ClientContext } from '../context.js';
import type { Deadline } from '../retry/deadline.js';
import { isTransient } from '../retry/retrying.js';
import type { Placement } from '../routing/placement.js';

/** A call that finds the list older than this refreshes it in the background. An idle client does not refresh it. */
export const SERVICES_REFRESH_MS = 5_000;
/**
 * How long the client remembers that a process returned NOT_IMPLEMENTED. The entry expires because another process may take over the
 * address.
 */
export const UNSUPPORTED_MS = 60_000;
/** How long a failing process is avoided. The time doubles with each failure, and starts again after AVOID_MS_MAX without one. */
const AVOID_MS_MIN = 1_000;
export const AVOID_MS_MAX = 16_000;
/** How long a call waits for a new list if it has addresses to fall back on, and for the lists of further nodes. */
const LIST_MS = 1_500;

interface Failure {
  readonly repeats: number;
  /** The monotonic time in milliseconds until which the process is avoided. */
  readonly untilMs: number;
  /** True if the process could not be reached or is shutting down, and false if it was only slow or not ready. */
  isGone: boolean;
}

export class ServiceDirectory {
  #addresses: readonly string[] = [];
  #clusterId = '';
  /** When the next refresh is due, in monotonic milliseconds. */
  #refreshDueMs = 0;
  readonly #failures = new Map<string, Failure>();
  /** For each address and feature, the monotonic time in milliseconds until which it counts as unsupported. */
  readonly #unsupported = new Map<string, number>();
  /**
   * A round-robin counter for each method path. With one shared counter, two methods that are called alternately would each stick
   * to one of two processes.
   */
  readonly #turns = new Map<string, number>();

  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
  ) {}

  /**
   * Chooses the process for the next attempt.
   * @param path The method's path.
   * @param tried The addresses that were tried in this round.
   * @param rejectedBy The addresses that returned NOT_IMPLEMENTED for this call.
   * @param preferred The process to choose if it is healthy and was not tried.
   * @throws RailkvError SERVICES_AWAY.
   */
  async choose(
    path: string,
    tried: ReadonlySet<string>,
    rejectedBy: ReadonlySet<string>,
    deadline: Deadline,
    preferred?: string,
  ): Promise<string> {
    const { directory, env } = this.context;
    const isPromising = (address: string): boolean => !this.#isAvoided(address) || !this.#isGone(address);
    const mayServe = (address: string): boolean =>
      !this.lacks(address, path) && (tried.has(address) ? !this.#isGone(address) : isPromising(address));
    if (!this.#addresses.some(mayServe)) await this.#refreshFor(deadline);
    else if (env.clock.monotonicMs() >= this.#refreshDueMs) this.#refreshInBackground();
    const untried = this.untried(path, tried);
    const good = untried.filter((address) => !this.#isAvoided(address));
    if (preferred !== undefined && good.includes(preferred)) return preferred;
    const best = good.length > 0 ? directory.proximity.nearest(path, good) : untried.filter(isPromising);
    const others = (): string[] => this.#addresses.filter((each) => !rejectedBy.has(each));
    const address =
      best.length > 0 ? best[this.#nextTurn(path) % best.length] : directory.pick(others(), tried);
    if (address !== undefined) return address;
    throw new RailkvError(
      'SERVICES_AWAY',
      rejectedBy.size === 0
        ? 'no services are connected to this cluster: start them with railkv services'
        : 'none of the processes connected to this cluster runs this service: start it with railkv services',
      { metadata: { clusterId: this.#clusterId, ...(rejectedBy.size > 0 && { unimplemented: path }) } },
    );
  }

  /** Returns the known processes that were not `tried` and may have the method. */
  untried(path: string, tried: ReadonlySet<string>): readonly string[] {
    return this.#addresses.filter((address) => !tried.has(address) && !this.lacks(address, path));
  }

  /** Records a failure. Failures while the process is already avoided count as one, because they come from concurrent calls. */
  markFailed(address: string, isGone: boolean): void {
    const nowMs = this.context.env.clock.monotonicMs();
    for (const [each, { untilMs }] of this.#failures)
      if (untilMs + AVOID_MS_MAX <= nowMs) this.#failures.delete(each);
    const last = this.#failures.get(address);
    if (last !== undefined && nowMs < last.untilMs) {
      last.isGone = isGone;
      return;
    }
    const repeats = last === undefined ? 0 : last.repeats + 1;
    const untilMs = nowMs + backoffMs(AVOID_MS_MIN, AVOID_MS_MAX, repeats);
    this.#failures.set(address, { repeats, untilMs, isGone });
  }

  /** Records a response. It does not end the backoff, because a process that has lost its provider still serves some methods. */
  markResponded(address: string): void {
    const last = this.#failures.get(address);
    if (last !== undefined) last.isGone = false;
  }

  /** Records that a process answered NOT_IMPLEMENTED. */
  markLacking(address: string, feature: string): void {
    const nowMs = this.context.env.clock.monotonicMs();
    for (const [key, untilMs] of this.#unsupported) if (untilMs <= nowMs) this.#unsupported.delete(key);
    this.#unsupported.set(`${address} ${feature}`, nowMs + UNSUPPORTED_MS);
  }

  lacks(address: string, feature: string): boolean {
    if (this.#unsupported.size === 0) return false;
    const untilMs = this.#unsupported.get(`${address} ${feature}`);
    return untilMs !== undefined && untilMs > this.context.env.clock.monotonicMs();
  }

  #isAvoided(address: string): boolean {
    const last = this.#failures.get(address);
    return last !== undefined && this.context.env.clock.monotonicMs() < last.untilMs;
  }

  #isGone(address: string): boolean {
    return this.#failures.get(address)?.isGone === true;
  }

  /** A call that knows some processes goes on with them if no node responds, because they may reach the nodes. */
  async #refreshFor(deadline: Deadline): Promise<void> {
    if (this.#addresses.length === 0) return await this.#refresh(deadline);
    await this.#refresh(deadline.lessBy(Math.max(0, deadline.remainingMs - LIST_MS))).catch(
      (error: unknown) => {
        if (!isTransient(error, deadline)) throw error;
      },
    );
  }

  #refreshInBackground(): void {
    this.#refresh(this.context.readDeadline({})).catch((error: unknown) =>
      this.context.env.log.debug({ error }, 'refreshing the list of services failed'),
    );
  }

  /**
   * A node lists only the processes that are connected to it. If its list has none that works, the other nodes are asked too. If no
   * node lists any, the known processes that still respond are kept, because they may be about to connect again.
   */
  async #refresh(deadline: Deadline): Promise<void> {
    this.#refreshDueMs = this.context.env.clock.monotonicMs() + SERVICES_REFRESH_MS;
    const { services, clusterId, answeredBy } = await this.placement.read(PLACEMENT.getCluster, {}, deadline);
    this.#clusterId = clusterId;
    const suffices = services.some((address) => !this.#failures.has(address));
    const listed = suffices
      ? services
      : [...new Set([...services, ...(await this.#listedBesides(answeredBy, deadline))])].sort();
    this.#addresses =
      listed.length > 0 ? listed : this.#addresses.filter((address) => !this.#isGone(address));
  }

  async #listedBesides(asked: string, deadline: Deadline): Promise<readonly string[]> {
    const { directory, transport, metadata } = this.context;
    const others = [...directory.nodes].filter(
      ([node, address]) => node !== asked && !directory.isUnavailable(address),
    );
    const lists = others.map(([, address]) =>
      transport
        .unary(
          address,
          PLACEMENT.getCluster,
          {},
          deadline.attempt(metadata, Math.min(LIST_MS, deadline.remainingMs / 2)),
        )
        .then(
          ({ services }) => services,
          () => [],
        ),
    );
    return (await Promise.all(lists)).flat();
  }

  /** Starts at a random position, so that clients that make a single call do not all use the first process. */
  #nextTurn(path: string): number {
    const turn = this.#turns.get(path) ?? Math.floor(this.context.env.random.next() * 1_024);
    this.#turns.set(path, turn + 1);
    return turn;
  }
}
