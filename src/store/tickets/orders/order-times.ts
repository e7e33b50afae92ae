/** The times that apply to an order after its run was amended, delayed or suspended. */

import { hasArrived, type TimedJourney } from '../../../rules/trains/expected-times.js';
import { type Delays, journeyDelay } from '../delays.js';
import type { BoughtJourney, RunPlan } from '../run-plan.js';
import { hadEnded } from '../train-progress.js';

export const departureOf = (order: BoughtJourney, plan: RunPlan): number =>
  plan.departureMs(plan.stretchOf(order).fromStop);

export const arrivalOf = (order: BoughtJourney, plan: RunPlan): number =>
  plan.arrivalMs(plan.stretchOf(order).toStop);

/** Whether the order's departure or arrival time differs between two versions of the plan. */
export const timesDiffer = (order: BoughtJourney, a: RunPlan, b: RunPlan): boolean =>
  departureOf(order, a) !== departureOf(order, b) || arrivalOf(order, a) !== arrivalOf(order, b);

/**
 * The version of the plan whose times apply to a sold order. It is the present version, unless every change of its times took
 * effect after the journey had ended. The order then keeps the times at which its passengers travelled.
 */
export function timesOfSale(order: BoughtJourney, plan: RunPlan): RunPlan {
  const timed = plan.at(order.amended?.timedVersion ?? 1);
  if (!plan.isDated || !timesDiffer(order, timed, plan)) return plan;
  const isRetimed = plan.someAmendment(
    timed.version,
    (before, after) => timesDiffer(order, before, after) && !hadEnded(after, order),
  );
  return isRetimed ? plan : timed;
}

/** The times and the delay of an order. Delays are measured from the present times, so an order with earlier times has none. */
export function journeyOf(
  order: BoughtJourney,
  isSold: boolean,
  plan: RunPlan,
  delays: Delays | undefined,
): TimedJourney & { readonly delay: ReturnType<typeof journeyDelay> } {
  const { fromStop, toStop } = plan.stretchOf(order);
  const times = isSold ? timesOfSale(order, plan) : plan;
  return {
    departureMs: departureOf(order, times),
    arrivalMs: arrivalOf(order, times),
    delay: times === plan && delays ? journeyDelay(delays, fromStop, toStop) : undefined,
  };
}

/** The unconfirmed cancellation of a run. See `commands/runs/suspend.ts`. */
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
