/**
 * The orders of a run that wait for seats, in order of arrival. One row stores the seats that each of them wants, so finding the
 * waiters that fit reads no order. Paid waiters are served before unpaid ones.
 */
import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import { fromLatin1, toLatin1 } from '../../latin1.js';
import type { RowKey } from '../../state/bucket.js';

/** The seats that a waiter wants. */
export interface Demand {
  readonly className: string;
  readonly fromStop: number;
  readonly toStop: number;
  /** The seat preference of each passenger. */
  readonly preferences: string[];
}

export interface Waiter extends Demand {
  /** The key of the order's request record. */
  readonly key: RowKey;
  unpaid: boolean;
}

/** The estimated memory use of a waiter. */
const WAITER_BYTES = 300;

const demandKey = ({ className, fromStop, toStop, preferences }: Demand): string =>
  `${fromStop} ${toStop} ${preferences.length} ${className}`;

export class Waitlist {
  /** Whether the row has to be written. */
  isDirty = false;
  readonly #waiters: Waiter[] = [];
  /** Counts the waiters by class, stops and party size. A long waitlist has only a few distinct demands. */
  readonly #demands = new Map<string, { readonly demand: Demand; count: number }>();

  get all(): readonly Waiter[] {
    return this.#waiters;
  }

  get size(): number {
    return this.#waiters.length;
  }

  get bytes(): number {
    return WAITER_BYTES * this.size;
  }

  add(waiter: Waiter): void {
    this.#waiters.push(waiter);
    this.#count(waiter, 1);
  }

  remove(key: RowKey): void {
    this.#count(this.#waiters.splice(this.#indexOf(key), 1)[0]!, -1);
  }

  /** Gives the stops of all waiters their indexes in an amended plan. */
  renumber(indexOf: (stop: number) => number): void {
    this.#demands.clear();
    for (const waiter of this.#waiters.splice(0))
      this.add({ ...waiter, fromStop: indexOf(waiter.fromStop), toStop: indexOf(waiter.toStop) });
  }

  #count(demand: Demand, by: number): void {
    const name = demandKey(demand);
    const counted = this.#demands.get(name) ?? { demand, count: 0 };
    counted.count += by;
    if (counted.count > 0) this.#demands.set(name, counted);
    else this.#demands.delete(name);
    this.isDirty = true;
  }

  #indexOf(key: RowKey): number {
    const at = this.#waiters.findIndex((waiter) => waiter.key === key);
    return at >= 0 ? at : fail('a waiting order is not on the waitlist');
  }

  markPaid(key: RowKey): void {
    this.#waiters[this.#indexOf(key)]!.unpaid = false;
    this.isDirty = true;
  }

  /** The waiter to serve next among those that fit. */
  first(fits: (demand: Demand) => boolean): Waiter | undefined {
    return this.#waiters.find((waiter) => !waiter.unpaid && fits(waiter)) ?? this.#waiters.find(fits);
  }

  /** @param fits must ignore the preferences, except for their number */
  hasAny(fits: (demand: Demand) => boolean): boolean {
    for (const { demand } of this.#demands.values()) if (fits(demand)) return true;
    return false;
  }

  /** 1 plus the number of waiters ahead who compete for the same seats. */
  placeOf(key: RowKey): number {
    const at = this.#indexOf(key);
    const { className, fromStop, toStop, unpaid } = this.#waiters[at]!;
    const competes = (other: Waiter): boolean =>
      other.className === className && other.fromStop < toStop && fromStop < other.toStop;
    const ahead = this.#waiters.filter((other, index) => (other.unpaid === unpaid ? index < at : unpaid));
    return 1 + ahead.filter(competes).length;
  }

  adopt(row: Uint8Array | undefined): void {
    if (row === undefined) return;
    for (const { key, className, fromStop, toStop, preferences, unpaid } of pb.WaitlistRow.decode(row)
      .waiters)
      this.add({ key: toLatin1(key), className, fromStop, toStop, preferences, unpaid });
    this.isDirty = false;
  }

  encode(): Uint8Array {
    const waiters = this.#waiters.map((waiter) => ({ ...waiter, key: fromLatin1(waiter.key) }));
    return pb.WaitlistRow.encode({ waiters }).finish();
  }
}
