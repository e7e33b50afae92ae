/**
 * The correction of a hold: one Purchase cancels the hold and places its replacement. Every refusal precedes the cancellation, so a
 * refused correction leaves the hold as it was. The waitlist is served after the command, and gets only the seats that were not kept.
 */

import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import { usesLinks } from '../../../rules/orders/order-links.js';
import { requestRow } from '../buckets.js';
import { HELD, type Order, orderState } from '../orders/order.js';
import { stepFor, transitionFor } from '../orders/order-states.js';
import { type Result, refuse, refuseWith } from '../refusals.js';
import { isOrder, type OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import { Blocks } from '../seats/blocks.js';
import { type Company, companyOf } from '../seats/closest-seats.js';
import type { Inventory } from '../seats/inventory.js';
import { AISLE, WINDOW } from '../seats/seat-layout.js';
import { catchUp } from './amendment-pass.js';
import type { ApplyingCommand } from './applying.js';
import { applyStep } from './order-steps.js';
import { seatsFor } from './purchase-choices.js';

/** Returns the caller's hold, or a refusal. An ended hold is refused, because two corrections of one hold must not both get seats. */
export function holdToCorrect(at: ApplyingCommand, run: Run, orderId: string): OrderRecord | Result {
  const record = run.requests.get(requestRow(at.caller, orderId));
  if (!isOrder(record)) return refuse('ORDER_NOT_FOUND');
  const postponed = catchUp(at, run, record);
  if (postponed !== undefined) return postponed;
  const { order } = record.outcome;
  const step = transitionFor(order, orderState(order), 'Cancel');
  if (typeof step === 'string') return refuse(step);
  if (usesLinks(order))
    return refuseWith(
      'LINKED_ORDER',
      'the order to correct is linked to others or on the waitlist: cancel it, and order again',
    );
  // A hold outlives its deadline while its payment is being closed.
  return order.deadlineMs > at.nowMs ? record : refuse('HOLD_EXPIRED');
}

export function endCorrected(at: ApplyingCommand, run: Run, record: OrderRecord): void {
  const { order } = record.outcome;
  order.correctedBy = at.requestId;
  applyStep(at, run, record, stepFor(order, HELD, 'Cancel'));
}

/**
 * Like `seatsFor`, as if the old hold had ended. Passengers who name no seats keep the old ones, unless a seat is taken on an added
 * segment, or only another seat meets the passenger's preference.
 */
export function correctionSeatsFor(
  { state }: ApplyingCommand,
  run: Run,
  old: Order,
  wanted: pb.Purchase,
): number[] | Result {
  const { class: className, fromStop, toStop } = wanted;
  const passengers = wanted.passengers;
  const { inventory, blocks } = classWithout(run, className, old);
  const quota = (): readonly number[] => blocks.quotaSeats(className, fromStop, toStop);
  const choose = (party: pb.Passenger[], company: Company | undefined): number[] | Result =>
    seatsFor(
      inventory,
      quota(),
      new pb.Purchase({ class: className, fromStop, toStop, passengers: party }),
      company,
    );
  if (old.className !== className || passengers[0]?.seat) return choose(passengers, companyOf(state.rules));

  const suits = (seat: number, { preference }: pb.Passenger): boolean =>
    !preference || (inventory.layout.kind[seat]! & (preference === 'window' ? WINDOW : AISLE)) !== 0;
  const take = (seat: number): number => {
    blocks.sell({ className, fromStop, toStop }, [seat]);
    inventory.take(seat, fromStop, toStop, 'held');
    return seat;
  };
  const kept = inheritedSeats(old, passengers).map((seat) =>
    seat !== undefined &&
    !inventory.layout.isRemoved(seat) &&
    (quota().includes(seat) || inventory.isFree(seat, fromStop, toStop))
      ? take(seat)
      : undefined,
  );
  const unseated = passengers.filter((_, ticket) => kept[ticket] === undefined);
  const further = unseated.length === 0 ? [] : choose(unseated, companyOf(state.rules, kept));
  if (!Array.isArray(further)) return further;
  for (const seat of further) take(seat);
  const seats = kept.map((seat) => seat ?? further.shift()!);
  for (const [ticket, passenger] of passengers.entries()) {
    if (kept[ticket] === undefined || suits(seats[ticket]!, passenger)) continue;
    const company = companyOf(state.rules, seats.toSpliced(ticket, 1));
    const other = choose([passenger], company && { ...company, isPreferenceFirst: true });
    if (Array.isArray(other) && suits(other[0]!, passenger)) seats[ticket] = take(other[0]!);
  }
  return seats;
}

/** The old seat of each passenger. New passengers, such as one with a corrected id, get the seats of those who have left, in order. */
function inheritedSeats(old: Order, passengers: readonly pb.Passenger[]): (number | undefined)[] {
  const ids = passengers.map(({ passengerId }) => passengerId);
  const vacated = old.seats.filter((_, ticket) => !ids.includes(old.passengers[ticket]!));
  return ids.map((id) => old.seats[old.passengers.indexOf(id)] ?? vacated.shift());
}

/** Returns copies of a class's inventory and of the blocks, in the state in which `Run.end` will leave them when the hold ends. */
function classWithout(run: Run, className: string, old: Order): { inventory: Inventory; blocks: Blocks } {
  const present = run.classes.get(className) ?? fail('the class was checked');
  const inventory = present.copyFor(present.layout);
  const blocks = new Blocks(new Map([[className, inventory]]), () => {});
  blocks.adopt(run.blocks.all);
  const stretch = run.stretchOf(old);
  for (const seat of old.className === className ? old.seats : []) {
    inventory.release(seat, stretch.fromStop, stretch.toStop, 'held');
    blocks.ticketEnded(stretch, seat, !run.isAdjusting);
  }
  return { inventory, blocks };
}
