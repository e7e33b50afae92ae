/**
 * Finds the parts of a valid plan that contradict each other. Only the leader checks these rules, before proposing, because replicas
 * may have different time zone data, and because existing entries must apply as they always did.
 */

import { pb } from '../../../../proto/index.js';
import { saleOpensMs } from '../../../../rules/trains/sale-window.js';
import { dayStartMs } from '../../../../rules/zone-offsets.js';
import type { Problem } from './field-rules.js';

type Stops = readonly pb.StopTime[];

/** The days of the world's time zones begin from 14 hours before that of UTC to 12 hours after it. */
const EARLIEST_ZONE_MS = -14 * 3_600_000;
const LATEST_ZONE_MS = 12 * 3_600_000;

export function planContradiction({ publish, amend, reportSource }: pb.Command): Problem | undefined {
  if (reportSource?.plan) return dayProblem(reportSource.plan, reportSource.run);
  if (publish)
    return dayProblem(publish, publish.run) ?? stationProblem(publish.stops) ?? journeyProblem(publish);
  return amend ? stationProblem(amend.stops) : undefined;
}

/** A plan without a zone may count from the start of its date in any zone. */
function dayProblem(
  { timezone, dayStartMs: givenMs }: pb.Publish,
  run: pb.RunKey | null | undefined,
): Problem | undefined {
  const date = run?.date ?? '';
  const startMs = dayStartMs(date, timezone);
  const offMs = givenMs - startMs;
  if (timezone ? offMs === 0 : offMs >= EARLIEST_ZONE_MS && offMs <= LATEST_ZONE_MS) return undefined;
  return {
    field: 'day_start_ms',
    message: `is ${instant(givenMs)}, but the day ${date} in ${timezone || 'UTC'} starts at ${instant(startMs)}, which is noon minus 12 hours: omit dayStartMs in the SDK, or pass that time. If railkv computed the value, the sender and the leader have different time zone data: run the same release of Node.js on both`,
  };
}

const instant = (ms: number): string => `${ms} (${new Date(ms).toISOString()})`;

function stationProblem(stops: Stops): Problem | undefined {
  const zones = new Map<string, string>();
  for (const [at, { station, timezone }] of stops.entries()) {
    if (!station || !timezone) continue;
    const earlier = zones.get(station) ?? timezone;
    if (earlier !== timezone)
      return {
        field: `stops[${at}].timezone`,
        message: `is ${timezone}, but an earlier stop at ${station} has ${earlier}: give the station one time zone`,
      };
    zones.set(station, timezone);
  }
  return undefined;
}

/** Refuses a run of which no ticket could ever be sold. An amendment may leave no journey, because a train can end at its first stop. */
function journeyProblem({ stops, sale, dayStartMs: startMs }: pb.Publish): Problem | undefined {
  const { STOP_USE_NONE } = pb.StopUse;
  const last = stops.findLastIndex(({ alighting }) => alighting !== STOP_USE_NONE);
  const origins = [...stops.entries()].filter(
    ([at, { boarding }]) => at < last && boarding !== STOP_USE_NONE,
  );
  if (origins.length === 0)
    return {
      field: 'stops',
      message: 'allow no journey: let passengers board at a stop before one at which they may alight',
    };
  const isEverOnSale = origins.some(
    ([at, { departureS }]) =>
      saleOpensMs(sale, at) < startMs + 1_000 * (departureS - (sale?.closesBeforeS ?? 0)),
  );
  return isEverOnSale
    ? undefined
    : {
        field: 'sale.opens_ms',
        message: 'is after the end of the sale at every stop: open the sale earlier',
      };
}
