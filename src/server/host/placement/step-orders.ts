/**
 * Executes the steps that the placement driver orders for the groups that this node leads, such as adding a learner. In this
 * file, an "order" is the driver's request for one step, not a ticket order. `GroupChanges` performs each step,
 * and the progress is reported back with the group's statistics.
 *
 * Orders are kept only in memory. The driver repeats an order until it sees the result, and each step is planned from the group's
 * own state, so a new leader continues where the last one stopped.
 */
import { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import { changeOrdered, type GroupChange } from '../membership/group-change.js';
import type { ChangeProgress, GroupChanges } from '../membership/group-changes.js';
import type { NodeView } from '../node-view.js';
import { type HostedReplica, hasMemberOn } from '../replica/hosted-replica.js';

export interface OrderedNode extends Pick<NodeView, 'host'> {
  readonly changes: GroupChanges;
  /** Reports the progress of an order to the placement driver. */
  readonly reports: { changed(group: GroupId): void };
}

export interface StepAnswer {
  readonly operatorId: number;
  readonly step: number;
  readonly done: boolean;
  readonly doing: string;
  readonly refused: string;
  readonly refusedReason: string;
}

interface Taken {
  readonly operatorId: number;
  readonly step: number;
  readonly what: pb.OperatorStep;
  /** Undefined if this node cannot run the step. */
  readonly change: GroupChange | undefined;
  /** The configuration version that the driver knew when it last sent the order. */
  expectedConfVersion: number;
  answer: StepAnswer;
}

export class StepOrders {
  readonly #taken = new Map<GroupId, Taken>();
  /** The id of each group's newest cancelled operator. It is kept while this node leads, because its orders may still be in flight. */
  readonly #cancelled = new Map<GroupId, number>();

  constructor(private readonly node: OrderedNode) {}

  /**
   * Accepts orders from the leader of group 0. A deposed leader may still send some, so an order is ignored if it is older than
   * the current one or than a cancellation.
   */
  take(orders: readonly pb.StepOrder[]): void {
    for (const order of orders) {
      const group = order.group;
      const replica = this.node.host.get(group);
      if (replica === undefined || !replica.isCurrentLeader) continue;
      const { operatorId, step } = order;
      const held = this.#taken.get(group);
      if (operatorId <= (this.#cancelled.get(group) ?? -1) || operatorId < (held?.operatorId ?? 0)) continue;
      // A cancellation names the step that group 0 has recorded, which may be below the step that was ordered.
      if (order.cancelled === true) {
        this.#cancelled.set(group, operatorId);
        this.#taken.delete(group);
        this.node.changes.drop(group);
        this.node.reports.changed(group);
        continue;
      }
      if (held?.operatorId === operatorId && held.step > step) continue;
      const expectedConfVersion = order.expectedConfVersion;
      if (held?.operatorId === operatorId && held.step === step) {
        held.expectedConfVersion = Math.max(held.expectedConfVersion, expectedConfVersion);
        // The driver has repeated a step that is already complete. Either it has not seen the result yet, or the step has been
        // undone since, so check the step again.
        if (held.answer.done) {
          held.answer = { ...held.answer, done: false };
          this.#advance(group);
        }
        continue;
      }
      this.node.changes.drop(group); // cancel the change of an earlier order
      const answer = { operatorId, step, done: false, doing: '', refused: '', refusedReason: '' };
      const what = order.what ?? new pb.OperatorStep();
      const change = changeOrdered(what, order);
      this.#taken.set(group, { operatorId, step, what, change, expectedConfVersion, answer });
      this.#advance(group);
    }
  }

  answer(group: GroupId): StepAnswer | undefined {
    return this.#taken.get(group)?.answer;
  }

  tick(): void {
    for (const group of [...this.#taken.keys()]) this.#advance(group);
    for (const group of this.#cancelled.keys())
      if (this.node.host.get(group)?.isLeader !== true) this.#cancelled.delete(group);
  }

  #advance(group: GroupId): void {
    const taken = this.#taken.get(group);
    if (taken === undefined) return;
    const replica = this.node.host.get(group);
    if (replica === undefined || !replica.isLeader) {
      this.#taken.delete(group); // the driver sends the order to the new leader
      return;
    }
    if (!replica.isCurrentLeader || taken.answer.done || taken.answer.refused !== '') return;
    const { operatorId, step } = taken;
    const { done, doing, refused, refusedReason } = this.#carryOut(replica, taken);
    const before = taken.answer;
    taken.answer = { operatorId, step, done, doing, refused, refusedReason };
    if (done !== before.done || doing !== before.doing || refused !== before.refused)
      this.node.reports.changed(group);
  }

  #carryOut(
    replica: HostedReplica,
    taken: Taken,
  ): Pick<StepAnswer, 'done' | 'doing' | 'refused' | 'refusedReason'> {
    try {
      const { done, doing } = this.#ask(replica, taken);
      return { done, doing, refused: '', refusedReason: '' };
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (isTransient(error, taken.what))
        return { done: false, doing: error.message, refused: '', refusedReason: '' };
      return { done: false, doing: '', refused: error.message, refusedReason: error.reason };
    }
  }

  #ask(
    replica: HostedReplica,
    { what, change, expectedConfVersion }: Taken,
  ): Pick<ChangeProgress, 'done' | 'doing'> {
    const { changes } = this.node;
    const node = what.addLearner?.nodeId ?? '';
    if (what.addLearner && hasMemberOn(replica, node)) return { done: true, doing: '' }; // it may be a voter by now
    if (change !== undefined) return changes.ask(replica, change, { by: 'placement', expectedConfVersion });
    throw new RailkvError(
      'INVALID_REQUEST',
      'the placement driver sent a step that this node cannot run: its type is unknown, or it is a membership change without any replica to add or remove',
    );
  }
}

/**
 * True for errors after which the step is retried, until the placement driver's deadline for the whole operation. An unresponsive
 * node is such an error, because a short outage should not leave a change half done. The exception is the step that adds a
 * learner.
 */
function isTransient({ reason }: RailkvError, what: pb.OperatorStep): boolean {
  return reason === 'CHANGE_PENDING' || (reason === 'NODE_AWAY' && !what.addLearner);
}
