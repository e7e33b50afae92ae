/** The times that apply to an order after its run was amended, delayed or suspended. */
import { hasArrived, type TimedJourney } from '../../../proto/expected-times.js';
import { type Delays, journeyDelay } from '../delays.js';
import type { RunPlan } from '../run-plan.js';
import { hadEnded } from '../train-progress.js';

/** The part of an order that decides its times. */
interface Journey {
  readonly fromStop: number;
  readonly toStop: number;
  readonly amended: { readonly timedVersion: number } | undefined;
}

/** Whether the order's departure or arrival time differs between two versions of the plan. */
export const timesDiffer = ({ fromStop, toStop }: Journey, a: RunPlan, b: RunPlan): boolean =>
  a.departureMs(fromStop) !== b.departureMs(fromStop) || a.arrivalMs(toStop) !== b.arrivalMs(toStop);

/**
 * The version of the plan whose times apply to a sold order. It is the present version, unless every change of its times took
 * effect after the journey had ended. The order then keeps the times at which its passengers travelled.
 */
export function timesOfSale(order: Journey, plan: RunPlan): RunPlan {
  const timed = plan.at(order.amended?.timedVersion ?? 1);
  if (!plan.isDated || !timesDiffer(order, timed, plan)) return plan;
  const isRetimed = plan.someAmendment(
    timed.version,
    (before, after) => timesDiffer(order, before, after) && !hadEnded(after, order.toStop, timed.version),
  );
  return isRetimed ? plan : timed;
}

/** The times and the delay of an order. Delays are measured from the present times, so an order with earlier times has none. */
export function journeyOf(
  order: Journey,
  isSold: boolean,
  plan: RunPlan,
  delays: Delays | undefined,
): TimedJourney & { readonly delay: ReturnType<typeof journeyDelay> } {
  const { fromStop, toStop } = order;
  const times = isSold ? timesOfSale(order, plan) : plan;
  return {
    departureMs: times.departureMs(fromStop),
    arrivalMs: times.arrivalMs(toStop),
    delay: times === plan && delays ? journeyDelay(delays, fromStop, toStop) : undefined,
  };
}

/** The unconfirmed cancellation of a run. See `commands/suspend.ts`. */
export interface Suspension {
  readonly reason: string;
  /** When the run was suspended. */
  readonly atMs: number;
  /** When the cancellation takes effect if it is confirmed. */
  readonly sinceMs: number;
}

/** Whether confirming the suspension would end a live order with these times. */
export const isSuspended = (journey: TimedJourney, isSold: boolean, { sinceMs }: Suspension): boolean =>
  !isSold || !hasArrived(journey, sinceMs);
