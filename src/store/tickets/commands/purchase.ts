/**
 * The Purchase command. It is atomic: either every passenger gets a seat, held or sold, or none does. The reasons for a
 * refusal are checked in a fixed order, so that all replicas and the reference model give the same one.
 */

import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import { externalOf } from '../../../rules/orders/external-sale.js';
import { payerLink, usesLinks } from '../../../rules/orders/order-links.js';
import { formatOrderReference } from '../../../rules/orders/order-reference.js';
import { hasChoices, weightOfParty } from '../../../rules/orders/passenger-choices.js';
import { ROW_LINKS } from '../../state/key-bytes.js';
import { postpone } from '../entry-budget.js';
import { linkOf, replacedOrder } from '../orders/link.js';
import { OPEN, priceOf } from '../orders/money.js';
import {
  boughtUnder,
  choiceOf,
  describeOrder,
  HELD,
  isLive,
  liveTickets,
  type Order,
  SOLD,
} from '../orders/order.js';
import { CHANGES, startHistory } from '../orders/order-history.js';
import { emptyPlacesBeside } from '../orders/order-seats.js';
import {
  type Result,
  refuse,
  refuseCancelled,
  refuseChanging,
  refuseOutdated,
  refusePartOfCompartment,
  refuseStopUse,
  refuseSuspended,
} from '../refusals.js';
import type { OrderRecord } from '../requests/request-record.js';
import { mayAlight, mayBoard, type RunPlan, sharesSegment } from '../run-plan.js';
import type { Run } from '../runs/run.js';
import { refuseSaleTime } from '../runs/sale-times.js';
import { refuseSkipped } from '../runs/skips.js';
import { companyOf } from '../seats/closest-seats.js';
import { catchUp } from './amendment-pass.js';
import type { Applying, ApplyingCommand } from './applying.js';
import { correctionSeatsFor, endCorrected, holdToCorrect } from './correction.js';
import { endingOverdue } from './holds.js';
import { exchangeCovered, exchangedOrder, exchangeSeatsFor, type Replaced } from './links/exchange.js';
import { refuseWaiter, requestTransfer, serveWaitlist } from './links/waiting.js';
import { refuseBlock, refusePreferences, seatsFor, wishOf } from './purchase-choices.js';
import { refuseLimit } from './purchase-limit.js';
import { noteReplacement, ticketsToReplace } from './replacement.js';

export const purchase = (at: ApplyingCommand, run: Run, wanted: pb.Purchase): Result =>
  endingOverdue(at, run, () => tryPurchase(at, run, wanted));

/** The search for a party's seats may pass the whole class, and this many seats cost as much as a row of the entry's budget. */
const SEATS_PER_ROW = 256;

function tryPurchase(at: ApplyingCommand, run: Run, wanted: pb.Purchase): Result {
  const { plan } = run;
  if (plan === undefined) return runNotFound(at, run);
  const refused =
    refusePlan(at.nowMs, run, plan, wanted) ??
    (wanted.block ? refuseBlock(run.pool, wanted, at.hasSellerAccess) : undefined);
  if (refused !== undefined) return refused;
  const corrected = wanted.corrects ? holdToCorrect(at, run, wanted.corrects) : undefined;
  if (corrected !== undefined && !('outcome' in corrected)) return corrected;
  const named = wanted.replaces ? ticketsToReplace(at, run, wanted) : undefined;
  if (named !== undefined && !('record' in named)) return named;
  const doubled = refusePassengers(at, run, wanted, corrected, named);
  if (doubled !== undefined) return doubled;
  const { class: className, fromStop, toStop } = wanted;
  const passengers = wanted.passengers.map(({ passengerId }) => passengerId);
  // `refusePassengers` may have ended an order, whose seats go to waiters first.
  if (!serveWaitlist(at, run)) return postpone('run-busy');
  const old = corrected ?? exchangedOrder(at, run, at.caller, wanted);
  if (
    !corrected &&
    old?.outcome.order.emptyPlaces &&
    !old.outcome.order.passengers.every((id) => passengers.includes(id))
  )
    return refusePartOfCompartment();
  const replaced =
    named ??
    (old && {
      record: old,
      tickets: corrected
        ? liveTickets(old.outcome.order)
        : passengers.map((id) => old.outcome.order.passengers.indexOf(id)),
    });
  if (passengers.length > 1)
    at.state.budget.charge(Math.floor(run.pool.inventoryOf({ className }).layout.count / SEATS_PER_ROW));
  const exchange = replaced && !corrected ? exchangeSeatsFor(at, run, replaced, wanted) : undefined;
  let seats = corrected
    ? correctionSeatsFor(at, run, corrected.outcome.order, wanted)
    : (exchange?.seats ?? seatsFor(run.pool, wishOf(wanted), wanted.passengers, companyOf(at.state.rules)));
  if (wanted.waitUntilMs && !Array.isArray(seats)) seats = refuseWaiter(at.nowMs, run, wanted) ?? [];
  if (!Array.isArray(seats)) return seats;
  const overLimit = refuseLimit(run, wanted, replaced);
  if (overLimit !== undefined) return overLimit;
  if (corrected !== undefined) endCorrected(at, run, corrected);

  const holdMs = wanted.holdMs;
  const deadlineMs =
    holdMs > 0 ? Math.min(at.nowMs + holdMs, corrected?.outcome.order.deadlineMs ?? Infinity) : 0;
  const states = passengers.map(() => (holdMs > 0 ? HELD : SOLD));
  const notes = at.state.recordsHistory(Boolean(wanted.currency), Boolean(wanted.external));
  const money = wanted.currency ? priceOf(wanted.currency, wanted.fares, wanted.refundTerms) : undefined;
  if (money !== undefined) at.state.useLedger();
  if (money?.refundTerms) at.state.useTerms();
  const order: Order = {
    className,
    boughtFrom: fromStop,
    boughtTo: toStop,
    createdMs: at.nowMs,
    deadlineMs,
    passengers,
    seats,
    states,
    money,
    history: notes ? startHistory(holdMs > 0 ? CHANGES.held : CHANGES.sold, at.nowMs) : undefined,
    amended: plan.version > 1 ? boughtUnder(plan.version) : undefined,
    choices: hasChoices(wanted) ? wanted.passengers.map(choiceOf) : undefined,
    revision: at.state.runChanged(run, weightOfParty(passengers.length)),
    soldBy: at.soldBy,
  };
  if (wanted.external) order.external = externalOf(wanted.external);
  if (wanted.external && order.history && !at.state.notifies(false)) order.history.told = 1;
  if (wanted.limit) order.limit = wanted.limit.name;
  if (named !== undefined) noteReplacement(at, run, named, order);
  if (wanted.block) order.block = wanted.block;
  if (wanted.wholeCompartment) order.emptyPlaces = emptyPlacesBeside(run.classOf(order).layout, seats);
  if (exchange?.borrowed) order.borrowed = exchange.borrowed;
  const { rowKey: key, caller, requestId, hash, notAfterMs, group, index } = at;
  const record: OrderRecord = {
    key,
    caller,
    requestId,
    hash,
    notAfterMs,
    group,
    index,
    untilMs: 0,
    outcome: { kind: 'order', order },
  };
  if (money !== undefined && usesLinks(wanted)) placeLinked(at, run, record, wanted);
  else run.place(record, at.rules.sharesRows);
  at.state.runs.orderPlaced(run);
  if (holdMs > 0) at.state.noteDue(run);
  const kind = holdMs > 0 ? pb.EventKind.EVENT_KIND_HELD : pb.EventKind.EVENT_KIND_SOLD;
  at.events?.add(kind, run, caller, requestId);
  at.countOrder?.(holdMs > 0 ? 'held' : 'sold', passengers.length);
  return at.needsAnswers ? { order: describeOrder(run, requestId, order, plan, 'bought') } : NO_DETAILS;
}

const NO_DETAILS: Result = {};

/** Places an order that has links, or that may wait for seats. */
function placeLinked(
  at: Applying,
  run: Run,
  record: OrderRecord,
  { links, waitUntilMs, passengers }: pb.Purchase,
): void {
  const { order } = record.outcome;
  const { money, seats } = order;
  at.state.markers.add(ROW_LINKS);
  if (links.length) order.links = links.map(linkOf);
  if (waitUntilMs) order.waitUntilMs = waitUntilMs;
  if (money !== undefined && payerLink(order)) money.state = OPEN;
  run.place(record, at.rules.sharesRows);
  if (seats.length > 0) {
    if (!exchangeCovered(at, run, record)) requestTransfer(at, run, record);
    return;
  }
  order.wasQueued = true;
  const unpaid = at.state.rules.servesPaidWaitersFirst;
  if (unpaid) order.awaitsPrepayment = true;
  const preferences = passengers.map(({ preference }) => preference);
  run.waitlist.add({
    key: record.key,
    ...run.stretchOf(order),
    preferences,
    block: '',
    wholeCompartment: false,
    unpaid,
  });
}

/**
 * Returns RUN_NOT_FOUND. A train may be published under a name that combines several train numbers. If the caller gave only one of
 * them, the refusal includes the full name.
 */
export function runNotFound(at: Applying, run: Run): Result {
  const published = at.state.line(run.line).resolve(run.train, run.date);
  return refuse('RUN_NOT_FOUND', published === undefined ? {} : { published });
}

/** The refusals that depend only on the run and the time. */
export function refusePlan(nowMs: number, run: Run, plan: RunPlan, wanted: pb.Purchase): Result | undefined {
  if (plan.cancelled) return refuseCancelled(plan.reason);
  if (run.closed) return run.isClosedByStaff ? refuse('SALE_CLOSED') : refuseOutdated();
  const inventory = run.classes.get(wanted.class);
  if (!inventory?.published) return refuse('CLASS_NOT_FOUND');
  const { fromStop, toStop } = wanted;
  if (fromStop >= toStop) return refuse('FROM_NOT_BEFORE_TO');
  if (run.suspension !== undefined) return refuseSuspended(run.suspension.reason);
  const refused =
    refuseStation(plan, fromStop, wanted.fromStation) ??
    refuseStation(plan, toStop, wanted.toStation) ??
    refuseUse(plan, fromStop, toStop) ??
    refuseSkipped(run.skips, plan, wanted);
  if (refused !== undefined) return refused;
  if (nowMs >= plan.departureMs(fromStop)) return refuse('DEPARTED');
  const offSale = run.sale && refuseSaleTime(run.sale, plan, fromStop, nowMs);
  if (offSale !== undefined) return offSale;
  // Sales pause until the passengers whose seats an amendment removed have new seats. They pause in all classes, because a
  // replacement coach may offer the same seat numbers in another class.
  return run.isReseating ? refuseChanging() : refusePreferences(run.pool, wanted);
}

function refuseStation(plan: RunPlan, stop: number, station: string): Result | undefined {
  if (plan.stops[stop]?.station === station) return undefined;
  const calls = stop < plan.stops.length && plan.stops.some((other) => other.station === station);
  return refuse(calls ? 'STATION_MISMATCH' : 'STATION_NOT_FOUND', { station });
}

function refuseUse(plan: RunPlan, fromStop: number, toStop: number): Result | undefined {
  const from = plan.stops[fromStop] ?? fail('the stop was checked');
  const to = plan.stops[toStop] ?? fail('the stop was checked');
  if (!mayBoard(from)) return refuseStopUse(from.station, from.name, 'board');
  return mayAlight(to) ? undefined : refuseStopUse(to.station, to.name, 'alight');
}

/**
 * Refuses a passenger who already has a held or sold ticket on one of the segments. If that ticket's order is an overdue hold, or is due to
 * be ended by an amendment, the order is ended first and does not count. Neither does the ticket that the purchase replaces or corrects.
 */
function refusePassengers(
  at: ApplyingCommand,
  run: Run,
  wanted: pb.Purchase,
  corrected: OrderRecord | undefined,
  named: Replaced | undefined,
): Result | undefined {
  for (const { passengerId } of wanted.passengers) {
    for (const live of run.requests.liveOrdersOf(passengerId)) {
      const { order } = live.outcome;
      if (live.key === corrected?.key) continue;
      if (live.key === named?.record.key && named.tickets.includes(order.passengers.indexOf(passengerId)))
        continue;
      if (at.state.rules.allowsSeparateStretches && !sharesSegment(run.stretchOf(order), wanted)) continue;
      const postponed = catchUp(at, run, live);
      if (postponed !== undefined) return postponed;
      if (order.states.some(isLive) && !isReplaced(at, run, live, wanted))
        return refuse('PASSENGER_HOLDS_TRAIN', { passenger: passengerId });
    }
  }
  return undefined;
}

const isReplaced = (
  at: ApplyingCommand,
  { line, train, date }: Run,
  { caller, requestId: orderId, outcome }: OrderRecord,
  wanted: pb.Purchase,
): boolean =>
  caller === at.caller &&
  outcome.order.states.includes(SOLD) &&
  replacedOrder(wanted) === formatOrderReference({ line, train, date, orderId });
