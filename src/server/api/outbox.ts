/**
 * The outbox service (`Owed` in gRPC) for the groups that this node leads. It streams pending tasks to the payment and
 * notification services, and lists those tasks for administrators.
 */

import type { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import type { BucketId } from '../../store/state/bucket.js';
import { countOf, type OwedKind, sinceMsOf, sumOf, type Tally } from '../../store/tickets/orders/outbox.js';
import { type OwedTask, owedOfRun, runsWithTasks } from '../../store/tickets/reads/outbox-reads.js';
import { limitOf } from '../../store/tickets/reads/reads.js';
import type { TicketReplica } from '../host/commands/proposals.js';
import type { NodeRef } from '../host/node/node-core.js';
import { haltIfUnreadable } from '../host/replica/unreadable.js';
import type { OutboxService, OutboxStream } from '../node-api.js';

/**
 * Maps each task kind of the API (`wire`) to two stored kinds: pending tasks (`waits`), and dead letters that are not retried
 * (`givenUp`).
 */
const KINDS: readonly { readonly wire: number; readonly waits: OwedKind; readonly givenUp: OwedKind }[] = [
  { wire: 1, waits: 'money', givenUp: 'failedMoney' },
  { wire: 2, waits: 'messages', givenUp: 'untold' },
];
const LISTED = 100;
/** The search stops this long before the deadline, so that the orders found so far still reach the caller. */
const MARGIN_MS = 500;

/** The orders of one train run that have tasks of one kind. */
interface Part {
  readonly replica: TicketReplica;
  readonly run: BucketId;
  readonly kind: OwedKind;
  readonly wire: number;
  readonly sinceMs: number;
}

export class NodeOutboxService implements OutboxService {
  constructor(private readonly node: NodeRef<'env' | 'registry' | 'outbox'>) {}

  follow(send: (batch: pb.OwedBatch.$Properties) => void): OutboxStream {
    return this.node.core.outbox.follow(send);
  }

  async listOwed(
    _: Caller,
    request: pb.ListOwedRequest,
    deadlineMs: number,
  ): Promise<pb.ListOwedResponse.$Properties> {
    const max = limitOf(request.limit, LISTED);
    const asked = KINDS.filter(({ wire }) => !request.kind || wire === request.kind);
    const tallies: Tally[] = [];
    const parts: Part[] = [];
    for (const replica of this.node.core.registry.led())
      for (const [run, tally] of runsWithTasks(replica.machine)) {
        tallies.push(tally);
        for (const { wire, waits, givenUp } of asked) {
          const kind = request.givenUp ? givenUp : waits;
          if (countOf(tally, kind) > 0)
            parts.push({ replica, run, kind, wire, sinceMs: sinceMsOf(tally, kind) });
        }
      }
    const total = sumOf(tallies);
    const count = (which: 'waits' | 'givenUp'): number =>
      asked.reduce((sum, kinds) => sum + countOf(total, kinds[which]), 0);
    const oldest = asked.map(({ waits }) => sinceMsOf(total, waits)).filter((each) => each > 0);
    return {
      orders: await this.#oldest(parts, max, request.fromMs, deadlineMs - MARGIN_MS),
      waiting: count('waits'),
      givenUp: count('givenUp'),
      oldestMs: oldest.length === 0 ? 0 : Math.min(...oldest),
    };
  }

  /**
   * Returns the `max` oldest tasks. Train runs that are not cached are read from disk one at a time, so that other reads are not
   * delayed.
   */
  async #oldest(
    parts: Part[],
    max: number,
    fromMs: number,
    untilMs: number,
  ): Promise<pb.OwedOrder.$Properties[]> {
    let found: (pb.OwedOrder.$Properties & OwedTask)[] = [];
    parts.sort((a, b) => a.sinceMs - b.sinceMs);
    for (const { replica, run, kind, wire, sinceMs } of parts) {
      if (found.length >= max && sinceMs >= (found.at(-1)?.sinceMs ?? 0)) break;
      if (this.node.core.env.clock.wallMs() > untilMs) break;
      const orders = (await tasksOf(replica, run, kind, max, fromMs)).map((task) => ({
        ...task,
        kind: wire,
      }));
      found = [...found, ...orders].sort((a, b) => a.sinceMs - b.sinceMs).slice(0, max);
    }
    return found.map(({ kind, buyer, order, sinceMs }) => ({ kind: kind ?? 0, buyer, order, sinceMs }));
  }
}

/**
 * Returns the outbox tasks of one train run. The result is empty if the replica has halted or lost the leadership, or if a split
 * has moved the run to another group.
 */
async function tasksOf(
  replica: TicketReplica,
  bucket: BucketId,
  kind: OwedKind,
  max: number,
  fromMs: number,
): Promise<readonly OwedTask[]> {
  const { state } = replica.machine;
  try {
    if (!replica.isCurrentLeader) return [];
    await replica.load(state.missingRuns([bucket], 'orders'));
    const isSplit = state !== replica.machine.state || replica.machine.splitOrdered !== undefined;
    const run = replica.isCurrentLeader && !isSplit && state.runs.open(bucket, 'orders');
    return run ? owedOfRun(run, kind, max, fromMs) : [];
  } catch (error) {
    haltIfUnreadable(replica, error);
    return [];
  }
}
