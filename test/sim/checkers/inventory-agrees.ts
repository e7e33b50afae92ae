/**
 * Checks D1Conservation on the product's own state. After each entry, the inventory and the order states (D5, D6) of the replica
 * that applied it first must match the books: free + held + sold = published on each segment, and the same seats left on a whole
 * journey.
 */

import { DiskError } from '../../../src/store/memory/faults.js';
import { StoreError } from '../../../src/store/store-error.js';
import { runBucket } from '../../../src/store/tickets/buckets.js';
import type { OrderRecord } from '../../../src/store/tickets/requests/request-record.js';
import type { Run } from '../../../src/store/tickets/runs/run.js';
import type { TicketMachine } from '../../../src/store/tickets/ticket-machine.js';
import type { World } from '../world.js';
import { type BookedRun, isUnsettled } from './booked-run.js';
import type { Books, Fail } from './books.js';
import type { CanonEntry, CanonListener } from './canon.js';
import { runNamed } from './scopes.js';

/** The names of the ticket states, indexed by their numbers. */
const WORDS = ['', 'held', 'sold', 'expired', 'cancelled', 'refunded'];

/** Returns the run's orders, or undefined if its order table is not open or a disk fault makes a row unreadable. */
export function ordersOf({ table }: Run): OrderRecord[] | undefined {
  try {
    return table?.rowsWith(() => true).flatMap((row) => table.ordersOf(row));
  } catch (error) {
    if (error instanceof StoreError || error instanceof DiskError) return undefined;
    throw error;
  }
}

export class InventoryAgrees implements CanonListener {
  constructor(
    private readonly books: Books,
    private readonly world: () => World | undefined,
    private readonly fail: Fail,
  ) {}

  entry(entry: CanonEntry): void {
    if (this.books.touched.size === 0) return;
    const machine = this.world()?.node(entry.node).replica(entry.group)?.machine;
    if (machine === undefined) return;
    for (const name of this.books.touched) {
      const run = this.books.runs.get(name);
      if (run !== undefined) this.#compare(machine as unknown as TicketMachine, name, run);
    }
  }

  #compare(machine: TicketMachine, name: string, booked: BookedRun): void {
    const { line, train, date } = runNamed(name);
    const run = machine.state.runs.peek(runBucket(line, train, date));
    const orders = run && ordersOf(run);
    if (run === undefined || orders === undefined) return;
    const found = new Set<string>();
    for (const record of orders) {
      const key = `${record.caller}/${record.requestId}`;
      found.add(key);
      const states = record.outcome.order.states.map((state) => WORDS[state]).join();
      const expected = booked.orders
        .get(key)
        ?.tickets.map(({ state }) => state)
        .join();
      if (expected === undefined || states === expected) continue;
      const expiry = states.includes('expired') || expected.includes('expired');
      this.fail(
        expiry ? 'D6ExpiresByEntryTime' : 'D5EndsOnce',
        `${name}, order ${key}: its tickets are ${states}; the books say ${expected}`,
      );
    }
    for (const [key, order] of booked.orders)
      if (isUnsettled(order) && !found.has(key))
        this.fail('PaidIsKept', `${name}, order ${key} is gone while its money is open or owed`);
    for (const [className, { published }] of booked.classes) {
      const inventory = run.classes.get(className);
      if (inventory === undefined) continue;
      for (let segment = 0; segment < booked.segments; segment += 1) {
        const held = booked.count(className, segment, 'held');
        const sold = booked.count(className, segment, 'sold');
        const free = booked.free(className, segment, segment + 1);
        const left = inventory.remaining(segment, segment + 1);
        if (
          inventory.held[segment] !== held ||
          inventory.sold[segment] !== sold ||
          left !== free ||
          free + held + sold !== published
        )
          this.fail(
            'D1Conservation',
            `${name} ${className}, segment ${segment}: ${left} free, ${inventory.held[segment]} held, ${inventory.sold[segment]} sold; the books say ${free}, ${held}, ${sold} of ${published}`,
          );
      }
      const left = inventory.remaining(0, booked.segments);
      if (left !== booked.free(className, 0, booked.segments))
        this.fail(
          'D1Conservation',
          `${name} ${className}: ${left} seats free on the whole journey, the books say ${booked.free(className, 0, booked.segments)}`,
        );
    }
  }
}
