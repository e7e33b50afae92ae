import { replayCommand } from './cli/report.js';
import { SCRIPTS, type ScriptName } from './cli/scripts.js';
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

/**
 * Runs seeds of a script, and returns the events that they have counted.
 * @throws Error with the command that replays it, if a seed fails
 */
export async function eventsOf(script: ScriptName, seeds: readonly number[]): Promise<string[]> {
  const simulate = await SCRIPTS[script].load();
  const events: string[] = [];
  for (const seed of seeds) {
    const { failure, figures } = await simulate(seed);
    if (failure)
      throw new Error(`${failure.property}: ${failure.message}\n${replayCommand(seed, { script })}`);
    events.push(...Object.keys(figures.happened));
  }
  return events;
}
