/** Caches the stops, departure times and classes of runs. That is safe because a run's plan does not change once it is published. */
import type { CallOptions, RailkvClient, RunDetail, RunKey } from '../../client/index.js';
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { FareStop } from './fares.js';

const KEPT_MAX = 10_000;
const KEPT_MS = 10 * 60_000;
const NOT_FOUND: ReadonlySet<string> = new Set(['RUN_NOT_FOUND', 'LINE_NOT_FOUND']);

export interface PlannedStop extends FareStop {
  readonly stop: number;
  readonly departureMs: number;
}

export interface Plan {
  /** The run's key as it was published. */
  readonly run: RunKey;
  readonly stops: readonly PlannedStop[];
  readonly classes: readonly string[];
}

export class RunPlans {
  readonly #kept = new Map<string, { readonly plan: Promise<Plan>; readonly untilMs: number }>();

  constructor(
    private readonly tickets: Pick<RailkvClient['tickets'], 'run'>,
    private readonly clock: Clock,
  ) {}

  /**
   * Returns a run's plan. Any replica can return a plan, but only a linearizable read proves that the run does not exist: a replica
   * may lag behind an acknowledged publish, and a cached read, which callers share, may have begun before the publish.
   * @throws RailkvError RUN_NOT_FOUND or LINE_NOT_FOUND
   */
  async of(run: RunKey, call: CallOptions): Promise<Plan> {
    const key = JSON.stringify([run.line, run.train, run.date]);
    const kept = this.#kept.get(key);
    const isFresh = kept !== undefined && kept.untilMs > this.clock.monotonicMs();
    try {
      return await (isFresh ? kept.plan : this.#keep(key, this.tickets.run(run, call).then(planOf)));
    } catch (error) {
      if (!(error instanceof RailkvError) || !NOT_FOUND.has(error.reason)) throw error;
    }
    const plan = planOf(await this.tickets.run(run, { ...call, read: 'linearizable' }));
    return await this.#keep(key, Promise.resolve(plan));
  }

  #keep(key: string, plan: Promise<Plan>): Promise<Plan> {
    this.#kept.delete(key);
    this.#kept.set(key, { plan, untilMs: this.clock.monotonicMs() + KEPT_MS });
    plan.catch(() => {
      if (this.#kept.get(key)?.plan === plan) this.#kept.delete(key);
    });
    const [oldest] = this.#kept.keys();
    if (this.#kept.size > KEPT_MAX && oldest !== undefined) this.#kept.delete(oldest);
    return plan;
  }
}

const planOf = ({ run, stops, dayStartMs, inventory }: RunDetail): Plan => ({
  run,
  stops: stops.map(({ station, name, departureS }, stop) => ({
    station,
    name,
    stop,
    departureMs: dayStartMs + departureS * 1_000,
  })),
  classes: inventory.map((each) => each.class),
});

/** @throws RailkvError STATION_MISMATCH when the run has no such stop */
export function stopOf({ run, stops }: Plan, stop: number): PlannedStop {
  const found = stops[stop];
  if (found !== undefined) return found;
  throw new RailkvError(
    'STATION_MISMATCH',
    `${run.train} has no stop ${stop}: its ${stops.length} stops are numbered from 0`,
  );
}
