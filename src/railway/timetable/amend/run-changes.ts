/**
 * Turns the differences that an import found into amendments and cancellations: first a preview of their effects, then the commands.
 * Each command names the plan version that was previewed, so it is applied at most once and never overwrites a concurrent change.
 */
import {
  type Amendment,
  type AmendmentPreview,
  planHash,
  type RailkvClient,
  RailkvError,
  type RunKey,
  type RunPlan,
} from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import { compareText } from '../../../env/sorted.js';
import { differenceOf, IMPORT_REASON, isAmendedByStaff } from '../publish/plan-difference.js';
import { describeRunKey } from '../publish/published-runs.js';
import { coverRuns, plannedDayOf } from '../publish/room-cover.js';
import type { Tally } from '../publish/tally.js';

/** A preview reads every order of its run, so only a few are in progress at a time. */
const CALLS_IN_FLIGHT = 8;

export const HAS_DEPARTED = 'it has departed';

export const HAS_NO_SOURCE =
  'the feed lacks it, but it has no recorded source and may be an extra train: pass --adopt if such runs came from this feed, or use railkv run cancel';

export interface RunChange {
  readonly run: RunKey;
  /** Undefined if the run is to be cancelled. */
  readonly amendment: Amendment | undefined;
  /** The local date of the first departure after the amendment. */
  readonly day?: string;
  readonly summary: string;
  readonly effects: AmendmentPreview;
  /** Equal for two changes that would give the same run the same plan. */
  readonly key: string;
}

export interface SkippedChange {
  readonly run: RunKey;
  readonly why: string;
}

export interface RunChanges {
  readonly changes: readonly RunChange[];
  readonly skipped: readonly SkippedChange[];
}

/** Previews the changes that would make the cluster match the timetable. @throws RailkvError if the cluster does not respond */
export async function previewChanges(
  client: RailkvClient,
  { differing, cancelled, withoutSource }: Pick<Tally, 'differing' | 'cancelled' | 'withoutSource'>,
  nowMs: number,
): Promise<RunChanges> {
  const wanted = [...differing, ...cancelled.map((run) => ({ run, plan: undefined }))];
  const unknown = new Set(withoutSource.map(describeRunKey));
  return await collect(wanted, async ({ run, plan }) => {
    if (plan !== undefined) return await previewAmendment(client, run, plan, nowMs);
    return unknown.has(describeRunKey(run)) ? HAS_NO_SOURCE : await previewCancellation(client, run);
  });
}

async function previewCancellation({ tickets }: RailkvClient, run: RunKey): Promise<RunChange> {
  const effects = await tickets.previewCancelRun({ run, reason: IMPORT_REASON });
  return { run, amendment: undefined, summary: 'cancelled', effects, key: describeRunKey(run) };
}

/** @returns the change, or why it cannot be made */
async function previewAmendment(
  { tickets }: RailkvClient,
  run: RunKey,
  plan: RunPlan,
  nowMs: number,
): Promise<RunChange | string> {
  const present = await tickets.run(run, { read: 'linearizable' });
  const first = present.stops.find(({ boarding }) => boarding !== 'none');
  if (present.dayStartMs + 1_000 * (first?.departureS ?? 0) <= nowMs) return HAS_DEPARTED;
  if (isAmendedByStaff(present)) return 'both the staff and the timetable have changed it: amend it by hand';
  if (present.dayStartMs !== plan.dayStartMs || present.timezone !== plan.timezone)
    return 'the time zone of a run cannot be amended';
  const { summary, ...fields } = differenceOf(present, plan);
  const amendment = { run, baseVersion: present.planVersion, reason: IMPORT_REASON, ...fields };
  const effects = await tickets.previewAmend(amendment);
  return {
    run,
    amendment,
    day: plannedDayOf(plan),
    summary,
    effects,
    key: `${describeRunKey(run)} ${planHash(plan)}`,
  };
}

/**
 * Applies previewed changes. A run that then leaves on the date of a waiting room is added to that room.
 * @returns the changes that were made, and those that the cluster refused
 * @throws RailkvError if the cluster does not respond. Some changes may have been made, and the next import finds the others.
 */
export async function applyChanges(
  client: RailkvClient,
  changes: readonly RunChange[],
  nowMs: number,
): Promise<RunChanges> {
  const { tickets } = client;
  const applied = await collect(changes, async (change) => {
    const { run, amendment, effects } = change;
    if (amendment !== undefined) await tickets.amend(amendment);
    else await tickets.cancelRun({ run, reason: IMPORT_REASON, baseVersion: effects.planVersion });
    return change;
  });
  const moved = applied.changes.flatMap(({ run, day = run.date }) => (day === run.date ? [] : { run, day }));
  if (moved.length > 0) await coverRuns(client, moved, nowMs);
  return applied;
}

/** Calls `work` for each run. A refusal skips that run only. */
async function collect<T extends { readonly run: RunKey }>(
  items: readonly T[],
  work: (item: T) => Promise<RunChange | string>,
): Promise<RunChanges> {
  const changes: RunChange[] = [];
  const skipped: SkippedChange[] = [];
  await inParallel(items, CALLS_IN_FLIGHT, async (item) => {
    const result = await work(item).catch((error: unknown) => {
      if (isRefusal(error)) return `${error.message} (${error.reason})`;
      throw error;
    });
    if (typeof result === 'string') skipped.push({ run: item.run, why: result });
    else changes.push(result);
  });
  return { changes: changes.sort(byDate), skipped: skipped.sort(byDate) };
}

const isRefusal = (error: unknown): error is RailkvError =>
  error instanceof RailkvError &&
  (error.reason === 'RUN_CHANGING' || (error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED'));

const byDate = (a: { readonly run: RunKey }, b: { readonly run: RunKey }): number =>
  compareText(a.run.date, b.run.date) || compareText(describeRunKey(a.run), describeRunKey(b.run));
