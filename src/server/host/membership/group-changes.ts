/** Changes of members, ack quorum and leader that this node carries out for groups it leads: one at a time for a group, one
 *  step after the other, as plan-change.ts says. Only in memory: a new leader is asked again by whoever waits, and a change
 *  that was half done then goes on from what the group's own log holds. */

import { describe } from '../../../env/describe.js';
import { RailkvError } from '../../../proto/errors.js';
import { inRange, isPlainSpace } from '../../../proto/keys.js';
import { LEVEL_OF } from '../../../proto/versions.js';
import { type GroupId, type ReplicaId, replicaId } from '../../../raft/ids.js';
import { reservedChild } from '../../../shard/split-placement.js';
import type { TicketReplica } from '../commands/proposals.js';
import { isPlacement } from '../new-group.js';
import type { NodeView } from '../node-view.js';
import type { PeerVersions } from '../peers/peer-versions.js';
import { encodeMemberContext, type HostedReplica } from '../replica/hosted-replica.js';
import { beginningAt } from '../replica/siblings.js';
import { encodeSplitEntry } from '../replica/split-order.js';
import { EndedChanges } from './ended-changes.js';
import { broughtTo, type GroupChange, namedNodes } from './group-change.js';
import {
  byMajority,
  type LeaderPicture,
  planChange,
  type Step,
  type Votes,
  votesAfter,
} from './plan-change.js';
import type { SplitPicture } from './plan-split.js';

export interface ChangingNode extends NodeView {
  readonly versions: PeerVersions;
  readonly roster: { tickets(group: GroupId): { readonly replica: TicketReplica } | undefined };
  /** What placement has ordered: a person's word goes before it. */
  readonly orders: { overrule(group: GroupId, person: GroupChange): void };
}

export interface ChangeProgress {
  readonly done: boolean;
  readonly doing: string;
  readonly now: Votes;
  readonly after: Votes;
}

/** Whose word it is: a person's goes before placement's. */
export type ChangeBy = 'person' | 'placement';

export interface Asking {
  /** Only says what it would do. */
  readonly dryRun: boolean;
  /** Default: a person's. */
  readonly by?: ChangeBy;
  /** The same each time somebody asks whether their change is done; absent or '': asks for the change each time. */
  readonly asker?: string;
}

interface Open {
  readonly by: ChangeBy;
  readonly change: GroupChange;
  readonly key: string;
  readonly sinceMs: number;
  /** Ids of those who wait for it. */
  readonly askers: Set<string>;
  doing: string;
  /** A split was proposed, and what became of it is not known yet. */
  ordered: boolean;
}

/** How long a transfer waits for placement to hear of the wish, lest the leader be given back. */
const WISH_MS = 2_000;
/** Nobody waits for a change for ever: its nodes may be lost for good. */
const GIVE_UP_MS = 30 * 60_000;
const OVERTAKEN = 'it was done, and somebody has asked for another change since';

export class GroupChanges {
  readonly #open = new Map<GroupId, Open>();
  /** How many voters a person left a group with: placement is to keep it so. */
  readonly #wanted = new Map<GroupId, number>();
  readonly #carriedOut: EndedChanges;

  constructor(private readonly node: ChangingNode) {
    this.#carriedOut = new EndedChanges(node.env.clock);
  }

  get size(): number {
    return this.#open.size;
  }

  /** Who should lead a group by an operator's word that placement may not know yet; 0: no wish. */
  wish(replica: HostedReplica): ReplicaId {
    const open = this.#open.get(replica.group);
    if (open?.change.kind !== 'transferLeader') return 0;
    const { node } = open.change;
    for (const member of replica.members.values())
      if (member.node === node && replica.meta.configuration.voters.includes(member.replica))
        return member.replica;
    return 0;
  }

  /** Where a group waits for a number of placement's for its child. */
  splitWish({ group, meta }: HostedReplica): Uint8Array | undefined {
    const change = this.#open.get(group)?.change;
    if (change?.kind !== 'splitGroup' || change.child !== 0) return undefined;
    const { range } = meta;
    return inRange(change.key, range.start, range.end) ? change.key : undefined;
  }

  /** Whether a split at `key` would be ordered without waiting for an upgrade or a migration. */
  canSplitAt(group: GroupId, key: Uint8Array): boolean {
    return !isPlainSpace(key) || (this.node.view.level >= LEVEL_OF.keyRanges && !this.#isMigrating(group));
  }

  #isMigrating(group: GroupId): boolean {
    return this.node.roster.tickets(group)?.replica.machine.canSplitKeys === false;
  }

  /** How many voters placement should want of a group by a person's word, until it does; 0: no wish. */
  wanted({ group }: HostedReplica, known: number): number {
    const wanted = this.#wanted.get(group) ?? 0;
    if (wanted !== 0 && wanted === known) this.#wanted.delete(group);
    return wanted;
  }

  #ended(replica: HostedReplica, { by, change, askers }: Open): void {
    this.#open.delete(replica.group);
    this.#carriedOut.note(replica.group, askers);
    const counted = change.kind === 'removeReplica' || (change.kind === 'addReplica' && !change.learner);
    if (by === 'person' && counted) this.#wanted.set(replica.group, replica.meta.configuration.voters.length);
  }

  /** Takes a change up, joins the same one under way, or says that it is done. The replica leads.
   *  @throws RailkvError why it is refused: nothing was changed */
  ask(
    replica: HostedReplica,
    asked: GroupChange,
    { dryRun, by = 'person', asker = '' }: Asking,
  ): ChangeProgress {
    const { group } = replica;
    const picture = this.#picture(replica, asked);
    const change = isPlacement(group) ? byMajority(picture, asked) : asked;
    if (change.kind === 'refused') throw new RailkvError(change.reason, change.message);
    const key = JSON.stringify(change);
    const step = planChange(picture, change);
    const { voters, ackQuorum } = picture.configuration;
    const now = { voters: voters.length, ackQuorum };
    if (!dryRun && step.kind !== 'done' && this.#carriedOut.has(group, asker))
      return { done: true, doing: OVERTAKEN, now, after: now };
    if (step.kind === 'refused') {
      if (this.#open.get(group)?.key === key) this.#open.delete(group);
      throw new RailkvError(step.reason, step.message);
    }
    if (by === 'person' && !dryRun) {
      this.node.orders.overrule(group, change);
      this.drop(group);
    }
    if (!dryRun) this.#giveWay(replica, key);
    const open = this.#open.get(group);
    const yields = open?.by === 'placement' && by === 'person';
    if (open !== undefined && !yields && open.key !== key && step.kind !== 'done')
      throw new RailkvError(
        'CHANGE_PENDING',
        `group ${group} is being changed already (${open.doing}): wait until that is done, then ask again`,
        { retryAfterMs: 1_000 },
      );
    const progress = {
      done: step.kind === 'done',
      doing: step.kind === 'done' ? '' : step.doing,
      now,
      after: votesAfter(picture, change),
    };
    if (dryRun) return progress;
    if (step.kind === 'done') {
      if (open?.key === key) this.#ended(replica, open);
      return progress;
    }
    if (open === undefined) {
      const sinceMs = this.node.env.clock.monotonicMs();
      const askers = new Set<string>();
      this.#open.set(group, { by, change, key, sinceMs, askers, doing: step.doing, ordered: false });
      this.node.env.log.info({ group, change }, 'change of a group begins');
    }
    if (asker !== '') this.#open.get(group)?.askers.add(asker);
    this.advance(group);
    return { ...progress, doing: this.#open.get(group)?.doing ?? progress.doing };
  }

  /** Begins nothing more of what placement wanted of the group; a joint configuration under way ends by itself. */
  drop(group: GroupId): void {
    if (this.#open.get(group)?.by === 'placement') this.#open.delete(group);
  }

  /** A change that waits for a copy on a node that does not respond, perhaps for good, stands in nobody's way: what it did
   *  so far is a copy that does not vote. Not while both configurations decide: that ends by itself. */
  #giveWay(replica: HostedReplica, key: string): void {
    const open = this.#open.get(replica.group);
    if (open === undefined || open.key === key) return;
    const node = open.change.kind === 'transferLeader' ? open.change.node : broughtTo(open.change);
    if (node === undefined || this.node.liveness.isHeard(node)) return;
    if (replica.meta.configuration.votersOutgoing.length > 0) return;
    this.#open.delete(replica.group);
    const { group } = replica;
    this.node.env.log.warn(
      { group, change: open.change, peer: node },
      'change of a group gives way: its node is away',
    );
  }

  /** About every tick. */
  tick(): void {
    for (const group of [...this.#open.keys()]) this.advance(group);
    for (const group of this.#wanted.keys())
      if (this.node.host.get(group)?.isLeader !== true) this.#wanted.delete(group); // another leader's group by now
  }

  advance(group: GroupId): void {
    const open = this.#open.get(group);
    if (open === undefined) return;
    const replica = this.node.host.get(group);
    const nowMs = this.node.env.clock.monotonicMs();
    if (replica === undefined || replica.closed || !replica.isLeader || nowMs - open.sinceMs > GIVE_UP_MS) {
      this.#open.delete(group); // who leads now is asked next
      return;
    }
    if (!replica.isCurrentLeader) return;
    const step = planChange(this.#picture(replica, open.change), open.change);
    if (step.kind === 'done' || step.kind === 'refused') {
      this.#open.delete(group);
      const { log } = this.node.env;
      if (step.kind === 'done') this.#ended(replica, open);
      if (step.kind === 'done') log.info({ group, change: open.change }, 'change of a group is done');
      else log.warn({ group, change: open.change, why: step.message }, 'change of a group ended');
      return;
    }
    if (step.doing !== open.doing) {
      this.node.env.log.info({ group, doing: step.doing }, 'change of a group');
      open.doing = step.doing;
    }
    this.#carryOut(replica, open, step, nowMs);
  }

  #carryOut(
    replica: HostedReplica,
    open: Open,
    step: Exclude<Step, { kind: 'done' | 'refused' }>,
    nowMs: number,
  ): void {
    switch (step.kind) {
      case 'wait':
        replica.stir(); // an awake leader sends what the others lack
        return;
      case 'transferLeader': {
        replica.stir();
        const told = this.node.view.group(replica.group)?.replicas[0]?.replica;
        const wished = open.change.kind === 'transferLeader' && told !== undefined && told !== step.to;
        if (wished && nowMs - open.sinceMs < WISH_MS) return;
        replica.transferLeader(step.to); // refused while another one is under way: asked again
        return;
      }
      case 'splitGroup':
        this.#orderSplit(replica, open, step);
        return;
      case 'propose': {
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

  /** One order at a time: the epoch it names lets only one take effect anyway. */
  #orderSplit(replica: HostedReplica, open: Open, step: Extract<Step, { kind: 'splitGroup' }>): void {
    const { env, liveness } = this.node;
    // The entry has a time, and everything after it would come too late.
    if (open.ordered || liveness.clockSuspect()) return;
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

  #splitPicture({ group, meta }: HostedReplica, key: Uint8Array): SplitPicture {
    const { view, versions, host } = this.node;
    const placed = view.group(group);
    const reserved = placed && reservedChild(placed, key);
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
      tooOld: isPlainSpace(key)
        ? versions.lacking(LEVEL_OF.keyRanges, view, 'a split of plain keys')
        : versions.lacking(LEVEL_OF.splits, view, 'a split'),
      migrating: isPlainSpace(key) && this.#isMigrating(group),
    };
  }

  #picture(replica: HostedReplica, change: GroupChange): LeaderPicture {
    const { group, meta, raft } = replica;
    const { view, liveness } = this.node;
    const progress = raft.progress.map(
      ({ id, match, state }) =>
        [id, { match, unapplied: replica.backlogs.get(id) ?? 0, ready: state === 'replicate' }] as const,
    );
    const nodes = new Set([...meta.members.map(({ node }) => node), ...namedNodes(change)]);
    const heard = new Set<string>();
    const damaged = new Set<string>();
    for (const node of nodes) {
      if (liveness.isHeard(node)) heard.add(node);
      if (heard.has(node) && !liveness.responds(node, group)) damaged.add(node);
    }
    return {
      group,
      leader: replica.id,
      configuration: meta.configuration,
      members: meta.members,
      lastIndex: raft.lastIndex,
      progress: new Map(progress),
      heard,
      damaged,
      unknown: new Set([...nodes].filter((node) => view.node(node) === undefined)),
      removed: new Set([...nodes].filter((node) => view.node(node)?.state === 'removed')),
      nextReplica: replicaId(meta.recoveryEpoch, meta.replicaCounter + 1),
      split: change.kind === 'splitGroup' ? this.#splitPicture(replica, change.key) : undefined,
    };
  }
}
