/** Names published runs, and compares their summaries with plans. */
import type { RunKey, RunPlan, RunSummary } from '../../../client/index.js';

/** True if a published run has the plan's departure, arrival and number of stops. */
export function hasSameSchedule(there: RunSummary, plan: RunPlan): boolean {
  const first = plan.stops[0];
  const last = plan.stops.at(-1);
  return (
    there.stops === plan.stops.length &&
    there.departureMs === plan.dayStartMs + 1_000 * (first?.departureS ?? 0) &&
    there.arrivalMs === plan.dayStartMs + 1_000 * (last?.arrivalS ?? 0)
  );
}

export function describeRunKey({ line, train, date }: RunKey): string {
  return `${line} ${train} ${date}`;
}
