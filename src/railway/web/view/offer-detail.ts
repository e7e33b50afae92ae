/** One offer with all stops of its train, and the reasons for which an offer's id is not valid any more. */
import {
  RailkvError,
  type RunDelays,
  type RunDetail,
  type RunKey,
  type StopDelay,
  type StopUse,
  type Trip,
} from '../../../client/index.js';
import type { PricedOffer } from '../../sales/search/search.js';

export interface JourneyStop {
  /** The index of the stop in the run. */
  readonly stop: number;
  readonly station: string;
  readonly name: string;
  readonly timezone: string;
  readonly arrivalMs: number;
  readonly departureMs: number;
  readonly boarding?: StopUse;
  readonly alighting?: StopUse;
  /** Present if the train is late at this stop. */
  readonly delay?: StopDelay;
}

export interface OfferDetail extends PricedOffer {
  /** All stops of the run. The journey is the part from `from.stop` to `to.stop`. */
  readonly stops: readonly JourneyStop[];
  /** The reason of the run's latest amendment, if it has been amended. */
  readonly amended?: string;
}

type RunTimes = Pick<RunDetail, 'stops' | 'dayStartMs' | 'timezone'> & {
  readonly delays?: RunDelays | undefined;
};

export function journeyStops({ stops, dayStartMs, timezone, delays }: RunTimes): JourneyStop[] {
  return stops.map(({ arrivalS, departureS, ...stop }, at) => {
    const delay = delays?.stops[at];
    return {
      ...stop,
      stop: at,
      timezone: stop.timezone || timezone,
      arrivalMs: dayStartMs + 1_000 * arrivalS,
      departureMs: dayStartMs + 1_000 * departureS,
      ...(delay && delay.arrivalS + delay.departureS > 0 && { delay }),
    };
  });
}

export const notServed = ({ run, from, to }: Trip): RailkvError =>
  new RailkvError(
    'STATION_MISMATCH',
    `train ${run.train} does not serve ${from.station} to ${to.station} at these stops: search again`,
  );

export const runCancelled = ({ train }: RunKey, why: string | undefined): RailkvError =>
  new RailkvError('RUN_CANCELLED', `train ${train} is cancelled`, { metadata: { ...(why && { why }) } });
