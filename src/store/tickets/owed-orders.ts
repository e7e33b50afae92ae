/** Which orders of a group owe something: money that a service has to look after, messages that one has to send. An order's row says
 *  so itself; this is how the leader finds them without looking through all. In memory only, but for a few numbers a run (`Tally`).
 *
 *  Whoever hands them out (`owed-reads.ts`) asks for those behind the last number that it saw. An order gets a new number with each
 *  change while it owes something, so it comes again then. */
import { partitionPoint } from '../../env/sorted.js';
import type { LogIndex } from '../../raft/ids.js';
import type { BucketId, RowKey } from '../bucket.js';
import { FAILED, OWED } from './money.js';
import type { Order } from './order.js';
import { isGivenUp } from './order-news.js';

/** A bit each; their order is part of the row format. */
export const OWES = {
  /** A payment that is open past its time, or money that has to go back. */
  money: 1,
  /** Its buyer is to be told of something. */
  messages: 2,
  /** Money that could not be given back: waits for a person. */
  failedMoney: 4,
  /** What nobody tries to tell any more: waits for a person. */
  untold: 8,
} as const;
export type OwedKind = keyof typeof OWES;
const BITS = Object.values(OWES);
/** Of one order, one run, or many: by kind, in the order of `OWES`. */
export interface Tally {
  /** How many orders owe it. */
  readonly counts: readonly number[];
  /** Since when the oldest does, by the group's time; 0: there is none. */
  readonly sinceMs: readonly number[];
}

export const NOTHING_OWED: Tally = { counts: [], sinceMs: [] };

const at = (numbers: readonly number[], kind: OwedKind): number => numbers[BITS.indexOf(OWES[kind])] ?? 0;
export const countOf = ({ counts }: Tally, kind: OwedKind): number => at(counts, kind);
export const sinceMsOf = ({ sinceMs }: Pick<Tally, 'sinceMs'>, kind: OwedKind): number => at(sinceMs, kind);
export const owesAny = ({ counts }: Tally): boolean => counts.some((count) => count > 0);

const isSame = (a: Tally, b: Tally): boolean =>
  BITS.every(
    (_, kind) =>
      (a.counts[kind] ?? 0) === (b.counts[kind] ?? 0) && (a.sinceMs[kind] ?? 0) === (b.sinceMs[kind] ?? 0),
  );

/** @param oldest is lowered where `others` are older */
function keepOldest(oldest: number[], others: readonly number[]): void {
  for (const [kind, sinceMs] of others.entries())
    if (sinceMs !== 0 && (oldest[kind] === 0 || sinceMs < (oldest[kind] ?? 0))) oldest[kind] = sinceMs;
}

export function sumOf(tallies: Iterable<Tally>): Tally {
  const counts = BITS.map(() => 0);
  const sinceMs = BITS.map(() => 0);
  for (const tally of tallies) {
    for (const [kind, count] of tally.counts.entries()) counts[kind] = (counts[kind] ?? 0) + count;
    keepOldest(sinceMs, tally.sinceMs);
  }
  return { counts, sinceMs };
}

export function owesOf({ money, news }: Order): number {
  let owes = 0;
  if (money !== undefined) {
    if (money.lateMs > 0) owes |= OWES.money;
    for (const { state } of money.debts) {
      if (state === OWED) owes |= OWES.money;
      if (state === FAILED) owes |= OWES.failedMoney;
    }
  }
  if (news !== undefined) {
    if (news.told < news.changes.length) owes |= OWES.messages;
    if (news.untold.some(isGivenUp)) owes |= OWES.untold;
  }
  return owes;
}

/** Since when the oldest of a kind that the order owes is owed. */
function since({ money, news }: Order, kind: OwedKind): number {
  const changeMs = (revision: number | undefined): number => news?.changes[(revision ?? 0) - 1]?.atMs ?? 0;
  const debtMs = (state: number): number[] =>
    (money?.debts ?? []).filter((debt) => debt.state === state).map(({ atMs }) => atMs);
  switch (kind) {
    case 'money':
      return Math.min(...(money?.lateMs ? [money.lateMs] : []), ...debtMs(OWED));
    case 'messages':
      return changeMs((news?.told ?? 0) + 1);
    case 'failedMoney':
      return Math.min(...debtMs(FAILED));
    case 'untold':
      return changeMs(news?.untold[0]?.revision);
  }
}

const KINDS = Object.keys(OWES) as readonly OwedKind[];
const sinceOf = (order: Order, owes: number): number[] =>
  KINDS.map((kind) => (owes & OWES[kind] ? since(order, kind) : 0));

/** An order that owes something, as of its last change. */
export interface Owing {
  readonly run: BucketId;
  readonly key: RowKey;
  readonly owes: number;
  /** By kind, as in a `Tally`. */
  readonly sinceMs: readonly number[];
  /** Rises over the group. */
  number: number;
  /** Position of its last change; 0: before this machine was made. */
  index: LogIndex;
  /** It owes nothing any more, or another entry tells of it. */
  isOver: boolean;
}

/** Those of one run. */
export class RunOwes {
  readonly orders = new Map<RowKey, Owing>();
  readonly #counts = BITS.map(() => 0);
  #group: GroupOwes | undefined;

  constructor(private readonly run: BucketId) {}

  /** An order has changed. */
  changed(key: RowKey, order: Order): void {
    const owes = owesOf(order);
    this.#set(key, owes, owes === 0 ? [] : sinceOf(order, owes));
  }

  /** An order is swept. */
  forget(key: RowKey): void {
    this.#set(key, 0, []);
  }

  #set(key: RowKey, owes: number, sinceMs: readonly number[]): void {
    const known = this.orders.get(key);
    if (known !== undefined) {
      this.#count(known.owes, -1);
      this.orders.delete(key);
      known.isOver = true;
      this.#group?.ended();
    }
    if (owes === 0) return;
    const owing: Owing = { run: this.run, key, owes, sinceMs, number: 0, index: 0, isOver: false };
    this.orders.set(key, owing);
    this.#count(owes, 1);
    this.#group?.add(owing);
  }

  #count(owes: number, by: number): void {
    for (const [at, bit] of BITS.entries()) {
      if (owes & bit) this.#counts[at] = (this.#counts[at] ?? 0) + by;
    }
  }

  get tally(): Tally {
    if (this.orders.size === 0) return NOTHING_OWED;
    const sinceMs = BITS.map(() => 0);
    for (const owing of this.orders.values()) keepOldest(sinceMs, owing.sinceMs);
    return { counts: [...this.#counts], sinceMs };
  }

  /** The run is loaded whole. */
  join(group: GroupOwes): void {
    this.#group = group;
    group.loaded.set(this.run, this);
    for (const owing of this.orders.values()) group.add(owing);
  }

  /** The run is forgotten, and will be made anew from its rows. */
  leave(): void {
    for (const owing of this.orders.values()) {
      owing.isOver = true;
      this.#group?.ended();
    }
    this.#group?.loaded.delete(this.run);
    this.#group = undefined;
  }
}

/** Those of the loaded runs of a group, by number; and which runs owe what, loaded or not. */
export class GroupOwes {
  /** Of the entry that is applied, or was last. */
  index: LogIndex = 0;
  /** As their lines' indexes have it, loaded or not. */
  readonly runs = new Map<BucketId, Tally>();
  readonly loaded = new Map<BucketId, RunOwes>();
  #orders: Owing[] = [];
  #over = 0;
  #last = 0;

  /** @returns whether that is another than it was */
  setRun(run: BucketId, tally: Tally): boolean {
    if (isSame(tally, this.runs.get(run) ?? NOTHING_OWED)) return false;
    if (owesAny(tally)) this.runs.set(run, tally);
    else this.runs.delete(run);
    return true;
  }

  /** Of each run that owes something. */
  *tallies(): Generator<readonly [BucketId, Tally]> {
    for (const [run, { tally }] of this.loaded) if (owesAny(tally)) yield [run, tally];
    for (const [run, tally] of this.runs) if (!this.loaded.has(run)) yield [run, tally];
  }

  get tally(): Tally {
    return sumOf([...this.tallies()].map(([, tally]) => tally));
  }

  add(owing: Owing): void {
    this.#last += 1;
    owing.number = this.#last;
    owing.index = this.index;
    this.#orders.push(owing);
  }

  ended(): void {
    this.#over += 1;
    if (2 * this.#over <= this.#orders.length) return;
    this.#orders = this.#orders.filter(({ isOver }) => !isOver);
    this.#over = 0;
  }

  /** Those of a kind behind a number, in order. */
  *after(number: number, kind: OwedKind): Generator<Owing> {
    const orders = this.#orders;
    for (let at = partitionPoint(orders, (each) => each.number <= number); at < orders.length; at += 1) {
      const owing = orders[at]!;
      if (!owing.isOver && (owing.owes & OWES[kind]) !== 0) yield owing;
    }
  }
}
