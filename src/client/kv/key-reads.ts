/**
 * Chooses the level of a read of plain keys. By default the read is linearizable. If no quorum confirms it in time, it is repeated
 * as a session read, so that an application can still read during an outage.
 */
import { RailkvError, type Reason } from '../../proto/errors.js';
import { plainKey } from '../../proto/keys.js';
import type { ReadLevel } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Deadline } from '../retry/deadline.js';

/** The part of a call's remaining time that is reserved for the session read. */
const RESERVED_SHARE = 1 / 3;
/** After a fallback, reads of the same group fall back at once for this long, so that they do not all wait for the quorum. */
const OUTAGE_MS = 2_000;
const NO_QUORUM: ReadonlySet<Reason> = new Set(['NO_LEADER', 'UNREACHABLE', 'DEADLINE_EXCEEDED']);

export interface Leveled<R> {
  readonly result: R;
  /** The field that marks the results of a fallback. */
  readonly mark: { readonly fallback?: true };
}

export class KeyReads {
  /** For each group without a quorum, the monotonic time until which its reads fall back at once. */
  readonly #outages = new Map<number, number>();

  constructor(private readonly context: Pick<ClientContext, 'env' | 'locks' | 'routes'>) {}

  /** @param level The level that the caller asked for. */
  async at<R extends { readonly route: { readonly group: number } }>(
    key: string,
    level: ReadLevel | undefined,
    deadline: Deadline,
    read: (level: ReadLevel, deadline: Deadline) => Promise<R>,
  ): Promise<Leveled<R>> {
    const { locks, env } = this.context;
    // A holder must see the writes of the holders before it, which its session does not include.
    if (level !== undefined || locks.size > 0)
      return { result: await read(level ?? 'linearizable', deadline), mark: {} };
    let cause: RailkvError | undefined;
    if (!this.#isInOutage(this.#cachedGroupOf(key))) {
      try {
        const result = await read('linearizable', deadline.lessBy(deadline.remainingMs * RESERVED_SHARE));
        this.#outages.delete(result.route.group);
        return { result, mark: {} };
      } catch (error) {
        if (!(error instanceof RailkvError && NO_QUORUM.has(error.reason)) || locks.size > 0) throw error;
        cause = error;
      }
    }
    const result = await read('session', deadline).catch((error: unknown) => {
      // The first error says more than the end of the little time that was left.
      throw error instanceof RailkvError && error.reason === 'DEADLINE_EXCEEDED' ? (cause ?? error) : error;
    });
    // The route cache cannot name the group, because a failed read may have removed the route.
    const { group } = result.route;
    if (!this.#isInOutage(group)) {
      // The result for an absent key has no field that could carry the mark.
      if (!this.#outages.has(group))
        env.warn?.(
          `reads of keys in group ${group} may be out of date, because no quorum confirmed them: pass read: 'linearizable' to fail instead`,
        );
      this.#outages.set(group, env.clock.monotonicMs() + OUTAGE_MS);
    }
    return { result, mark: { fallback: true } };
  }

  #isInOutage(group: number | undefined): boolean {
    return group !== undefined && this.context.env.clock.monotonicMs() < (this.#outages.get(group) ?? 0);
  }

  /** Looks the key up only during an outage, because the result is not needed otherwise. */
  #cachedGroupOf(key: string): number | undefined {
    if (this.#outages.size === 0) return undefined;
    const { routes, env } = this.context;
    return routes.lookup(plainKey(key), env.clock.monotonicMs())?.group;
  }
}
