/**
 * How far a train had come when an amendment took effect. It is stored with the amendment instead of being recomputed, so that all
 * orders are treated alike, however long their adjustment takes.
 *
 * From CORRECTIONS_ENTRY_FORMAT on, an amendment is *dated*: it also stores when it took effect, and the delays that were known.
 * Its progress can then be moved back, by an earlier time or by a report that the train was later than assumed. It never moves
 * forward, because refunds cannot be undone.
 */

import type { pb } from '../../proto/index.js';
import { expectedAt, progressAt, type TrainProgress } from '../../rules/trains/expected-times.js';
import { type Delays, timedRun } from './delays.js';
import type { BoughtJourney, RunPlan } from './run-plan.js';

export const NOT_STARTED: TrainProgress = { stopsReached: 0, stopsLeft: 0 };

/** The fields of a dated amendment. Its own times play no part, because they apply only from `sinceMs` on. */
export function dated(
  sinceMs: number,
  before: RunPlan,
  delays: Delays | undefined,
  after: RunPlan,
): pb.AmendmentRow.$Properties {
  if (!after.continues(before)) return { ...NOT_STARTED, sinceMs };
  const known = delays?.arrivalS.length ? { arrivalS: delays.arrivalS, departureS: delays.departureS } : null;
  return {
    ...after.progressFrom(progressAt(timedRun(before, delays), sinceMs), before.version),
    sinceMs,
    delays: known,
  };
}

/**
 * Computes the progress of one amendment again, as if it had been entered with this time and after the present delays were
 * reported. A present delay counts only at a stop that has not been retimed since, because it is measured from the present times.
 */
function progressAgain(
  plan: RunPlan,
  version: number,
  sinceMs: number,
  delays: Delays | undefined,
): TrainProgress {
  const [before, { amendment, progress }] = [plan.at(version - 1), plan.at(version)];
  if (!plan.continues(before)) return progress;
  const delaysS = (time: 'arrivalS' | 'departureS'): number[] =>
    before.stops.map((stop, at) => {
      const now = plan.indexOf(at, before.version);
      const presentS = stop[time] === plan.stops[now]![time] ? (delays?.[time][now] ?? 0) : 0;
      return Math.max(presentS, amendment.delays?.[time]?.[at] ?? 0);
    });
  const run = timedRun(before, { arrivalS: delaysS('arrivalS'), departureS: delaysS('departureS') });
  const { stopsReached, stopsLeft } = plan.at(version).progressFrom(progressAt(run, sinceMs), before.version);
  return {
    stopsReached: Math.min(stopsReached, progress.stopsReached),
    stopsLeft: Math.min(stopsLeft, progress.stopsLeft),
  };
}

/** @returns the plan in which an amendment took effect at `sinceMs`, or `plan` itself unless that is earlier than recorded */
export function backdated(
  plan: RunPlan,
  version: number,
  sinceMs: number,
  delays: Delays | undefined,
): RunPlan {
  const { amendment } = plan.at(version);
  if (sinceMs >= (amendment.sinceMs || amendment.atMs || 0)) return plan;
  return plan.corrected(version, { ...progressAgain(plan, version, sinceMs, delays), sinceMs });
}

/** @returns the plan whose dated amendments take a new report of delays into account, or `plan` itself if none is affected */
export function withDelays(plan: RunPlan, delays: Delays): RunPlan {
  let next = plan;
  for (let version = 2; version <= plan.version; version += 1) {
    const { amendment, progress } = plan.at(version);
    if (!amendment.sinceMs || progress.stopsReached === 0) continue;
    const again = progressAgain(plan, version, amendment.sinceMs, delays);
    if (again.stopsReached < progress.stopsReached || again.stopsLeft < progress.stopsLeft)
      next = next.corrected(version, again);
  }
  return next;
}

/**
 * Whether a journey had ended when the amendment that created `plan` took effect. An earlier amendment may have moved the arrival
 * into the future after the passenger had arrived. The arrival time that this earlier amendment found then still counts.
 */
export function hadEnded(plan: RunPlan, order: BoughtJourney): boolean {
  const timedVersion = order.amended?.timedVersion ?? 1;
  const toStopIn = (version: number): number => plan.at(version).stretchOf(order).toStop;
  if (toStopIn(plan.version) < plan.progress.stopsReached) return true;
  for (let version = timedVersion + 1; version < plan.version; version += 1) {
    const { amendment, progress } = plan.at(version);
    if (toStopIn(version) >= progress.stopsReached) continue;
    const arrivalMs = expectedAt(
      timedRun(plan.at(version - 1), amendment.delays),
      toStopIn(version - 1),
      'arrivalS',
    );
    if (arrivalMs <= plan.amendment.sinceMs) return true;
  }
  return false;
}
