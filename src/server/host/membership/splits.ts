/**
 * Executes a split on each replica of the parent group, exactly at the log entry that orders it.
 *
 * The parent's applied state and the child's first rows are written in one durable batch. Then the child's log is created, and
 * only then does the child start. No existing row is moved. On the node that leads the parent, the child campaigns immediately,
 * so that its keys are unavailable only briefly.
 */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import type { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { GroupMeta } from '../../../store/state/group-meta.js';
import { StoreError } from '../../../store/store-error.js';
import type { TicketReplica } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { prepareSplit } from '../replica/split-order.js';
import type { Checkpoints } from '../state/checkpoints.js';

/** The child campaigns repeatedly at this interval, because the other nodes may not have applied the split yet. */
const CAMPAIGN_AGAIN_MS = 30;
const CAMPAIGNS_MAX = 40;
/** A split writes a checkpoint, so it is retried at this interval until the disk has space for one. */
const NO_SPACE_MS = 250;

export class Splits {
  /** The number of splits since the process started. */
  completed = 0;

  constructor(
    private readonly node: NodeView & { readonly disk: { readonly mayCompact: boolean } },
    private readonly store: NodeStore,
    private readonly checkpoints: Checkpoints,
    private readonly registry: {
      tickets(group: GroupId): { readonly replica: TicketReplica } | undefined;
      open(group: GroupId): HostedReplica;
    },
    /**
     * Proposes an entry that expires a group's overdue holds (temporary seat reservations), as soon as this node's clock agrees
     * with its peers.
     */
    private readonly deadlines: { order(group: GroupId): void },
    /** Reports the parent and the child to the placement driver. */
    private readonly reports: { changed(group: GroupId): void },
  ) {}

  ordered(replica: HostedReplica, order: pb.SplitOrder, applied: GroupMeta['applied']): void {
    const { env } = this.node;
    const parent = this.registry.tickets(replica.group)?.replica;
    if (parent !== replica || replica.closed) return; // the replica was closed meanwhile
    if (!this.node.disk.mayCompact || !this.checkpoints.fits(replica)) {
      env.clock.after(NO_SPACE_MS, () => this.ordered(replica, order, applied));
      return;
    }
    this.checkpoints
      .instead(replica, async () => {
        await this.#carryOut(parent, order, applied);
        return applied.index;
      })
      .catch((error: unknown) => {
        // A StoreError is raised before anything is written, so only this replica has to stop.
        if (error instanceof StoreError) replica.halt(`its rows cannot be split: ${describe(error)}`);
        else endProcess(env, `the split of group ${replica.group} failed`, error);
      });
  }

  async #carryOut(parent: TicketReplica, order: pb.SplitOrder, applied: GroupMeta['applied']): Promise<void> {
    const { env } = this.node;
    const release = await parent.buckets.hold();
    try {
      if (parent.closed) return; // nothing was written, so the entry is applied again after reopening
      const { meta, machine, state } = parent;
      const request = prepareSplit(meta, this.node.config.nodeId, machine, order, applied);
      const { group } = request.child;
      const childMeta = await this.store.splitGroup(state, request);
      this.completed += 1;
      const led = parent.isLeader;
      if (!parent.closed) parent.splitDone();
      env.log.info(
        { group: meta.group, child: group, index: applied.index, born: childMeta !== undefined, led },
        'group split',
      );
      if (childMeta !== undefined && !this.node.stopping) this.#startChild(parent, group, led);
    } finally {
      release();
    }
    this.reports.changed(parent.group);
  }

  #startChild(parent: TicketReplica, child: GroupId, led: boolean): void {
    const replica = this.registry.open(child);
    if (!led) return;
    this.#campaign(replica, CAMPAIGNS_MAX);
    if (parent.isLeader) this.deadlines.order(parent.group);
  }

  #campaign(replica: HostedReplica, left: number): void {
    if (this.node.stopping || replica.closed || replica.leader !== 0 || left === 0) return;
    // Do not restart a candidate's campaign, because that would discard the votes in flight. It has won its pre-vote, which shows
    // that the other nodes have created their replicas of the new group.
    if (replica.role !== 'candidate') replica.campaign();
    this.node.env.clock.after(CAMPAIGN_AGAIN_MS, () => this.#campaign(replica, left - 1));
  }
}
