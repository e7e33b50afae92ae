/**
 * Carries out changes of the groups that this node leads. A group has one change in progress at a time, and plan-change.ts chooses
 * each step.
 *
 * Changes in progress are kept only in memory. After a leader change, their origin repeats them, and the new leader continues from
 * the configuration in the group's log.
 */

import { describe } from '../../../env/describe.js';
import { RailkvError } from '../../../proto/errors.js';
import { inRange, isPlainSpace } from '../../../proto/keys.js';
import type { GroupId, Term } from '../../../raft/ids.js';
import { runningRequest } from '../../../shard/intent.js';
import { reservedChild } from '../../../shard/split-placement.js';
import type { TicketReplica } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';
import { unadoptedRequestOf } from '../replica/host-row.js';
import { encodeMemberContext, type HostedReplica } from '../replica/hosted-replica.js';
import { beginningAt } from '../replica/siblings.js';
import { encodeSplitEntry } from '../replica/split-order.js';
import type { Step } from './change-step.js';
import { type GroupChange, targetNode } from './group-change.js';
import { type LeaderView, leaderView } from './leader-view.js';
import { byMajority, planChange, type Votes, votesAfter } from './plan-change.js';
import type { SplitView } from './plan-split.js';

export interface ChangingNode extends NodeView {
  readonly registry: { tickets(group: GroupId): { readonly replica: TicketReplica } | undefined };
}

export interface ChangeProgress {
  readonly done: boolean;
  readonly doing: string;
  readonly now: Votes;
  readonly after: Votes;
}

/**
 * The origin of a change:
 * - `placement`: a step that the placement driver has ordered, for itself or for an administrator's request.
 * - `direct`: a request that is recorded in the group's own log (group-requests.ts).
 * - `person`: an administrator's split, which is recorded nowhere.
 *
 * The last two take precedence over the first.
 */
export type ChangeBy = 'placement' | 'direct' | 'person';

export interface ChangeOptions {
  readonly by: ChangeBy;
  /** Only report what would be done. */
  readonly dryRun?: boolean;
  /** For `placement`: the only configuration version at which the change may propose anything, or 0 for any. */
  readonly expectedConfVersion?: number;
  /** For `direct`: the change ends when the group's log has another request, or when group 0 has adopted this one. */
  readonly requestId?: string;
}

interface ActiveChange {
  origin: ChangeOptions;
  readonly change: GroupChange;
  readonly key: string;
  readonly sinceMs: number;
  /**
   * The term in which the change was requested. The change ends with that term, even if this node leads again by its next tick.
   * Otherwise two nodes whose changes transfer the leadership to each other would do so at every tick.
   */
  readonly term: Term;
  doing: string;
  /** True while a split entry has been proposed and its outcome is unknown. */
  ordered: boolean;
}

/**
 * The longest that a leadership transfer waits for the placement driver to record its target as the group's preferred leader. The
 * wait is needed because nodes return each leadership to the recorded preferred leader, which would undo the transfer.
 */
const PREFERRED_LEADER_WAIT_MS = 2_000;
/** A change is abandoned after this time, because the nodes that it waits for may be permanently lost. */
const GIVE_UP_MS = 30 * 60_000;

export const changePending = (group: GroupId, other: string): RailkvError =>
  new RailkvError(
    'CHANGE_PENDING',
    `another change of group ${group} is in progress (${other}): wait until it is done, then try again`,
    { retryAfterMs: 1_000 },
  );

export class GroupChanges {
  readonly #open = new Map<GroupId, ActiveChange>();

  constructor(private readonly node: ChangingNode) {}

  get size(): number {
    return this.#open.size;
  }

  /** Describes the split that an administrator has begun, if there is one. */
  splitting(group: GroupId): string | undefined {
    const open = this.#open.get(group);
    return open?.origin.by === 'person' && open.change.kind === 'splitGroup' ? open.doing : undefined;
  }

  /** Returns the split key if the group is waiting for the placement driver to assign an id to its child. */
  requestedSplitKey({ group, meta }: HostedReplica): Uint8Array | undefined {
    const change = this.#open.get(group)?.change;
    if (change?.kind !== 'splitGroup' || change.child !== 0) return undefined;
    const { range } = meta;
    return inRange(change.key, range.start, range.end) ? change.key : undefined;
  }

  /** Whether the group can be split at `key` without first waiting for the migration of its plain keys. */
  canSplitAt(group: GroupId, key: Uint8Array): boolean {
    return !isPlainSpace(key) || !this.#isMigrating(group);
  }

  #isMigrating(group: GroupId): boolean {
    return this.node.registry.tickets(group)?.replica.machine.canSplitKeys === false;
  }

  /**
   * Starts a change, joins an identical one in progress, or reports that it is complete. The replica must be the leader.
   * @throws RailkvError if the change is rejected, in which case this call has changed nothing
   */
  ask(replica: HostedReplica, asked: GroupChange, origin: ChangeOptions): ChangeProgress {
    const { by, dryRun = false } = origin;
    const { group } = replica;
    const groupView = this.#leaderView(replica, asked);
    const change = byMajority(groupView, asked);
    if (change.kind === 'refused') throw new RailkvError(change.reason, change.message);
    const key = JSON.stringify(change);
    const step = planChange(groupView, change);
    const { voters, ackQuorum } = groupView.configuration;
    const now = { voters: voters.length, ackQuorum };
    if (step.kind === 'refused') {
      if (this.#open.get(group)?.key === key) this.#open.delete(group);
      throw new RailkvError(step.reason, step.message);
    }
    if (by !== 'placement' && !dryRun) this.drop(group);
    if (!dryRun) this.#cancelIfStuck(replica, key);
    const open = this.#open.get(group);
    const yields = open?.origin.by === 'placement' && by === 'person';
    if (open !== undefined && !yields && open.key !== key && step.kind !== 'done')
      throw changePending(group, open.doing);
    const progress = {
      done: step.kind === 'done',
      doing: step.kind === 'done' ? '' : step.doing,
      now,
      after: votesAfter(groupView, change),
    };
    if (dryRun) return progress;
    if (step.kind === 'done') {
      if (open?.key === key) this.#open.delete(group);
      return progress;
    }
    if (open === undefined) {
      const sinceMs = this.node.env.clock.monotonicMs();
      this.#open.set(group, {
        origin,
        change,
        key,
        sinceMs,
        term: replica.term,
        doing: step.doing,
        ordered: false,
      });
      this.node.env.log.info({ group, change }, 'group change started');
    } else if (open.origin.by === by) open.origin = origin;
    this.advance(group);
    return { ...progress, doing: this.#open.get(group)?.doing ?? progress.doing };
  }

  /** Cancels the group's change if the placement driver ordered it. A joint configuration in progress still completes by itself. */
  drop(group: GroupId): void {
    if (this.#open.get(group)?.origin.by === 'placement') this.#open.delete(group);
  }

  /**
   * Cancels a change that waits for an unreachable node in favour of a new request, because that node may never return. This is
   * safe because the change has added at most a learner so far. It is not cancelled during a joint configuration, which completes
   * by itself.
   */
  #cancelIfStuck(replica: HostedReplica, key: string): void {
    const open = this.#open.get(replica.group);
    if (open === undefined || open.key === key) return;
    const node = open.change.kind === 'transferLeader' ? open.change.node : targetNode(open.change);
    if (node === undefined || this.node.liveness.isReachable(node)) return;
    if (replica.meta.configuration.votersOutgoing.length > 0) return;
    this.#open.delete(replica.group);
    const { group } = replica;
    this.node.env.log.warn(
      { group, change: open.change, peer: node },
      'group change cancelled for a newer one: its node is unreachable',
    );
  }

  /** Advances all changes in progress. Called at about every tick. */
  tick(): void {
    for (const group of [...this.#open.keys()]) this.advance(group);
  }

  advance(group: GroupId): void {
    const open = this.#open.get(group);
    if (open === undefined) return;
    const replica = this.node.host.get(group);
    const nowMs = this.node.env.clock.monotonicMs();
    const isDeposed = replica?.isLeader !== true || replica.closed || replica.term !== open.term;
    if (isDeposed || nowMs - open.sinceMs > GIVE_UP_MS || this.#isTakenOver(replica, open)) {
      this.#open.delete(group); // its origin repeats it if it is still needed
      return;
    }
    if (!replica.isCurrentLeader) return;
    const step = planChange(this.#leaderView(replica, open.change), open.change);
    if (step.kind === 'done' || step.kind === 'refused') {
      this.#open.delete(group);
      const { log } = this.node.env;
      if (step.kind === 'done') log.info({ group, change: open.change }, 'group change completed');
      else log.warn({ group, change: open.change, why: step.message }, 'group change failed');
      return;
    }
    if (step.doing !== open.doing) {
      this.node.env.log.info({ group, doing: step.doing }, 'group change progressed');
      open.doing = step.doing;
    }
    this.#carryOut(replica, open, step, nowMs);
  }

  #isTakenOver({ meta }: HostedReplica, { origin }: ActiveChange): boolean {
    return origin.by === 'direct' && unadoptedRequestOf(meta, this.node.view)?.id !== origin.requestId;
  }

  #carryOut(
    replica: HostedReplica,
    open: ActiveChange,
    step: Exclude<Step, { kind: 'done' | 'refused' }>,
    nowMs: number,
  ): void {
    switch (step.kind) {
      case 'wait':
        replica.activate(); // wake the leader, so that it replicates to lagging members
        return;
      case 'transferLeader': {
        replica.activate();
        const preferred = this.node.view.group(replica.group)?.replicas[0]?.replica;
        const awaitsPlacement =
          open.origin.by !== 'direct' &&
          open.change.kind === 'transferLeader' &&
          preferred !== undefined &&
          preferred !== step.to;
        if (awaitsPlacement && nowMs - open.sinceMs < PREFERRED_LEADER_WAIT_MS) return;
        replica.transferLeader(step.to); // if another transfer is in progress, the next tick retries
        return;
      }
      case 'splitGroup':
        this.#orderSplit(replica, open, step);
        return;
      case 'propose': {
        const { confVersion } = replica.meta.epoch;
        if ((open.origin.expectedConfVersion || confVersion) !== confVersion) return; // the driver sends a newer order
        const { changes, added, ackQuorum } = step;
        const context = encodeMemberContext(added);
        const proposed = replica.proposeConfChange({ transition: 'auto', changes, ackQuorum, context });
        if (proposed.result !== 'ok' && proposed.result !== 'changePending')
          this.node.env.log.debug(
            { group: replica.group, why: describe(proposed.why) },
            'change not proposed',
          );
      }
    }
  }

  /**
   * Proposes the split entry, unless an earlier proposal is still pending. A duplicate would be harmless, because the entry names
   * the version of the group's key range, and only one split of each version takes effect.
   */
  #orderSplit(replica: HostedReplica, open: ActiveChange, step: Extract<Step, { kind: 'splitGroup' }>): void {
    const { env, liveness } = this.node;
    // Do not propose while this node's clock disagrees with its peers. The entry's timestamp advances the group's time, so a
    // clock that is ahead would make the group reject all later commands as expired.
    if (open.ordered || liveness.clocks.isOwnSuspect()) return;
    const order = { key: step.key, child: step.child, leader: replica.id };
    const settled = (): void => {
      open.ordered = false;
      env.clock.soon(() => this.advance(replica.group));
    };
    const waiter = { answered: settled, unknown: settled, expire: () => undefined };
    const entry = encodeSplitEntry(replica.meta, order, Math.floor(env.clock.wallMs()));
    open.ordered = true;
    if (replica.propose(entry, waiter) !== 'ok') open.ordered = false;
  }

  #splitView({ group, meta }: HostedReplica, key: Uint8Array): SplitView {
    const { view, host } = this.node;
    const placed = view.group(group);
    const reserved = placed && reservedChild(placed, key);
    const wanted = (unadoptedRequestOf(meta, view) ?? runningRequest(placed?.intent))?.wanted;
    const others = [...this.#open].filter(
      ([other, { change }]) => other !== group && change.kind === 'splitGroup',
    );
    return {
      range: meta.range,
      rangeVersion: meta.epoch.rangeVersion,
      placed: placed && { rangeVersion: placed.epoch.rangeVersion, reserved },
      groups: view.size,
      holderOf: (at) => {
        const holder = view.groupForKey(at);
        return holder && { group: holder.group, start: holder.range.start };
      },
      isLeaderless: (start) => beginningAt(host.replicas(), start)?.leader === 0,
      splitting: others.length,
      lowersAckQuorum: wanted?.mayLower === false && wanted.ackQuorum < meta.configuration.ackQuorum,
      migrating: isPlainSpace(key) && this.#isMigrating(group),
    };
  }

  #leaderView(replica: HostedReplica, change: GroupChange): LeaderView {
    const split = change.kind === 'splitGroup' ? this.#splitView(replica, change.key) : undefined;
    return { ...leaderView(this.node, replica, change), split };
  }
}
