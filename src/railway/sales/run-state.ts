/** How late and how full a run is, and how a person's report changes its delays. The CLI, the console and the staff site share these. */
import { RailkvError, type RunDetail, type StopDelay } from '../../client/index.js';
import {
  type BackwardTime,
  backwardTime,
  progressAt,
  takesTrainDelay,
} from '../../rules/trains/expected-times.js';
import { sum } from './rules/refund-quote.js';

export const ON_TIME: StopDelay = { arrivalS: 0, departureS: 0 };

/** Returns the largest delay at any stop, in whole minutes. */
export function delayMinutesOf({ delays }: RunDetail): number {
  const seconds = (delays?.stops ?? []).flatMap(({ arrivalS, departureS }) => [arrivalS, departureS]);
  return Math.floor(Math.max(0, ...seconds) / 60);
}

/** Counts the seats of all classes on one segment, which by default is the one with the most sold seats. */
export function seatsOf(
  { inventory, stops }: RunDetail,
  segment?: number,
): { sold: number; published: number } {
  const sold = stops.map((_, at) => sum(inventory.map((each) => each.sold[at] ?? 0)));
  return {
    sold: segment === undefined ? Math.max(0, ...sold) : (sold[segment] ?? 0),
    published: sum(inventory.map((each) => each.published)),
  };
}

/** Whether the cluster has refused a change because the run is due to have left, and the change does not state when it took effect. */
export const needsSince = (error: unknown): boolean =>
  error instanceof RailkvError &&
  error.reason === 'INVALID_AMENDMENT' &&
  error.metadata['field'] === 'since_ms';

export interface GivenDelay {
  readonly delayS: number;
  /** False for a delay of the whole train, which names no stop. */
  readonly isNamed: boolean;
}

/**
 * Applies each given delay from its stop on. A delay of the whole train does not make it later at stops that it has passed, because
 * journeys that have ended would become refundable.
 * @param given The delays by the index of their first stop.
 * @returns The delay at each stop, and the names of the passed stops whose times were `kept` or `moved`. The caller must refuse
 *   a result with a `backward` time.
 */
export function applyDelays(
  run: RunDetail,
  given: ReadonlyMap<number, GivenDelay>,
  nowMs: number,
): { stops: StopDelay[]; kept: string[]; moved: string[]; backward: BackwardTime | undefined } {
  const progress = progressAt(run, nowMs);
  const passed = { kept: new Set<string>(), moved: new Set<string>() };
  let current: GivenDelay | undefined;
  const stops = run.stops.map(({ name, boarding }, at) => {
    current = given.get(at) ?? current;
    const stored = run.delays?.stops[at] ?? ON_TIME;
    if (current === undefined) return stored;
    const { delayS, isNamed } = current;
    const delayOf = (time: keyof StopDelay): number => {
      if (delayS <= stored[time] || takesTrainDelay(progress, at, time, boarding !== 'none')) return delayS;
      passed[isNamed ? 'moved' : 'kept'].add(name);
      return isNamed ? delayS : stored[time];
    };
    return { arrivalS: delayOf('arrivalS'), departureS: delayOf('departureS') };
  });
  const isServed = (at: number): boolean =>
    run.stops[at]?.boarding !== 'none' || run.stops[at].alighting !== 'none';
  const backward = backwardTime({ ...run, delays: { stops } }, isServed);
  return { stops, kept: [...passed.kept], moved: [...passed.moved], backward };
}
