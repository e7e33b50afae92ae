/**
 * The two stages of a cancellation that a realtime feed reports. Feeds often take a cancellation back, and a refund cannot be undone,
 * so the run is first only suspended. It is cancelled only if the follower has seen that the feed still cancels it at its arrival.
 * Otherwise the train may have run, so a person decides. The follower never ends or confirms a suspension that a person has made.
 *
 * A through train that is cancelled only in its middle is suspended too, because dropping stops cannot end the journeys across that
 * gap. Only a person cancels such a run, because its other passengers travel.
 */

import type { RunDetail, RunKey, RunSummary, StopTime } from '../../../client/index.js';
import { beforeStartMs, expectedAt } from '../../../rules/trains/expected-times.js';
import { runPath } from '../../../rules/trains/run-path.js';
import { STABLE_FOR_MS } from '../amend/cancellation-limit.js';
import { isServed } from '../publish/plan-difference.js';
import type { RunState } from './run-states.js';
import type { RunChange, Tickets } from './run-updates.js';

/** A suspended run is cancelled this long after its last expected arrival. */
const AFTER_ARRIVAL_MS = 30 * 60_000;
/** A feed drops a trip when it is over, so a snapshot from this long before the arrival counts as its last word. */
const LAST_WORD_MS = 5 * 60_000;
/** The reason that passengers are given. */
const CANCELLED_REASON = 'The railway has cancelled this train';
/** It is stored with the run, and marks the suspension as the feed's, so it must not be reworded. */
const SUSPENDED_REASON = "The railway's realtime information lists this train as cancelled";
/** The start of the reason for a gap. It is stored with the run, and marks the suspension as one for a gap, so it must not be reworded. */
const GAP_REASON = 'The train is cancelled only from ';

export const isForGap = ({ suspension }: RunDetail): boolean =>
  suspension?.reason.startsWith(GAP_REASON) === true;

export const isSuspendedByPerson = (run: RunDetail): boolean =>
  run.suspension !== undefined && run.suspension.reason !== SUSPENDED_REASON && !isForGap(run);

interface Pending {
  readonly run: RunKey;
  /** Whether a person has lifted the suspension. Only the feed taking the cancellation back is then of interest. */
  readonly isLifted?: boolean;
}

/**
 * When a cancellation from the feed takes effect. CANCELED removes the whole trip, so that is before the first departure, unless a
 * report of delays has shown the train on its way since. Journeys that had ended by that report are not refunded.
 */
function effectiveMs(run: RunDetail): number {
  return Math.max(beforeStartMs(run), run.delays?.asOfMs ?? 0);
}

const arrivalOf = (run: RunDetail): number => expectedAt(run, run.stops.findLastIndex(isServed), 'arrivalS');

/** A cancellation that is first reported after the arrival must still last for a while, so that one wrong snapshot refunds nobody. */
function confirmedMs(run: RunDetail, reportedMs: number): number {
  return Math.max(arrivalOf(run) + AFTER_ARRIVAL_MS, reportedMs + STABLE_FOR_MS);
}

/** The time from which a snapshot that cancels the run shows that the train has not run. */
function provenMs(run: RunDetail, reportedMs: number): number {
  const arrivalMs = arrivalOf(run);
  return (reportedMs <= arrivalMs ? arrivalMs : reportedMs + STABLE_FOR_MS) - LAST_WORD_MS;
}

export const cancellation = (tickets: Tickets, run: RunDetail): RunChange => ({
  change: 'cancelled',
  refunds: true,
  send: () =>
    tickets.cancelRun({
      run: run.run,
      baseVersion: run.planVersion,
      reason: CANCELLED_REASON,
      sinceMs: (isForGap(run) ? undefined : run.suspension?.sinceMs) ?? effectiveMs(run),
    }),
});

/** The runs for which the feed's last word is CANCELED, and that are not cancelled yet. */
export class PendingCancellations {
  readonly #pending = new Map<string, Pending>();
  /** The time of the latest snapshot that cancelled each pending run. A new process does not know it. */
  readonly #seenMs = new Map<string, number>();

  /** The runs that await their cancellation, whether or not the feed still lists them. */
  get runs(): RunKey[] {
    return [...this.#pending.values()].filter(({ isLifted }) => !isLifted).map(({ run }) => run);
  }

  has(run: RunKey): boolean {
    return this.#pending.has(runPath(run));
  }

  forget(run: RunKey): void {
    this.#pending.delete(runPath(run));
    this.#seenMs.delete(runPath(run));
  }

  /** Records the pending runs that a snapshot cancels. */
  observe(states: Iterable<RunState>, atMs: number): void {
    for (const { planned, cancelled, mayBeCancelled } of states)
      if ((cancelled || mayBeCancelled) && this.has(planned.run))
        this.#seenMs.set(runPath(planned.run), atMs);
  }

  /** Takes over a run that the cluster lists, if it is suspended or its suspension is lifted. */
  adopt({ run, suspended, suspensionLifted }: RunSummary): void {
    if (suspended ?? suspensionLifted)
      this.#pending.set(runPath(run), { run, isLifted: suspensionLifted === true });
  }

  /** Ends the suspension of a run that the feed shows as running. @returns whether the run was suspended */
  async takeBack(tickets: Tickets, { planned: { run: key }, mayHaveGap }: RunState): Promise<boolean> {
    const run = await tickets.run(key, { read: 'linearizable' });
    const { suspension, suspensionLifted } = run;
    if (mayHaveGap && (isForGap(run) || suspensionLifted)) return false;
    const isOwn = !isSuspendedByPerson(run);
    if (isOwn && (suspension ?? suspensionLifted)) await tickets.resumeRun(key);
    this.forget(key);
    return isOwn && suspension !== undefined;
  }

  /** Returns the suspension of a run with a gap, unless it has one already or no journey leads across the gap. */
  suspendingForGap(tickets: Tickets, run: RunDetail, { planned, gap }: RunState): RunChange | undefined {
    const [from, to] = gap === undefined ? [] : [planned.stops[gap.from], planned.stops[gap.to]];
    if (from === undefined || to === undefined || run.suspension || run.suspensionLifted) return undefined;
    const indexOf = ({ station }: StopTime): number =>
      run.stops.findIndex((stop) => stop.station === station);
    const isCrossed =
      run.stops.some(({ boarding }, at) => boarding !== 'none' && at <= indexOf(from)) &&
      run.stops.some(({ alighting }, at) => alighting !== 'none' && at >= indexOf(to));
    const reason = `${GAP_REASON}${from.name} to ${to.name}`;
    const send = async (): Promise<void> => {
      await tickets.suspendRun({ run: run.run, reason, sinceMs: run.dayStartMs + 1000 * from.departureS });
      this.#pending.set(runPath(run.run), { run: run.run });
    };
    return isCrossed ? { change: 'suspended', refunds: false, send } : undefined;
  }

  /**
   * Returns the next stage of a run's cancellation, `undecided` if a person has to decide, or undefined if nothing is due.
   * @param suspends whether the present snapshot is a reason to suspend the run
   */
  nextStage(
    tickets: Tickets,
    run: RunDetail,
    suspends: boolean,
    nowMs: number,
  ): RunChange | 'undecided' | undefined {
    const { run: key, suspensionLifted } = run;
    // The suspension for a gap is never confirmed. It is replaced if the feed cancels the whole run.
    if (isForGap(run) && !suspends) return undefined;
    const suspension = isForGap(run) ? undefined : run.suspension;
    const name = runPath(key);
    if (suspension ?? suspensionLifted)
      this.#pending.set(name, { run: key, isLifted: suspension === undefined });
    else this.forget(key);
    if (run.cancelled || suspensionLifted) return undefined;
    const reportedMs = suspension?.atMs;
    if (reportedMs !== undefined && nowMs >= confirmedMs(run, reportedMs))
      return (this.#seenMs.get(name) ?? 0) >= provenMs(run, reportedMs)
        ? cancellation(tickets, run)
        : 'undecided';
    if (suspension !== undefined || !suspends) return undefined;
    const send = async (): Promise<void> => {
      if (isForGap(run)) await tickets.resumeRun(key);
      await tickets.suspendRun({ run: key, reason: SUSPENDED_REASON, sinceMs: effectiveMs(run) });
      this.#pending.set(name, { run: key });
    };
    return { change: 'suspended', refunds: false, send };
  }
}
