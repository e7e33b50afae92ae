/**
 * Deletes the tombstones and request records of the key tree and the request tree in groups that get too few commands to do it on their
 * way. The leader proposes one bounded entry at a time, and only if something is due, so that other groups stay quiesced.
 *
 * A group that is too full to take new data also drops its tombstones early, because deleting a small key would otherwise free nothing
 * for a day. Only the leader looks at the disks. Request records never go early, because a retry would then run twice.
 */
import type { NodeView } from '../node-view.js';
import type { CommandChecks } from './command-checks.js';
import { NO_WAITER } from './entry-waiter.js';
import type { TicketReplica } from './proposals.js';

/** A sweep begins this long after the first expiry, so that one entry deletes all that has expired meanwhile. */
const GATHER_MS = 60_000;
/** The pause between two searches for the tombstones of a full group. */
const SEARCH_PAUSE_MS = 10_000;

interface Search {
  /** The tree key from which the search continues. */
  from: string;
  /** On the monotonic clock. */
  notBeforeMs: number;
}

const FIRST_KEY = '\0';

export class KeySweeps {
  /** The led replicas that have tombstones or request records in a tree. */
  #replicas: TicketReplica[] = [];
  readonly #searches = new WeakMap<TicketReplica, Search>();

  constructor(
    private readonly node: Pick<NodeView, 'env'>,
    private readonly registry: { led(): Iterable<TicketReplica> },
    private readonly checks: Pick<CommandChecks, 'blocker' | 'spaceBlocker'>,
  ) {}

  /** Called about once a second. */
  findGroups(): void {
    this.#replicas = [];
    for (const replica of this.registry.led())
      if (replica.machine.state.nextSweepMs !== undefined) this.#replicas.push(replica);
  }

  tick(): void {
    for (const replica of this.#replicas) {
      if (!replica.isCurrentLeader || replica.inFlight.unapplied > 0 || replica.waitsForCut()) continue;
      const entry = this.#nextEntry(replica);
      if (entry !== undefined && this.checks.blocker(replica) === undefined)
        replica.propose(entry, NO_WAITER);
    }
  }

  #nextEntry(replica: TicketReplica): Uint8Array | undefined {
    const { machine } = replica;
    const { keys } = machine.state;
    const { clock } = this.node.env;
    const wallMs = Math.floor(clock.wallMs());
    if ((machine.state.nextSweepMs ?? Infinity) + GATHER_MS < wallMs) return machine.sweepEntry(wallMs);
    const search = this.#searches.get(replica) ?? { from: FIRST_KEY, notBeforeMs: 0 };
    if (clock.monotonicMs() < search.notBeforeMs || this.checks.spaceBlocker(replica) === undefined)
      return undefined;
    const { found, next } = keys.findTombstones(search.from, wallMs);
    const notBeforeMs = next === undefined ? clock.monotonicMs() + SEARCH_PAUSE_MS : 0;
    this.#searches.set(replica, { from: next ?? FIRST_KEY, notBeforeMs });
    return found.length > 0 ? machine.sweepEntry(wallMs, search.from) : undefined;
  }
}
