/** The Itineraries service, which plans journeys with changes. */

import { SliceQueue } from '../../../edge/admission/slice-queue.js';
import type { Env } from '../../../env/env.js';
import type { pb } from '../../../proto/index.js';
import type { Caller } from '../../../proto/principal.js';
import { Planner } from '../../sales/planner/planner.js';
import { TimetableCache, type TimetableSource } from '../../sales/planner/timetable-cache.js';
import type { TransferRules } from '../../sales/rules/transfer-rules.js';
import type { Fault, HasFaults, ItinerariesService } from '../services.js';

/** The searches wait in a queue, so that the orders of the same process never wait behind a burst of them. */
const WAITING_MAX = 64;

export class Itineraries implements ItinerariesService, HasFaults {
  readonly #planner: Planner;

  /** @param rules returns the rules in force, as the same object until they change */
  constructor(source: TimetableSource, rules: () => TransferRules, env: Pick<Env, 'clock' | 'log'>) {
    const queue = new SliceQueue(env.clock, WAITING_MAX);
    this.#planner = new Planner(new TimetableCache(source, env), rules, (compute) => queue.run(compute));
  }

  async plan(_caller: Caller, request: pb.PlanItinerariesRequest): Promise<pb.PlanItinerariesResponse> {
    return await this.#planner.plan(request);
  }

  faults(): readonly Fault[] {
    const { unmatched } = this.#planner;
    if (unmatched.length === 0) return [];
    const names =
      unmatched.slice(0, 5).join(', ') + (unmatched.length > 5 ? ` and ${unmatched.length - 5} more` : '');
    return [
      {
        kind: 'transfers-unmatched',
        cause: `the rule transfers names stations that no train serves, so a change that their rows may forbid can be refused: ${names}`,
        next: 'write the code or the exact name of each station in the rules file',
      },
    ];
  }
}
