/**
 * The model of a run for the linearizability search: the owner of each seat on each segment, and which orders are only held. It
 * requires that no seat has two owners, that only a held order is confirmed, extended or cancelled, that only a sold order is refunded, and
 * that reads match the state. The books check whether a sold-out answer is justified.
 */
import { compareText } from '../../../src/env/sorted.js';
import type { Operation } from '../workload/operation.js';
import type { Told } from './linearizability.js';
import type { Interval, Model } from './wgl.js';

/** The expiry of a hold. It is an operation in the history although no client calls it. */
interface Expiry {
  readonly expires: string;
}

interface Seats {
  /** The order that owns each seat on each segment, keyed by `coach-seat segment`. */
  readonly owners: Record<string, string>;
  /** Orders that are held, not sold. */
  readonly held: string[];
  /** Whether a purchase with unknown seats may have taken effect. If so, reads cannot be checked. */
  blind: boolean;
}

/** Adds an expiry for each hold. Because clocks may be wrong, it may take effect at any time after the purchase began, or never. */
export function withExpiries(history: readonly Interval<Told>[]): Interval<Told | Expiry>[] {
  const expiries = history.flatMap(({ op: { operation, outcome, detail }, calledMs }) =>
    operation.type === 'buy' && operation.holdMs > 0 && outcome === 'ok' && detail.order
      ? [{ op: { expires: detail.order.reference }, calledMs, returnedMs: Number.POSITIVE_INFINITY }]
      : [],
  );
  return [...history, ...expiries];
}

export const RUN_MODEL: Model<string, Told | Expiry> = {
  initial: '{"owners":{},"held":[],"blind":false}',
  key: (state) => state,
  step(state, op) {
    const seats = JSON.parse(state) as Seats;
    const next = 'expires' in op ? ended(seats, op.expires, 'held') : told(seats, op);
    return next && written(next);
  },
};

function told(seats: Seats, op: Told): Seats | undefined {
  const { operation, outcome } = op;
  const refused = outcome !== undefined && outcome !== 'ok';
  if (refused) return seats;
  switch (operation.type) {
    case 'buy':
      return bought(seats, operation, op);
    case 'confirm': {
      if (!seats.held.includes(operation.reference)) return outcome === undefined ? seats : undefined;
      return { ...seats, held: seats.held.filter((order) => order !== operation.reference) };
    }
    case 'extend':
      return outcome === undefined || seats.held.includes(operation.reference) ? seats : undefined;
    case 'cancel':
      return ended(seats, operation.reference, 'held') ?? (outcome === undefined ? seats : undefined);
    case 'refund':
      return refunded(seats, operation, op);
    case 'run':
      return seats.blind || isShown(seats, op) ? seats : undefined;
    default:
      return seats;
  }
}

function bought(
  seats: Seats,
  { trip, holdMs }: Extract<Operation, { type: 'buy' }>,
  { outcome, detail }: Told,
): Seats | undefined {
  if (outcome === undefined) return { ...seats, blind: true };
  if (outcome !== 'ok' || detail.order === undefined) return seats;
  const { reference, tickets } = detail.order;
  const owners = { ...seats.owners };
  for (const { coach, seat } of tickets)
    for (let segment = trip.from; segment < trip.to; segment += 1) {
      const place = `${coach}-${seat} ${segment}`;
      if (owners[place] !== undefined) return undefined;
      owners[place] = reference;
    }
  return { ...seats, owners, held: holdMs > 0 ? [...seats.held, reference] : seats.held };
}

/** Frees all seats of an order. Returns undefined if the order is not in the state `should`. */
function ended(seats: Seats, order: string, should: 'held' | 'sold'): Seats | undefined {
  if (seats.held.includes(order) !== (should === 'held')) return undefined;
  return {
    ...seats,
    owners: Object.fromEntries(Object.entries(seats.owners).filter(([, owner]) => owner !== order)),
    held: seats.held.filter((held) => held !== order),
  };
}

function refunded(
  seats: Seats,
  { reference }: { readonly reference: string },
  { outcome, detail }: Told,
): Seats | undefined {
  if (outcome === undefined) return ended({ ...seats, blind: true }, reference, 'sold') ?? seats;
  if (outcome !== 'ok') return seats;
  if (seats.held.includes(reference)) return undefined;
  // After a retry, the order also shows the tickets of later refunds.
  const own = detail.order?.refunded?.passengers;
  const freed = (detail.order?.tickets ?? []).filter(
    ({ passengerId, state }) => own?.includes(passengerId) ?? state === 'refunded',
  );
  const isFreed = (place: string): boolean =>
    freed.some(({ coach, seat }) => place.startsWith(`${coach}-${seat} `));
  const left = Object.entries(seats.owners).filter(
    ([place, owner]) => owner !== reference || !isFreed(place),
  );
  return { ...seats, owners: Object.fromEntries(left) };
}

/** Whether a read reports the model's numbers of held and sold seats on each segment, summed over all classes. */
function isShown({ owners, held }: Seats, { detail }: Told): boolean {
  if (detail.detail === undefined) return true;
  const { inventory, stops } = detail.detail;
  const segments = stops.length - 1;
  for (let segment = 0; segment < segments; segment += 1) {
    const on = Object.entries(owners).filter(([place]) => place.endsWith(` ${segment}`));
    const heldHere = on.filter(([, owner]) => held.includes(owner)).length;
    const sum = (kind: 'held' | 'sold'): number =>
      inventory.reduce((total, of) => total + (of[kind][segment] ?? 0), 0);
    if (sum('held') !== heldHere || sum('sold') !== on.length - heldHere) return false;
  }
  return true;
}

/** Serializes a state canonically, so that equal states give equal strings. */
function written({ owners, held, blind }: Seats): string {
  const sorted = Object.fromEntries(Object.entries(owners).sort(([a], [b]) => compareText(a, b)));
  return JSON.stringify({ owners: sorted, held: [...held].sort(), blind });
}
