/** The commands of the railway operator: Publish and SetSale. */

import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import { type Result, refuse } from '../refusals.js';
import type { Run } from '../runs/run.js';
import type { ApplyingCommand } from './applying.js';
import { runNotFound } from './purchase.js';

/** Publishing the same plan again succeeds and changes nothing. A different plan for the same run is rejected. */
export function publish(at: ApplyingCommand, run: Run, plan: pb.Publish.$Properties): Result {
  if (run.plan !== undefined) return run.plan.sameAs(plan) ? {} : refuse('RUN_EXISTS');
  run.publish(plan);
  const index = at.state.line(run.line);
  index.addRun(run.train, run.date, (run.plan as Run['plan']) ?? fail('the run was just published'));
  at.state.addLine(run.line);
  at.state.runs.touch(run);
  at.state.touch(index);
  at.events?.add(pb.EventKind.EVENT_KIND_PUBLISHED, run, at.caller);
  return {};
}

export function setSale(at: ApplyingCommand, run: Run, command: pb.SetSale.$Properties): Result {
  if (run.plan === undefined) return runNotFound(at, run);
  const open = command.open ?? false;
  if (open !== run.closed) return {};
  run.setSale(open);
  at.state.runs.touch(run);
  const kind = open ? pb.EventKind.EVENT_KIND_SALE_OPENED : pb.EventKind.EVENT_KIND_SALE_CLOSED;
  at.events?.add(kind, run, at.caller);
  return {};
}
