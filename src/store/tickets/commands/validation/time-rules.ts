/**
 * Validates the time zones and instants of a command, so that every reader can display them. Only the leader checks these rules,
 * before proposing, because replicas may have different time zone data, and because existing entries must apply as they always did.
 */

import type { pb } from '../../../../proto/index.js';
import { DAY_MS, LAST_INSTANT_MS } from '../../../../rules/dates.js';
import { isKnownZone } from '../../../../rules/zone-offsets.js';
import { STOP_TIME_S_MAX } from '../../limits.js';
import type { Problem } from './field-rules.js';

export function timeProblem({
  reportSource,
  publish = reportSource?.plan,
  amend,
  suspend,
  setSale,
  checked,
  notAfterMs,
}: pb.Command): Problem | undefined {
  if (publish) {
    if (publish.dayStartMs + 1_000 * STOP_TIME_S_MAX > LAST_INSTANT_MS)
      return {
        field: 'day_start_ms',
        message: 'is beyond the year 9999: give it in milliseconds since the epoch',
      };
    return (
      zoneProblem('timezone', publish.timezone) ??
      stopZonesProblem(publish.stops) ??
      secondsProblem('sale.opens_ms', publish.sale?.opensMs ?? [])
    );
  }
  if (amend) return stopZonesProblem(amend.stops) ?? secondsProblem('since_ms', [amend.sinceMs]);
  if (suspend) return secondsProblem('since_ms', [suspend.sinceMs]);
  if (setSale) return secondsProblem('sale.opens_ms', setSale.sale?.opensMs ?? []);
  // not_after_ms is at most minutes ahead of the leader's clock. The day allows for the clock of a device that checked offline.
  if (checked && checked.atMs > notAfterMs + DAY_MS)
    return { field: 'at_ms', message: 'is more than a day in the future: correct the clock of the device' };
  return undefined;
}

/** Instants with ten digits lie in 1970 as milliseconds, and between 2001 and 2286 as seconds. */
function secondsProblem(field: string, instantsMs: readonly number[]): Problem | undefined {
  const seconds = instantsMs.find((ms) => ms >= 1e9 && ms < 1e10);
  return seconds === undefined
    ? undefined
    : {
        field,
        message: `is ${seconds}, which is in 1970: give it in milliseconds since the epoch, not in seconds`,
      };
}

function stopZonesProblem(stops: readonly pb.StopTime[]): Problem | undefined {
  for (const [at, { timezone }] of stops.entries()) {
    const problem = zoneProblem(`stops[${at}].timezone`, timezone);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** An empty zone is valid. It means UTC for a run, and the run's zone for a stop. */
const zoneProblem = (field: string, zone: string | null | undefined): Problem | undefined =>
  !zone || isKnownZone(zone)
    ? undefined
    : { field, message: `is '${zone}', which is not an IANA time zone: use a name such as Europe/Berlin` };
