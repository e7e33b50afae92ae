/** Decides from the gateway's caches what a waiting order still waits for, and when its page sends it. */
import { RailkvError } from '../../../../client/index.js';
import type { OfferDetail, PassState, Ride } from '../../sales/sales.js';
import { isRefusal } from '../texts/error-texts.js';
import type { View } from '../view.js';
import { keptPass } from './waiting-room.js';

/** The first order follows an opening by this long, because it would be refused if the gateway's clock were slightly ahead. */
const CLOCK_MARGIN_MS = 250;
/** At an opening after that of the room, consecutive places send this far apart, or closer if all must fit into SPREAD_MS_MAX. */
const PLACE_MS = 100;
const SPREAD_MS_MAX = 30_000;

/** The buyer's place, or why there is none: the room has ended, the pass is not of this room, or the room cannot be read. */
type Queue = PassState | 'ended' | 'no-pass' | 'unknown';

export interface WaitStatus {
  /** The trains that could be read. */
  readonly offers: readonly OfferDetail[];
  /** Present if one of the trains can never be ordered. */
  readonly lost: { readonly ride: Ride; readonly error: RailkvError } | undefined;
  readonly queue: Queue;
  /** The train whose sale opens last. */
  readonly latest: OfferDetail | undefined;
  /** When both the room and the sale of every train are open. */
  readonly opensMs: number;
  /** The earliest time at which the page of an admitted buyer sends the order. */
  readonly sendMs: number;
}

/** Whether a refusal can end without a change to the order. A sale that has passed its closing time names that time. */
export const isTemporary = ({ reason, metadata }: RailkvError): boolean =>
  ['ABANDONED', 'REQUEST_EXPIRED', 'RUN_CHANGING', 'NOT_YET_ON_SALE'].includes(reason) ||
  (reason === 'SALE_CLOSED' && metadata['closesMs'] === undefined);

export const placeDelayMs = (place: number, joined: number): number =>
  (place - 1) * Math.min(PLACE_MS, SPREAD_MS_MAX / Math.max(place, joined));

export async function waitStatusOf(view: View, rides: readonly Ride[], room: string): Promise<WaitStatus> {
  const trains = await Promise.all(rides.map((ride) => readTrain(view, ride)));
  const offers = trains.flatMap((train) => (train instanceof RailkvError ? [] : train));
  const [lost] = trains.flatMap((error, at) =>
    error instanceof RailkvError && isRefusal(error) && !isTemporary(error)
      ? { ride: rides[at]!, error }
      : [],
  );
  const latest = latestOf(offers);
  const saleMs = latest?.opensMs ?? 0;
  let queue = await queueOf(view, room);
  // The trains of one order can be in several rooms.
  const isThrough = typeof queue === 'string' ? queue === 'ended' : queue.standing.state === 'admitted';
  if (isThrough && latest?.room && latest.room.id !== room) queue = await queueOf(view, latest.room.id);
  const opensMs = Math.max(saleMs, typeof queue === 'string' ? 0 : queue.room.opensMs);
  return { offers, lost, queue, latest, opensMs, sendMs: sendingTime(queue, saleMs) };
}

/** Whether an order around a later opening comes before the time of its place. An earlier order is left to the service to check. */
export async function isAheadOfPlace(
  view: View,
  offers: readonly (OfferDetail | undefined)[],
): Promise<boolean> {
  const { room, opensMs = 0 } = latestOf(offers) ?? {};
  if (!room || opensMs <= room.opensMs || Math.abs(view.nowMs - opensMs) > CLOCK_MARGIN_MS + SPREAD_MS_MAX)
    return false;
  const queue = await queueOf(view, room.id);
  return typeof queue !== 'string' && view.nowMs < sendingTime(queue, opensMs);
}

/** Returns the train whose sale opens last. */
const latestOf = (offers: readonly (OfferDetail | undefined)[]): OfferDetail | undefined =>
  offers.toSorted((a, b) => (b?.opensMs ?? 0) - (a?.opensMs ?? 0))[0];

function sendingTime(queue: Queue, saleMs: number): number {
  if (typeof queue === 'string') return saleMs + CLOCK_MARGIN_MS;
  const { room, standing } = queue;
  if (saleMs <= room.opensMs) return 0;
  const hasPlace = standing.state !== 'early' && saleMs < room.endsMs;
  return saleMs + CLOCK_MARGIN_MS + (hasPlace ? placeDelayMs(standing.place, room.joined) : 0);
}

async function readTrain(view: View, ride: Ride): Promise<OfferDetail | RailkvError> {
  try {
    const offer = await view.shop.sales.catalogue.offer(ride.offer);
    const { sale, closesMs = Infinity, classes } = offer;
    if (sale === 'departed') return new RailkvError('DEPARTED', 'the train has departed');
    if (view.nowMs >= closesMs)
      return new RailkvError('SALE_CLOSED', 'the sale has closed', {
        metadata: { closesMs: String(closesMs) },
      });
    if (ride.class !== '' && !classes.some((each) => each.class === ride.class))
      return new RailkvError('CLASS_NOT_FOUND', 'the offer has no such class');
    return offer;
  } catch (error) {
    if (error instanceof RailkvError) return error;
    throw error;
  }
}

async function queueOf(view: View, room: string): Promise<Queue> {
  try {
    return await view.shop.sales.rooms.standing(room, keptPass(view, room) ?? '');
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    if (error.reason === 'ROOM_NOT_FOUND') return 'ended';
    return error.reason === 'PASS_REQUIRED' ? 'no-pass' : 'unknown';
  }
}
