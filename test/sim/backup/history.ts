/** The simulator's own record of when each entry was proposed and applied, and of its results. Restore points are checked against it. */

import type { Order } from '../../../src/client/index.js';
import { orderFrom } from '../../../src/client/tickets/ticket-results.js';
import { partitionPoint } from '../../../src/env/sorted.js';
import type { Positions } from '../../../src/ops/backup/log/log-tail.js';
import type { SavedGroup } from '../../../src/ops/backup/manifest.js';
import { pb } from '../../../src/proto/index.js';
import { linkTo } from '../../../src/railway/sales/booking/money.js';
import { isSecondarySoldSince, payerLink } from '../../../src/rules/orders/order-links.js';
import { formatOrderReference, parseOrderReference } from '../../../src/rules/orders/order-reference.js';
import { formatDigest } from '../../../src/store/state/digest.js';
import { decodeCommandEntry } from '../../../src/store/tickets/commands/command-entry.js';
import { getOrder } from '../../../src/store/tickets/reads/reads.js';
import { TicketMachine } from '../../../src/store/tickets/ticket-machine.js';
import type { Checker, SimEvent, Stepped, World } from '../world.js';

interface Place {
  readonly group: number;
  readonly index: number;
}

interface Applied extends Place {
  /** When the first replica applied the entry. No client can have learned of it earlier. */
  readonly atMs: number;
  /** Undefined for a split, whose rows change later. */
  readonly digest: string | undefined;
}

const contains = (positions: Positions, { group, index }: Place): boolean =>
  index <= (positions.get(group)?.index ?? 0);

const decoded = (order: pb.Order.$Properties): Order =>
  orderFrom(pb.Order.decode(pb.Order.encode(order).finish()));

export class LogHistory implements Checker {
  readonly name = 'CutIsConsistent';
  readonly #proposedMs = new Map<string, number>();
  readonly #applied = new Map<number, Applied[]>();
  readonly #splits: (Place & { readonly child: number })[] = [];
  readonly #linked: (Place & { readonly order: Order })[] = [];

  constructor(private readonly world: World) {}

  step(changed: readonly Stepped[]): void {
    for (const { replica } of changed) {
      const key = `${replica.group}/${replica.raft.term}/${replica.raft.lastIndex}`;
      if (replica.isLeader && !this.#proposedMs.has(key)) this.#proposedMs.set(key, this.world.wallMs);
    }
  }

  see(event: SimEvent): void {
    if (event.kind !== 'applied') return;
    const { group, index, split } = event;
    const applied = this.#applied.get(group) ?? [];
    const replica = this.world.node(event.node).replica(group);
    if (index <= (applied.at(-1)?.index ?? 0)) return;
    replica?.machine.flush();
    applied.push({
      group,
      index,
      atMs: this.world.wallMs,
      digest: split ? undefined : replica && formatDigest(replica.state.digest()),
    });
    this.#applied.set(group, applied);
    if (split) this.#splits.push({ group, index, child: split.child });
    const exchanged: Order[] = [];
    for (const [at, { order, repeated }] of (event.answers as pb.Answer.$Properties[]).entries()) {
      if (!order?.links?.length || repeated) continue;
      const answered = decoded(order);
      this.#linked.push({ group, index, order: answered });
      // A change within one run also ends the old order, which the result does not contain.
      const payer = payerLink(answered);
      if (
        payer?.kind !== 'change' ||
        answered.state !== 'sold' ||
        !(replica?.machine instanceof TicketMachine)
      )
        continue;
      const { orderId, ...run } = parseOrderReference(payer.reference)!;
      if (formatOrderReference({ ...answered.run, orderId }) !== payer.reference) continue;
      const caller = decodeCommandEntry(event.data)?.commands[at]?.caller ?? '';
      exchanged.push(decoded(getOrder(replica.machine, caller, { order: { run, orderId } }).order ?? {}));
    }
    for (const order of exchanged) this.#linked.push({ group, index, order });
  }

  /** The earliest applied entry that the positions lack. */
  firstMissing(positions: Positions): Applied | undefined {
    return [...this.#applied.values()]
      .flatMap((applied) => applied[partitionPoint(applied, (each) => contains(positions, each))] ?? [])
      .sort((a, b) => a.atMs - b.atMs || a.group - b.group)[0];
  }

  checkPoint(positions: Positions, { exact, beganMs }: { exact: boolean; beganMs: number }): void {
    for (const split of this.#splits)
      if (contains(positions, split) !== positions.has(split.child))
        this.world.fail(
          'PointCoversEveryKey',
          `a point has only one of group ${split.child} and the split of group ${split.group} that creates it`,
        );
    if (!exact) return;
    this.#checkCut(positions, beganMs);
    const orders = new Map(
      this.#linked.filter((each) => contains(positions, each)).map(({ order }) => [order.reference, order]),
    );
    for (const order of orders.values()) {
      const primary = orders.get(payerLink(order)?.reference ?? '');
      if (isSecondarySoldSince(order, 0) && !(primary && linkTo(primary, order)?.amount))
        this.world.fail(
          'PointHasNoOrphan',
          `at an exact point, ${order.reference} is sold, but no money was forwarded to it`,
        );
    }
  }

  #checkCut(positions: Positions, beganMs: number): void {
    const missing = this.firstMissing(positions);
    if (missing === undefined) return;
    const lacks = `an exact point lacks entry ${missing.index} of group ${missing.group}, which was applied before`;
    if (missing.atMs < beganMs) this.world.fail(this.name, `${lacks} its round began`);
    for (const [group, { term, index }] of positions)
      if (missing.atMs < (this.#proposedMs.get(`${group}/${term}/${index}`) ?? 0))
        this.world.fail(this.name, `${lacks} its entry ${index} of group ${group} was proposed`);
  }

  checkReplayed({ group, index, digest }: SavedGroup): void {
    const expected = this.#applied.get(group)?.findLast((each) => each.index <= index)?.digest;
    if (expected !== undefined && digest !== expected)
      this.world.fail(
        'ReplayIsIdentical',
        `the replay gives group ${group} the digest ${digest} at index ${index}, where it had ${expected}`,
      );
  }
}
