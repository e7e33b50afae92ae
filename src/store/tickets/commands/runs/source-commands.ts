/** The commands ReportSource and ResolveSource, which keep a run off sale while it contradicts its source (`rules/trains/source-record.ts`). */
import type { pb } from '../../../../proto/index.js';
import { labelsHashOf, partHashesOf } from '../../../../rules/trains/plan-hash.js';
import { afterChoice, afterReport, type SourceRecord } from '../../../../rules/trains/source-record.js';
import { STOP_LABELS } from '../../../../rules/trains/stop-labels.js';
import { type Result, refuseCancelled } from '../../refusals.js';
import { type Stop, stopsOf } from '../../run-plan.js';
import { partsOf } from '../../runs/plan-source.js';
import type { Run } from '../../runs/run.js';
import type { Applying } from '../applying.js';
import { runNotFound } from '../purchase.js';
import { indexRun } from './operator-commands.js';

export function reportSource(at: Applying, run: Run, { source, plan, adopt }: pb.ReportSource): Result {
  if (run.plan === undefined) return runNotFound(at, run);
  if (run.plan.cancelled) return refuseCancelled(run.plan.reason);
  let record = run.sourceRecord;
  if (record.source !== '' && record.source !== source) return {};
  if (record.source === source || adopt) {
    const reported = plan
      ? partHashesOf({ ...plan, stops: stopsOf(plan.stops), timezone: plan.timezone })
      : undefined;
    record = { ...afterReport(record, partsOf(run.plan), reported), source };
  }
  if (plan) {
    moveDayStart(at, run, plan);
    const stops = stopsOf(plan.stops);
    const labelsHash = labelsHashOf(stops);
    // Labels that staff have changed stay until the source changes its own.
    if (labelsHash !== record.labelsHash) run.restate(run.plan.relabelled(withLabels(run.plan.stops, stops)));
    record = { ...record, labelsHash };
  }
  return store(at, run, record);
}

export function resolveSource(at: Applying, run: Run, { keepRun }: pb.ResolveSource): Result {
  if (run.plan === undefined) return runNotFound(at, run);
  if (run.plan.cancelled) return refuseCancelled(run.plan.reason);
  return store(at, run, afterChoice(run.sourceRecord, keepRun));
}

function store(at: Applying, run: Run, record: SourceRecord): Result {
  run.setSourceRecord(record);
  indexRun(at, run);
  at.state.line(run.line).dropUnusedPatterns(run.train);
  at.state.noteDue(run);
  return {};
}

/**
 * New time zone rules move the instant at which a day starts. The run keeps its local times, so this is no amendment. An opening time
 * moves too if the source's has moved by the same amount, because staff may have set any other.
 */
function moveDayStart(at: Applying, run: Run, { timezone, dayStartMs, sale: reported }: pb.Publish): void {
  const { presentPlan: plan, sale } = run;
  const shiftMs = dayStartMs - plan.dayStartMs;
  if (shiftMs === 0 || timezone === '' || timezone !== plan.timezone) return;
  run.restate(plan.startingAt(dayStartMs));
  if (sale === undefined) return;
  const opensMs = sale.opensMs.map((ms, stop) =>
    reported?.opensMs[stop] === ms + shiftMs ? ms + shiftMs : ms,
  );
  run.setSaleTimes({ ...sale, opensMs });
  at.state.onSaleTimes?.(run);
}

/** Gives the n-th call at each station the labels of the source's n-th call there. A stop that the source lacks keeps its own. */
function withLabels(stops: readonly Stop[], reported: readonly Stop[]): Stop[] {
  const calls = Map.groupBy(reported, ({ station }) => station);
  return stops.map((stop) => {
    const call = calls.get(stop.station)?.shift();
    return call
      ? { ...stop, ...Object.fromEntries(STOP_LABELS.map((label) => [label, call[label] ?? ''])) }
      : stop;
  });
}
