/** Validates the chosen seats and passenger kinds (such as `child`) of a purchase, and finds the seats for a purchase. */
import type { pb } from '../../../proto/index.js';
import {
  PASSENGER_KIND,
  PASSENGER_KIND_SHAPE,
  parseSeatName,
} from '../../../rules/orders/passenger-choices.js';
import { type Result, refuse, refuseWith } from '../refusals.js';
import { type Candidates, type Company, closestSeats } from '../seats/closest-seats.js';
import type { Inventory } from '../seats/inventory.js';
import { assignSeats, type Preference } from '../seats/seat-choice.js';
import type { SeatLayout } from '../seats/seat-layout.js';
import type { Problem } from './validation/field-rules.js';

export function choicesProblem(passengers: readonly pb.Passenger[]): Problem | undefined {
  const at = passengers.findIndex(({ kind }) => kind && !PASSENGER_KIND.test(kind));
  if (at >= 0) return { field: `passengers[${at}].kind`, message: `must be ${PASSENGER_KIND_SHAPE}` };
  if (!passengers.some(({ seat }) => seat)) return undefined;
  if (!passengers.every(({ seat }) => seat))
    return { field: 'passengers', message: 'must all name a seat if one of them does' };
  return seatNamesProblem('passengers', passengers.map(seatOf));
}

export function seatNamesProblem(field: string, names: readonly string[]): Problem | undefined {
  if (!names.every((name) => parseSeatName(name) !== undefined))
    return { field, message: 'must name each seat by its coach, row and letter, such as 3-12A' };
  return new Set(names).size < names.length ? { field, message: 'must not name a seat twice' } : undefined;
}

const seatOf = ({ seat }: pb.Passenger): string => seat;

const preferenceOf = ({ preference }: pb.Passenger): Preference =>
  preference === 'window' || preference === 'aisle' ? preference : undefined;

/**
 * Returns a seat for each passenger without taking it, or a refusal.
 * @param quota the seats that are reserved for passengers who board at this journey's first stop. They are assigned before the
 *   seats on general sale.
 * @param company see `companyOf`
 */
export function seatsFor(
  inventory: Inventory,
  quota: readonly number[],
  wanted: pb.Purchase,
  company: Company | undefined,
): number[] | Result {
  const { fromStop: from, toStop: to, passengers } = wanted;
  if (!passengers[0]?.seat) {
    const party = passengers.map(preferenceOf);
    if (quota.length === 0) return inventory.choose(from, to, party, company) ?? refuse('SOLD_OUT');
    const reserved = fromQuota(inventory.layout, quota, party.slice(0, quota.length), company);
    if (reserved.length === party.length) return reserved;
    const others = company && { ...company, seats: [...company.seats, ...reserved] };
    const free = inventory.choose(from, to, party.slice(quota.length), others);
    return free === undefined ? refuse('SOLD_OUT') : [...reserved, ...free];
  }
  // Check SOLD_OUT before the chosen seats, to match the leader's fast path, which returns SOLD_OUT from memory without checking
  // them.
  if (inventory.remaining(from, to) + quota.length < passengers.length) return refuse('SOLD_OUT');
  const isFree = (seat: number): boolean => quota.includes(seat) || inventory.isFree(seat, from, to);
  return namedSeats(inventory, wanted.class, passengers.map(seatOf), isFree);
}

function fromQuota(
  layout: SeatLayout,
  quota: readonly number[],
  party: readonly Preference[],
  company: Company | undefined,
): number[] {
  if (company === undefined || party.length + company.seats.length < 2)
    return assignSeats(layout, quota, party);
  const reserved = new Set(quota);
  const candidates: Candidates = { has: (seat) => reserved.has(seat), slackOf: () => 0, leastSlack: 0 };
  const closest = closestSeats(layout, candidates, party, company);
  return (
    closest ??
    fromQuota(layout, quota, party, company.seats.length > 0 ? { ...company, seats: [] } : undefined)
  );
}

/** Returns the positions of seats, or the refusal for the first one that is missing or not free. */
export function namedSeats(
  { layout }: Inventory,
  className: string,
  names: readonly string[],
  isFree: (seat: number) => boolean,
): number[] | Result {
  const seats: number[] = [];
  for (const name of names) {
    const seat = layout.find(name);
    if (seat === undefined)
      return refuseWith('SEAT_NOT_FOUND', `class ${className} of this run has no seat ${name}`, {
        seat: name,
      });
    if (!isFree(seat))
      return refuseWith('SEAT_TAKEN', `seat ${name} is not free between these stops`, { seat: name });
    seats.push(seat);
  }
  return seats;
}
