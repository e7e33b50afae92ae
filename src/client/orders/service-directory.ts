/**
 * Tracks the addresses of the processes that run the order, payment and notification services. Nodes report these addresses, so no
 * address needs to be configured. Calls are distributed round-robin, and the list is refreshed while calls are made, so a new process
 * gets its share within seconds.
 */
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT } from '../../proto/services.js';
import type { ClientContext } from '../context.js';
import type { Deadline } from '../retry/deadline.js';
import type { Placement } from '../routing/placement.js';

/** A call that finds the list older than this refreshes it in the background. An idle client does not refresh it. */
export const SERVICES_REFRESH_MS = 5_000;
/**
 * How long the client remembers that a process returned NOT_IMPLEMENTED. The entry expires because a newer process may take over the
 * address.
 */
export const UNSUPPORTED_MS = 60_000;

export class ServiceDirectory {
  #addresses: readonly string[] = [];
  #clusterId = '';
  /** When the next refresh is due, in monotonic milliseconds. */
  #refreshDueMs = 0;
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
   * @throws RailkvError SERVICES_AWAY.
   */
  async choose(
    path: string,
    tried: ReadonlySet<string>,
    rejectedBy: ReadonlySet<string>,
    deadline: Deadline,
  ): Promise<string> {
    const { directory, env } = this.context;
    const isGood = (address: string): boolean =>
      !tried.has(address) && !directory.isUnavailable(address) && !this.lacks(address, path);
    if (!this.#addresses.some(isGood)) this.#addresses = await this.#list(deadline);
    else if (env.clock.monotonicMs() >= this.#refreshDueMs) this.#refreshInBackground();
    const good = this.#addresses.filter(isGood);
    const others = (): string[] => this.#addresses.filter((each) => !rejectedBy.has(each));
    const address =
      good.length > 0 ? good[this.#nextTurn(path) % good.length] : directory.pick(others(), tried);
    if (address !== undefined) return address;
    throw new RailkvError(
      'SERVICES_AWAY',
      rejectedBy.size === 0
        ? 'no services are connected to this cluster: start them with railkv services'
        : 'none of the processes connected to this cluster runs this service: start it with railkv services',
      { metadata: { clusterId: this.#clusterId } },
    );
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

  async #list(deadline: Deadline): Promise<readonly string[]> {
    this.#refreshDueMs = this.context.env.clock.monotonicMs() + SERVICES_REFRESH_MS;
    const { services, clusterId } = await this.placement.read(PLACEMENT.getCluster, {}, deadline);
    this.#clusterId = clusterId;
    return services;
  }

  /** Keeps the known addresses if the request fails or returns an empty list, as a node does briefly after it starts. */
  #refreshInBackground(): void {
    this.#list(this.context.readDeadline({})).then(
      (addresses) => {
        if (addresses.length > 0) this.#addresses = addresses;
      },
      (error: unknown) => this.context.env.log.debug({ error }, 'refreshing the list of services failed'),
    );
  }

  /** Starts at a random position, so that clients that make a single call do not all use the first process. */
  #nextTurn(path: string): number {
    const turn = this.#turns.get(path) ?? Math.floor(this.context.env.random.next() * 1_024);
    this.#turns.set(path, turn + 1);
    return turn;
  }
}
