/** Carries out the splits that logs order: at each replica of the parent, at that entry and no other. Everything applied so far
 *  and the child's first row become durable in one batch, then the child's log begins; only then does the child run here. No
 *  row moves. Where the parent is led, the child campaigns at once. */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import type { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import type { GroupMeta } from '../../../store/group-meta.js';
import type { NodeStore } from '../../../store/node-store.js';
import { StoreError } from '../../../store/store-error.js';
import { groupBucket } from '../../../store/tickets/buckets.js';
import type { TicketReplica } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { halvesOf } from '../replica/split-order.js';
import type { Checkpoints } from '../state/checkpoints.js';

export interface SplittingNode extends NodeView {
  readonly roster: {
    tickets(group: GroupId): { readonly replica: TicketReplica } | undefined;
    open(group: GroupId): HostedReplica;
  };
  /** Writes the entry that expires what is due, as soon as the clock is not in doubt. */
  readonly deadlines: { order(group: GroupId): void };
  /** Placement should hear of both halves. */
  readonly reports: { changed(group: GroupId): void };
}

/** The child's leader asks for votes again while the other replicas apply the split. */
const CAMPAIGN_AGAIN_MS = 30;
const CAMPAIGNS_MAX = 40;

export class Splits {
  /** Since the start. */
  made = 0;

  constructor(
    private readonly node: SplittingNode,
    private readonly store: NodeStore,
    private readonly checkpoints: Checkpoints,
  ) {}

  ordered(replica: HostedReplica, order: pb.SplitOrder.$Properties, applied: GroupMeta['applied']): void {
    const { env, roster } = this.node;
    const parent = roster.tickets(replica.group)?.replica;
    if (parent !== replica) return; // it was closed in this turn
    this.checkpoints
      .instead(replica, async () => {
        await this.#carryOut(parent, order, applied);
        return applied.index;
      })
      .catch((error: unknown) => {
        // Found before anything was written.
        if (error instanceof StoreError) replica.halt(`its rows cannot be split: ${describe(error)}`);
        else endProcess(env, `the split of group ${replica.group} failed`, error);
      });
  }

  async #carryOut(
    parent: TicketReplica,
    order: pb.SplitOrder.$Properties,
    applied: GroupMeta['applied'],
  ): Promise<void> {
    const { env, reports } = this.node;
    const letGo = await parent.buckets.hold();
    try {
      if (parent.closed) return; // nothing is written: the entry is applied again when it is opened
      const { meta, machine, state } = parent;
      const halves = halvesOf(meta, order, applied);
      const { group, range } = halves.child;
      const { rows, keys } = machine.split(
        { ...halves.parent.range, ...halves.parent.epoch },
        { ...range, ...halves.child.epoch },
      );
      const first = [...rows].map(([row, value]) => ({ bucket: groupBucket(group), row, value }));
      const born = await this.store.splitGroup(state, { applied, ...halves, rows: first, keys });
      this.made += 1;
      const led = parent.isLeader;
      if (!parent.closed) parent.splitDone();
      env.log.info(
        { group: meta.group, child: group, index: applied.index, born: born !== undefined, led },
        'group split',
      );
      if (born !== undefined && !this.node.stopping) this.#begin(parent, group, led);
    } finally {
      letGo();
    }
    reports.changed(parent.group);
  }

  #begin(parent: TicketReplica, child: GroupId, led: boolean): void {
    const replica = this.node.roster.open(child);
    if (!led) return;
    this.#campaign(replica, CAMPAIGNS_MAX);
    if (parent.isLeader) this.node.deadlines.order(parent.group);
  }

  #campaign(replica: HostedReplica, left: number): void {
    if (this.node.stopping || replica.closed || replica.leader !== 0 || left === 0) return;
    // Once it asks for votes the others have the child: asking anew would give up the votes that are on their way.
    if (replica.role !== 'candidate') replica.campaign();
    this.node.env.clock.after(CAMPAIGN_AGAIN_MS, () => this.#campaign(replica, left - 1));
  }
}
