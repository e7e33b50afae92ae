/**
 * The blocks of one run: seats that the railway keeps off general sale between two stops. The inventory counts them as blocked.
 *
 * A quota is a block whose seats are sold only to passengers who board at its first stop. A seat leaves the quota when it is
 * sold, and returns when its ticket ends. If it did not return, a buyer could move every seat of a quota to general sale by
 * holding and cancelling it.
 */

import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import type { RunPlan, Stretch } from '../run-plan.js';
import type { Inventory } from './inventory.js';

export interface Block extends Stretch {
  readonly name: string;
  readonly quota: boolean;
  /** When the block ends by itself, or 0 for never. */
  readonly untilMs: number;
  /** The positions of the seats that are blocked now, in ascending order. */
  seats: number[];
  /** The positions of the seats that were sold from this quota and whose tickets are still held or sold. */
  sold: number[];
}

const BLOCK_BYTES = 400;
const SEAT_BYTES = 8;
const NO_SEATS: readonly number[] = [];

const without = (seats: readonly number[], seat: number): number[] => seats.filter((each) => each !== seat);
const ascending = (seats: readonly number[]): number[] => seats.toSorted((a, b) => a - b);

export class Blocks {
  /** Oldest first. */
  #all: Block[] = [];

  /** @param changed is called after the blocks and the inventory of a class have changed */
  constructor(
    private readonly classes: ReadonlyMap<string, Inventory>,
    private readonly changed: (className: string) => void,
  ) {}

  get all(): readonly Block[] {
    return this.#all;
  }

  /** The approximate size in memory. */
  get bytes(): number {
    return this.#all.reduce(
      (sum, { seats, sold }) => sum + BLOCK_BYTES + SEAT_BYTES * (seats.length + sold.length),
      0,
    );
  }

  /** The block that is the next to end by itself. */
  get nextToEnd(): Block | undefined {
    let next: Block | undefined;
    for (const block of this.#all)
      if (block.untilMs > 0 && block.untilMs < (next?.untilMs ?? Infinity)) next = block;
    return next;
  }

  /** Takes the blocks from the run's stored row, and leaves the inventories alone. */
  adopt(rows: readonly pb.BlockRow[]): void {
    this.#all = rows.map((row) => ({
      name: row.name,
      className: row.className,
      fromStop: row.fromStop,
      toStop: row.toStop,
      quota: row.quota,
      untilMs: row.untilMs,
      seats: row.seats,
      sold: row.sold,
    }));
  }

  /** The number of blocked seats on each segment of a class. */
  countsOf(className: string, segments: number): number[] {
    const counts = new Array<number>(segments).fill(0);
    for (const block of this.#all)
      if (block.className === className)
        for (let segment = block.fromStop; segment < block.toStop; segment += 1)
          counts[segment]! += block.seats.length;
    return counts;
  }

  /** Marks the blocked seats in inventories that are being rebuilt. */
  takeSeats(): void {
    for (const block of this.#all) this.#take(block, block.seats);
  }

  /** @param block its seats must be free */
  add(block: Block): void {
    this.#take(block, block.seats);
    this.#all.push({ ...block, seats: ascending(block.seats) });
    this.changed(block.className);
  }

  /** Puts the seats of a block on general sale. Tickets that were sold from a quota stay valid. */
  end(block: Block): void {
    release(this.#inventoryOf(block), block, block.seats);
    this.#all = this.#all.filter((each) => each !== block);
    this.changed(block.className);
  }

  /**
   * The quota seats that a journey may use, in addition to the free seats. A journey may continue past the quota's last stop if the seat
   * is free from there on.
   */
  quotaSeats(className: string, from: number, to: number): readonly number[] {
    let seats = NO_SEATS;
    for (const block of this.#all) {
      if (!isQuotaAt(block, className, from)) continue;
      const inventory = this.#inventoryOf(block);
      seats = seats.concat(
        block.seats.filter((seat) => to <= block.toStop || inventory.isFree(seat, block.toStop, to)),
      );
    }
    return seats;
  }

  /** Moves the seats of a new order out of their quotas and frees them in the inventory, so that the order can take them. */
  sell({ className, fromStop }: Stretch, seats: readonly number[]): void {
    for (const block of this.#all) {
      if (!isQuotaAt(block, className, fromStop)) continue;
      const sold = seats.filter((seat) => block.seats.includes(seat));
      if (sold.length === 0) continue;
      release(this.#inventoryOf(block), block, sold);
      block.seats = sold.reduce(without, block.seats);
      block.sold = [...block.sold, ...sold];
      this.changed(className);
    }
  }

  /**
   * Called when a ticket has ended. If its seat came from a quota, the seat returns to that quota, unless another ticket uses it between
   * the quota's stops.
   * @param mayReturn false leaves the seat on general sale
   */
  ticketEnded({ className, fromStop }: Stretch, seat: number, mayReturn: boolean): void {
    for (const block of this.#all) {
      if (!isQuotaAt(block, className, fromStop) || !block.sold.includes(seat)) continue;
      block.sold = without(block.sold, seat);
      if (mayReturn && this.#inventoryOf(block).isFree(seat, block.fromStop, block.toStop)) {
        this.#take(block, [seat]);
        block.seats = ascending([...block.seats, seat]);
      }
      this.changed(className);
    }
  }

  /** Frees the blocked seats that do not survive an amendment (see `keptBy`). It changes only `copy`, a copy of the class's inventory. */
  releaseLost(
    copy: Inventory,
    className: string,
    before: RunPlan,
    next: RunPlan,
    released: readonly string[],
  ): void {
    for (const block of this.#all) {
      if (block.className !== className) continue;
      const isKept = keptBy(block, before, next);
      release(
        copy,
        block,
        block.seats.filter((seat) => released.includes(block.name) || !isKept(seat)),
      );
    }
  }

  /** Forgets the seats that `releaseLost` frees, and the blocks that have none left. The others stay between their stations. */
  amend(before: RunPlan, next: RunPlan): void {
    for (const block of this.#all) {
      const isKept = keptBy(block, before, next);
      block.seats = block.seats.filter(isKept);
      block.sold = block.sold.filter(isKept);
    }
    const indexOf = (stop: number): number => next.indexOf(stop, before.version);
    this.#all = this.#all
      .filter(({ seats, sold }) => seats.length + sold.length > 0)
      .map((block) => ({ ...block, fromStop: indexOf(block.fromStop), toStop: indexOf(block.toStop) }));
  }

  describe(): pb.Block[] {
    return this.#all.map((block) => {
      const { name, className, fromStop, toStop, quota, untilMs, seats, sold } = block;
      const { layout } = this.#inventoryOf(block);
      const names = seats.map((seat) => layout.name(seat));
      return { name, class: className, fromStop, toStop, quota, untilMs, seats: names, sold: sold.length };
    });
  }

  #take(block: Block, seats: readonly number[]): void {
    for (const seat of seats) this.#inventoryOf(block).take(seat, block.fromStop, block.toStop, 'blocked');
  }

  #inventoryOf({ className }: Stretch): Inventory {
    return this.classes.get(className) ?? fail('a block of a class that the run does not have');
  }
}

const isQuotaAt = (block: Block, className: string, from: number): boolean =>
  block.quota && block.fromStop === from && block.className === className;

function release(inventory: Inventory, { fromStop, toStop }: Block, seats: readonly number[]): void {
  for (const seat of seats) inventory.release(seat, fromStop, toStop, 'blocked');
}

/**
 * Returns a predicate for the seats that stay in a block after an amendment. No seat stays in any of these cases:
 * - The run is cancelled.
 * - The amendment replaces the stations, so that the block's stop indexes would mean other stations.
 * - The block is a quota, and boarding is forbidden at its first stop.
 */
function keptBy(
  { className, quota, fromStop }: Block,
  before: RunPlan,
  next: RunPlan,
): (seat: number) => boolean {
  const layout = next.layouts.get(className) ?? fail('an amendment dropped the layout of a class');
  const isSameRoute = next.continues(before);
  const isUnsellable =
    quota && next.stops[next.indexOf(fromStop, before.version)]?.boarding === pb.StopUse.STOP_USE_NONE;
  return (seat) => isSameRoute && !isUnsellable && !next.cancelled && !layout.isRemoved(seat);
}
