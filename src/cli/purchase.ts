/**
 * Code shared by the ticket commands: finds a train between two stations, and explains how to resolve a purchase whose outcome is
 * unknown.
 */

import { type Command, Option } from '@commander-js/extra-typings';
import {
  type Offer,
  type Order,
  type RailkvClient,
  RailkvError,
  type SearchRequest,
  type SearchResult,
} from '../client/index.js';
import { type OrderView, type ReadOrder, viewOrder } from '../railway/sales/order-view.js';
import { cancelledTrains } from '../railway/sales/search/cancelled-trains.js';
import { departureTime } from '../railway/sales/search/selection.js';
import { matchingTrains } from '../rules/trains/train-names.js';
import { CommandFailed } from '../text/command-failed.js';
import { shellWord } from '../text/shell-word.js';
import { UsageError } from '../text/usage-error.js';
import { isArchivedDate, trainArchived } from './archived-date.js';
import { checkDate, parseTime, TRAVEL_DATE_HELP } from './dates.js';
import { findLineIfAny } from './find-line.js';
import type { Invocation, Result } from './invocation.js';
import { onLocalDate, zoneOfOffers } from './local-date.js';
import { type OptionsOf, optionGroup } from './options.js';
import { dateAndTime, nextOfOrder, orderJson, renderOrder } from './output/order.js';
import { translated } from './station-names.js';

export interface TrainChoice {
  readonly train: string;
  /** The date as typed, because the meaning of `tomorrow` depends on the time zone of the station `from`. */
  readonly date: string;
  readonly from: string;
  readonly to: string;
  readonly line: string | undefined;
  /** The local time at which the train leaves the station `from`, such as `08:15`. */
  readonly departs: string | undefined;
}

export type JourneyFlags = OptionsOf<typeof journeyOptions>;

function declareJourney<IsRequired extends boolean>(command: Command, isRequired: IsRequired) {
  return command
    .requiredOption(
      '--train <number>',
      'train number, id or display name; of two numbers, such as C2909/C2912, either one',
    )
    .addOption(new Option('--date <date>', TRAVEL_DATE_HELP).makeOptionMandatory(isRequired))
    .addOption(new Option('--from <station>', 'station name or code').makeOptionMandatory(isRequired))
    .addOption(new Option('--to <station>', 'station name or code').makeOptionMandatory(isRequired))
    .option('--departs <time>', 'departure time, such as 08:15, if several trains have this number')
    .option('--line <line>', 'the line, if several lines have a train with this number');
}

/** Adds the options that select a train between two stations. */
export const journeyOptions = optionGroup((command: Command) => declareJourney(command, true));

/** Adds the same options for a change of an order, which requires only `--train`. */
export const changedJourneyOptions = optionGroup((command: Command) => declareJourney(command, false));

/** @throws UsageError if the date or the time is not valid */
export function trainChoiceOf({ train, date, from, to, line, departs }: JourneyFlags): TrainChoice {
  checkDate(date);
  return { train, date, from, to, line, departs: departs === undefined ? undefined : parseTime(departs) };
}

/** Finds the offer for a train number. If the train stops at `from` twice, its next departure is chosen. */
export async function findOffer(
  client: RailkvClient,
  choice: TrainChoice,
  invocation: Invocation,
): Promise<Offer> {
  const { train, from, to, departs } = choice;
  const { date, answer: found } = await onLocalDate(
    choice.date,
    invocation,
    (day) => searchTrain(client, { train, date: day, from, to, ...invocation.call }),
    zoneOfOffers,
  );
  const isOffered = found.offers.some(({ run }) => run.line === choice.line);
  const line = isOffered ? choice.line : await findLineIfAny(choice.line, invocation);
  const possible = found.offers.filter(
    (offer) =>
      (line === undefined || offer.run.line === line) &&
      (departs === undefined || departureTime(offer) === departs),
  );
  const offers = preferCode(preferCode(matchingTrains(possible, train), 'from', from), 'to', to);
  const [first, ...others] = offers;
  if (first === undefined) {
    const [silent] = found.unanswered;
    if (silent !== undefined) {
      throw new CommandFailed(
        'NO_LEADER',
        `the Raft group of line ${silent.line} did not respond: ${silent.message}`,
      );
    }
    if (await isArchivedDate(client, date, line, invocation)) throw trainArchived(train, date);
    const listTrains = `list the trains: railkv query --from ${shellWord(from)} --to ${shellWord(to)} --date ${date}`;
    const [cancelled] = await cancelledTrains(
      client,
      { ...choice, line, date, wider: true },
      invocation.call,
    );
    if (cancelled !== undefined)
      throw new CommandFailed(
        'RUN_CANCELLED',
        `train ${train} on ${date} is cancelled: ${cancelled.reason}`,
        {
          next: listTrains,
        },
      );
    const nearby =
      found.offers.length > 0
        ? undefined
        : await findNearbyOffer(client, { ...choice, line, date }, invocation.call);
    throw new CommandFailed(
      'RUN_NOT_FOUND',
      `train ${train} does not run from ${from} to ${to} on ${date}${departs === undefined ? '' : ` at ${departs}`}${line === undefined ? '' : ` on line ${line}`}`,
      {
        next:
          nearby === undefined
            ? listTrains
            : `it runs from ${nearby.from.name} to ${nearby.to.name}: --from ${shellWord(nearby.from.station)} --to ${shellWord(nearby.to.station)}`,
      },
    );
  }
  const elsewhere = others.find((offer) => offer.run.line !== first.run.line);
  if (elsewhere !== undefined) {
    throw new UsageError(
      `train ${train} runs on line ${first.run.line} and on line ${elsewhere.run.line}`,
      `choose one: --line ${shellWord(first.run.line)}`,
    );
  }
  // One train can leave twice on a day, with two service dates.
  const runs = [...new Map(offers.map((offer) => [`${offer.run.date} ${offer.run.train}`, offer])).values()];
  if (runs.length > 1) {
    const trains = runs.map((offer) => `${offer.run.train} at ${departureTime(offer)}`).join(', ');
    const hasOwnId = runs.filter(({ run }) => run.train === first.run.train).length === 1;
    throw new UsageError(
      `${runs.length} trains have the number ${train}: ${trains}`,
      `choose one: --departs ${departureTime(runs[0]!)}${hasOwnId ? `, or --train ${shellWord(first.run.train)}` : ''}`,
    );
  }
  const pairs = new Set(
    offers.map(
      (each) =>
        `--from ${shellWord(each.from.station)} --to ${shellWord(each.to.station)} (${each.from.name} to ${each.to.name})`,
    ),
  );
  if (pairs.size > 1)
    throw new UsageError(
      `train ${train} calls at several stations of ${from} or ${to}`,
      `choose one: ${[...pairs].join(', or ')}`,
    );
  const nowMs = invocation.terminal.now();
  const offer = offers.find(({ departureMs }) => departureMs > nowMs) ?? first;
  // Only print a note and do not fail, because the cluster's clock, not this machine's, decides whether the sale is open.
  if (offer.opensMs !== undefined && nowMs < offer.opensMs) {
    const opens = dateAndTime(offer.from.timezone ?? offer.timezone, offer.opensMs);
    invocation.note(`the sale opens on ${opens}, local time at ${offer.from.name}\n`);
  }
  return offer;
}

/** Keeps the offers at the station whose code was typed, if there are any, because a code may also be another station's name. */
function preferCode(offers: readonly Offer[], end: 'from' | 'to', typed: string): readonly Offer[] {
  const exact = offers.filter((offer) => offer[end].station === typed);
  return exact.length > 0 ? exact : offers;
}

/** Searches between the named stations, and between the cities of those names if the train does not call at the stations. */
async function searchTrain({ tickets }: RailkvClient, request: SearchRequest): Promise<SearchResult> {
  const exact = await tickets.search(request).catch((error: unknown) => {
    if (error instanceof RailkvError && error.reason === 'STATION_NOT_FOUND') return undefined;
    throw error;
  });
  if (exact !== undefined && exact.offers.length + exact.unanswered.length > 0) return exact;
  const found = await tickets.search({ ...request, wider: true });
  // A station without a city matches by the beginning of its name alone, so it may be far away.
  const isMeant = (code: string): boolean =>
    (found.matched ?? []).some(
      ({ station, wider }) => station?.code === code && (!wider || station.city !== undefined),
    );
  return {
    ...found,
    offers: found.offers.filter(({ from, to }) => isMeant(from.station) && isMeant(to.station)),
  };
}

/**
 * Searches for the same train at other stations whose names begin with the requested names. The result is only a suggestion, because
 * a buyer must never get a ticket from a station that they did not ask for.
 */
async function findNearbyOffer(
  client: RailkvClient,
  { train, date, from, to, line }: TrainChoice,
  call: { timeoutMs?: number },
): Promise<Offer | undefined> {
  const { offers } = await client.tickets.search({ train, date, from, to, wider: true, ...call });
  return offers.find((offer) => line === undefined || offer.run.line === line);
}

/**
 * Shows an order, or all orders of its booking.
 * @param buyer The buyer on whose behalf the request was sent.
 * @param noPrice True if the order was placed with `--no-price`, which its confirmation then needs too.
 */
export async function orderResult(
  read: ReadOrder,
  timezone: string,
  invocation: Invocation,
  buyer?: string,
  noPrice = false,
): Promise<Result> {
  const nowMs = invocation.terminal.now();
  const { booking } = read;
  const viewWith = (order: Order): OrderView => viewOrder({ ...read, order }, nowMs, timezone);
  const view = viewWith(read.order);
  const members = booking?.orders ?? [];
  const isMember = members.some(({ reference }) => reference === read.order.reference);
  const shown = await translated(isMember ? members : [read.order, ...members], invocation);
  for (const reference of booking?.unanswered ?? [])
    invocation.note(`order ${reference} of this booking cannot be read now\n`);
  const next = nextOfOrder(view, nowMs, buyer, noPrice);
  return {
    human: shown.map((order) => renderOrder(viewWith(order), invocation.colours)).join('\n'),
    ...(next !== undefined && { next }),
    replayed: read.order.replayed,
    json: {
      order: orderJson(view),
      ...(read.order.refunded && { refunded: { ...read.order.refunded } }),
      ...(booking && {
        booking: {
          ...booking,
          broken: booking.broken ? { ...booking.broken } : null,
          orders: members.map(viewWith).map(orderJson),
        },
      }),
    },
  };
}

/** @param invocation Its time zone is used if the order names none. */
export const viewOf = (order: Order, { terminal, timezone }: Invocation): OrderView =>
  viewOrder({ order }, terminal.now(), timezone);

/** Rethrows `error`. If it reports a passenger who is not in the order, the new message lists the order's passengers. */
export async function explainMissingPassenger(
  error: unknown,
  readOrder: () => Promise<Order>,
): Promise<never> {
  if (!(error instanceof RailkvError) || error.reason !== 'ORDER_NOT_FOUND') throw error;
  const { passenger } = error.metadata;
  if (passenger === undefined) throw error;
  const order = await readOrder().catch((unread: unknown) => {
    if (unread instanceof RailkvError) return undefined;
    throw unread;
  });
  const names = order?.tickets.map(({ passengerId }) => passengerId) ?? [];
  throw new CommandFailed(
    error.reason,
    `this order has no passenger ${passenger}${names.length === 0 ? '' : `: it is for ${names.join(', ')}`}`,
    {
      next: 'name passengers of the order (--passenger), or leave --passenger out for all; nothing was refunded',
      metadata: error.metadata,
      cause: error,
    },
  );
}
