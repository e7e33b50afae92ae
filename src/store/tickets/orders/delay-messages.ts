/**
 * Decides when a buyer is notified of a delay: when it reaches a threshold, and when the departure or the arrival is expected 15 minutes
 * or more before the time that the buyer was last given. A delay that has shrunk can reach its thresholds again.
 *
 * A flapping feed would repeat that without end. After `DELAY_MESSAGES_IN_FULL` messages, each threshold is therefore announced only once
 * more, and a shorter delay only if it is below all thresholds. That allows at most eleven further messages, and the end of an announced
 * delay is always among them.
 */
import { expectedArrivalMs, expectedDepartureMs } from '../../../rules/trains/expected-times.js';
import { DELAY_STEPS_S, delayStep } from '../delays.js';
import { DELAY_MESSAGES_IN_FULL } from '../limits.js';
import { amendedOf, type Order } from './order.js';
import { CHANGES, type ChangeKind } from './order-history.js';
import type { journeyOf } from './order-times.js';

type Journey = ReturnType<typeof journeyOf>;

const SHRINKS_BY_MS_MIN = 15 * 60_000;

export const delaySOf = ({ delay }: Journey): number =>
  Math.max(delay?.departureS ?? 0, delay?.arrivalS ?? 0);

const stepOf = (journey: Journey): number => delayStep(delaySOf(journey));

const getsAllMessages = ({ history }: Order): boolean =>
  (history?.changes.filter(({ kind }) => kind === CHANGES.delayed || kind === CHANGES.delayReduced).length ??
    0) < DELAY_MESSAGES_IN_FULL;

/**
 * Returns the message that is due, and records in the order what it announces. Missing the next leg counts as one more threshold.
 * @param when.isOver whether the journey has ended, by its present expected times
 * @param when.announcesShorter the rule `announcesShorterDelays`
 */
export function announceDelay(
  order: Order,
  journey: Journey,
  when: { readonly nowMs: number; readonly isOver: boolean; readonly announcesShorter: boolean },
): ChangeKind | undefined {
  const missesNextLeg = expectedArrivalMs(journey) > (order.links?.[0]?.arriveByMs || Infinity);
  const step = journey.delay === undefined ? 0 : stepOf(journey) + Number(missesNextLeg);
  const isLonger = !when.isOver && step > (order.amended?.delayStep ?? 0);
  if (!(isLonger || (when.announcesShorter && isShorter(order, journey, when.nowMs)))) return undefined;
  const amended = amendedOf(order);
  if (isLonger || getsAllMessages(order)) amended.delayStep = step;
  if (when.announcesShorter) {
    amended.announcedDepartureMs = expectedDepartureMs(journey);
    amended.announcedArrivalMs = expectedArrivalMs(journey);
  }
  return isLonger ? CHANGES.delayed : CHANGES.delayReduced;
}

/** The announced arrival decides whether the journey is over, because its passengers may be waiting for a train that has gone. */
function isShorter(order: Order, journey: Journey, nowMs: number): boolean {
  if (order.amended === undefined) return false;
  const { announcedDepartureMs, announcedArrivalMs, delayStep: step } = order.amended;
  // A message from before level 33 has left only its threshold.
  const thresholdS = DELAY_STEPS_S[Math.min(step, DELAY_STEPS_S.length) - 1] ?? 0;
  const arrivalMs = announcedArrivalMs || journey.arrivalMs + 1000 * thresholdS;
  const earlierByMs = Math.max(
    announcedDepartureMs - expectedDepartureMs(journey),
    arrivalMs - expectedArrivalMs(journey),
  );
  return (
    earlierByMs >= SHRINKS_BY_MS_MIN &&
    nowMs < Math.max(announcedDepartureMs, arrivalMs) &&
    (stepOf(journey) === 0 || getsAllMessages(order))
  );
}

/**
 * A message shows the order as it is when it is sent, so it may have stated a longer delay than its change recorded. That also covers
 * the confirmation of a ticket that was bought for a late train.
 * @returns whether the order has changed
 */
export function noteDeliveredDelay(order: Order, journey: Journey): boolean {
  if (stepOf(journey) === 0 || !getsAllMessages(order)) return false;
  const amended = amendedOf(order);
  const { announcedDepartureMs, announcedArrivalMs } = amended;
  amended.announcedDepartureMs = Math.max(announcedDepartureMs, expectedDepartureMs(journey));
  amended.announcedArrivalMs = Math.max(announcedArrivalMs, expectedArrivalMs(journey));
  return (
    amended.announcedDepartureMs > announcedDepartureMs || amended.announcedArrivalMs > announcedArrivalMs
  );
}
