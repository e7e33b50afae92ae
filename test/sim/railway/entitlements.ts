/** Computes which refunds must be free and which messages are due, from the true trains and the passengers' own records. */
import { ensure } from './diary.js';
import type { Installation } from './installation.js';
import type { Purchase } from './passengers.js';
import { MINUTE_MS } from './trains.js';

/** The defaults of the rules file and of the notifications. */
const TRANSFER_MS = 20 * MINUTE_MS;
const FREE_DELAY_MINUTES = 60;
const NOTIFIED_DELAY_MINUTES = 15;

const reportedDelay = ({ journey }: Pick<Purchase, 'journey'>, stop: number): number =>
  journey.isDelayReported ? journey.delayMinutes(stop) : 0;
const departureMs = (ride: Purchase): number =>
  ride.journey.plannedDepartureMs(ride.from) + reportedDelay(ride, ride.from) * MINUTE_MS;
const arrivalMs = (ride: Purchase): number =>
  ride.journey.plannedArrivalMs(ride.to) + reportedDelay(ride, ride.to) * MINUTE_MS;
const isRetimed = ({ journey, retimedMinutes }: Purchase): boolean =>
  journey.retimedMinutes !== retimedMinutes;

export const isDisrupted = (purchase: Purchase): boolean =>
  isRetimed(purchase) || reportedDelay(purchase, purchase.to) >= FREE_DELAY_MINUTES;

/** A restore or a missing coach leaves the test unsure which tickets exist. */
const isCertain = (site: Installation, { soldMs, placedMs, mayBeDisplaced }: Purchase): boolean =>
  soldMs !== undefined && placedMs > site.restoredMs && !mayBeDisplaced;

/** Whether the passenger still has both legs of an itinerary, and cannot reach the second. */
function missesConnection(
  site: Installation,
  { booking: [first, second] }: Purchase,
  passenger: string,
): boolean {
  if (first?.kind !== 'leg' || second?.kind !== 'leg') return false;
  if (
    ![first, second].every(
      (leg) => isCertain(site, leg) && !leg.returned.has(passenger) && !leg.journey.isDisrupted,
    )
  )
    return false;
  // The store may already have a delay of the second train from the same snapshot of the feed.
  if (second.journey.delay !== undefined && !second.journey.isDelayReported) return false;
  const isReturn = first.journey.train.stations[first.from] === second.journey.train.stations[second.to];
  return (
    site.nowMs < departureMs(second) && departureMs(second) - arrivalMs(first) < (isReturn ? 0 : TRANSFER_MS)
  );
}

/** Returns why the passenger's refund must have no fee now, or undefined if it may have one. */
export function whyFree(site: Installation, purchase: Purchase, passenger: string): string | undefined {
  if (!isCertain(site, purchase) || site.nowMs >= departureMs(purchase)) return undefined;
  if (isDisrupted(purchase)) return 'its train is late or retimed';
  const other = purchase.booking.find((each) => each !== purchase && each.kind === 'leg');
  if (purchase.kind !== 'leg' || other === undefined || !isCertain(site, other)) return undefined;
  if (other.givenUp.has(passenger)) return 'the disrupted other leg was given up';
  if (other.journey.isWithdrawn && !other.returned.has(passenger)) return 'the other leg is cancelled';
  return missesConnection(site, purchase, passenger) ? 'its connection is broken' : undefined;
}

/** Call it when no task is pending. @returns the number of messages that were due */
export function checkMessages(site: Installation, purchase: Purchase): number {
  const { journey, passengers, returned, booking } = purchase;
  const kept = passengers.filter((passenger) => !returned.has(passenger));
  if (
    !isCertain(site, purchase) ||
    kept.length === 0 ||
    journey.isDisrupted ||
    site.nowMs >= arrivalMs(purchase)
  )
    return 0;
  const isDoubted = booking.some((leg) => leg.journey.doubtedUntilMs > 0);
  const due = [
    [isRetimed(purchase), 'New times for your train', [purchase]],
    [reportedDelay(purchase, purchase.to) >= NOTIFIED_DELAY_MINUTES, 'Delay of your train', [purchase]],
    [
      !isDoubted && kept.some((passenger) => missesConnection(site, purchase, passenger)),
      'Your connection is at risk',
      booking,
    ],
  ] as const;
  for (const [isDue, subject, orders] of due) {
    const isSent = site.messages.some(
      (line) => line.includes(subject) && orders.some(({ reference }) => line.includes(`${reference}#`)),
    );
    ensure(
      !isDue || isSent,
      'MessagesAreSent',
      `the buyer of ${purchase.reference} did not get the message "${subject}"`,
    );
  }
  return due.filter(([isDue]) => isDue).length;
}
