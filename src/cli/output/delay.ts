/** Formats the delay and the suspension of a journey as text and as JSON. */
import type { JourneyDelay, Offer, Suspension } from '../../client/index.js';
import { expectedMs } from '../../rules/trains/expected-times.js';
import { dateIn, isoIn, timeIn } from '../../text/time-zones.js';
import type { Json } from './json.js';

type Journey = Pick<Offer, 'from' | 'to' | 'departureMs' | 'arrivalMs'>;

export const minutesLate = (delayS: number): string =>
  delayS === 0 ? 'on time' : `+${Math.ceil(delayS / 60)} min`;

/**
 * For example: `departs 09:25 (+25 min), arrives 13:58 (+10 min): signal failure (as of 08:40)`. A time has its date if that is
 * not the day of the timetabled departure.
 */
export function describeDelay(journey: Journey, delay: JourneyDelay, standard: string): string {
  const [fromZone, toZone] = [journey.from.timezone ?? standard, journey.to.timezone ?? standard];
  const moment = (zone: string, ms: number): string =>
    `${dateIn(zone, ms) === dateIn(fromZone, journey.departureMs) ? '' : `${dateIn(zone, ms)} `}${timeIn(zone, ms)}`;
  const expected = (zone: string, plannedMs: number, delayS: number): string =>
    `${moment(zone, expectedMs(plannedMs, delayS))} (${minutesLate(delayS)})`;
  const asOf = moment(fromZone, delay.asOfMs);
  const departs = expected(fromZone, journey.departureMs, delay.departureS);
  const arrives = expected(toZone, journey.arrivalMs, delay.arrivalS);
  return `departs ${departs}, arrives ${arrives}${delay.reason ? `: ${delay.reason}` : ''} (as of ${asOf})`;
}

export function delayJson(journey: Journey, delay: JourneyDelay, standard: string): Json {
  const [fromZone, toZone] = [journey.from.timezone ?? standard, journey.to.timezone ?? standard];
  return {
    departureS: delay.departureS,
    arrivalS: delay.arrivalS,
    departure: isoIn(fromZone, expectedMs(journey.departureMs, delay.departureS)),
    arrival: isoIn(toZone, expectedMs(journey.arrivalMs, delay.arrivalS)),
    reason: delay.reason ?? null,
    asOf: isoIn(fromZone, delay.asOfMs),
  };
}

export const describeSuspension = ({ reason }: Suspension): string =>
  `reported as cancelled, which is not confirmed yet: ${reason}`;

export const suspensionJson = ({ reason, atMs }: Suspension, timezone: string): Json => ({
  reason,
  at: isoIn(timezone, atMs),
});
