import { replayCommand } from './cli/report.js';
import type { PlanOptions } from './plan.js';
import type { Outcome } from './simulation.js';

/** No services, no backup, no linked orders, no typed calls, and no users of transactions, locks and the change feed. */
export const ALONE: PlanOptions = {
  services: false,
  keys: false,
  links: false,
  typed: false,
  shared: false,
  backup: false,
};

/** Returns the report of a failed seed with the command that replays it, or undefined if the seed passed. */
export function complaint({ seed, failure }: Outcome, options: PlanOptions = {}): string | undefined {
  if (failure === undefined) return undefined;
  const lines = [`seed ${seed} breaks ${failure.property}: ${failure.message}`, ...failure.dialogue];
  return `${lines.join('\n')}\n${replayCommand(seed, options)}`;
}
