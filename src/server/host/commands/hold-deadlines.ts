/**
 * Expires holds (temporary seat reservations) in groups that receive no commands. Holds expire only when a log entry is applied, so
 * the leader of an idle group has to propose an entry for that purpose. One heap tracks the next deadline of every group, including
 * quiesced ones.
 */

import type { GroupId } from '../../../raft/ids.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { canCommit } from '../replica/responding-voters.js';
import { DeadlineHeap } from './deadline-heap.js';
import { NO_WAITER } from './entry-waiter.js';
import type { Proposals } from './proposals.js';
import { appendRefusal, type SpaceView } from './space-check.js';
import { pausing } from './waitlist-pause.js';

/**
 * The delay before another attempt to propose an expiry entry. An attempt fails if the group cannot accept or store an entry, or if this
 * node's wall clock is suspect (too far from the peers' clocks). The delay is measured on the monotonic clock, because a suspect
 * wall clock could be an hour ahead.
 */
const RETRY_MS = 1_000;
/** The pause between two entries of due work, in which waiting commands are proposed. Their entries do due work too. */
const PAUSE_MS = 2;

export type ExpiringNode = Pick<NodeView, 'env' | 'host' | 'view' | 'floor'> &
  SpaceView & {
    readonly registry: { tickets(group: GroupId): Pick<Proposals, 'replica' | 'size'> | undefined };
  };

export class HoldDeadlines {
  readonly #due = new DeadlineHeap();
  /** The groups that get an expiry entry even if no hold is known to be due, with the monotonic time at which to propose it. */
  readonly #ordered = new Map<GroupId, number>();

  /** The groups whose due work continues without waiting for a tick. */
  readonly #continuing = new Set<GroupId>();

  constructor(private readonly node: ExpiringNode) {}

  /**
   * Requests an entry that expires the group's holds, even if none is known to be due. It is proposed at the next tick at which
   * this node's clock agrees with its peers. Applying the entry loads the group's rows from disk, which show when the next hold
   * expires.
   */
  order(group: GroupId): void {
    this.#ordered.set(group, this.node.env.clock.monotonicMs());
  }

  /** @param awake the replicas that may have applied something since the last tick */
  tick(awake: Iterable<HostedReplica>): void {
    const { clock } = this.node.env;
    const nowMs = clock.monotonicMs();
    const wallMs = Math.floor(clock.wallMs());
    // Skip a group with unapplied proposals, because its state does not yet show which holds they expire.
    for (const { group, isLeader, machine, inFlight } of awake)
      if (!isLeader || inFlight.unapplied === 0)
        this.#due.set(group, isLeader ? machine.nextDeadlineMs() : undefined);
    for (const [group, atMs] of [...this.#ordered]) {
      if (atMs > nowMs) continue;
      this.#ordered.delete(group);
      this.#expire(group, wallMs, nowMs);
    }
    for (;;) {
      const group = this.#due.takeDue(wallMs);
      if (group === undefined) return;
      if (!this.#ordered.has(group) && !this.#continuing.has(group)) this.#expire(group, wallMs, nowMs);
    }
  }

  #expire(group: GroupId, wallMs: number, nowMs: number): void {
    const replica = this.node.host.get(group);
    if (replica === undefined || !replica.isLeader) return;
    const wait =
      this.node.liveness.clocks.isOwnSuspect() ||
      replica.inFlight.unapplied > 0 ||
      !canCommit(this.node.liveness, replica) ||
      appendRefusal(this.node, replica) !== undefined;
    const proposed =
      !wait &&
      replica.propose(pausing(this.node.view, replica, replica.machine.expireEntry(wallMs)), NO_WAITER) ===
        'ok';
    if (proposed) this.#continueSoon(group);
    else this.#ordered.set(group, nowMs + RETRY_MS);
  }

  /** Proposes the next entry as soon as the group is idle, for as long as work is due. */
  #continueSoon(group: GroupId): void {
    const { clock } = this.node.env;
    if (this.#continuing.has(group)) return;
    this.#continuing.add(group);
    clock.after(PAUSE_MS, () => {
      this.#continuing.delete(group);
      const hosted = this.node.registry.tickets(group);
      const wallMs = Math.floor(clock.wallMs());
      if (hosted?.replica.isLeader !== true || (hosted.replica.machine.nextDeadlineMs() ?? Infinity) > wallMs)
        return;
      if (hosted.replica.inFlight.unapplied > 0 || hosted.size > 0) this.#continueSoon(group);
      else this.#expire(group, wallMs, clock.monotonicMs());
    });
  }
}
