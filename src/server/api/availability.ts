/** Serves `Tickets.ReadAvailability`: one stale read of many local replicas. It wakes no group, and an unchanged group costs no lookup. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { AVAILABILITY_MAX } from '../../proto/stop-pairs.js';
import { availabilityOf, runsAfter } from '../../store/tickets/reads/availability.js';
import type { RunRevision } from '../../store/tickets/runs/line-index.js';
import type { TicketReplica } from '../host/commands/proposals.js';
import type { NodeCore } from '../host/node/node-core.js';
import { ageOf, type PreparedRead, readTickets } from './reads.js';

/** A response ends at about this many seat counts, which take at most 600 kB. */
const COUNTS_MAX = 200_000;

type Page = pb.GroupAvailability.$Properties;

/** The part of a response's limits that its groups have not used yet. */
interface Budget {
  runs: number;
  counts: number;
}

/** @throws RailkvError INVALID_REQUEST */
export async function readAvailability(
  core: NodeCore,
  request: pb.ReadAvailabilityRequest.$Properties,
  deadlineMs: number,
): Promise<pb.ReadAvailabilityResponse.$Properties> {
  const [cursors, dates] = [request.cursors ?? [], new Set(request.dates)];
  const max = AVAILABILITY_MAX;
  if (cursors.length > max.groups || dates.size > max.dates)
    throw new RailkvError(
      'INVALID_REQUEST',
      `the request has ${cursors.length} groups and ${dates.size} dates: send at most ${max.groups} and ${max.dates}`,
    );
  const budget = { runs: Math.min(request.limit || max.runs, max.runs), counts: COUNTS_MAX };
  const groups: Page[] = [];
  const read = async (cursor: pb.AvailabilityCursor.$Properties): Promise<void> => {
    try {
      const routed = { group: cursor.group ?? 0 };
      const { value } = await readTickets(core, { routed }, deadlineMs, pager(core, cursor, dates, budget));
      if (value !== undefined) groups.push(value);
    } catch (error) {
      // The group is left out, and the caller asks another replica.
      if (!(error instanceof RailkvError)) throw error;
    }
  };
  const reads: Promise<void>[] = [];
  for (const cursor of cursors) {
    const replica = core.registry.tickets(cursor.group ?? 0)?.replica;
    if (replica === undefined) continue;
    replica.catchUp();
    const isUnchanged = !cursor.nextRun && cursor.revision === replica.machine.state.revisions.last;
    if (isUnchanged && cursor.revision && isReadable(replica))
      groups.push(pageOf(core, replica, [], undefined));
    else reads.push(read(cursor));
  }
  await Promise.all(reads);
  return { groups, placementRevision: core.view.revision };
}

/** A group that has runs but no revisions yet cannot report its changes. During a split, the rows do not match the range. */
const isReadable = ({ closed, machine: { state, splitOrdered } }: TicketReplica): boolean =>
  !closed &&
  splitOrdered === undefined &&
  (state.revisions.isCounting || state.groupLines.names.length === 0);

function pager(
  core: NodeCore,
  cursor: pb.AvailabilityCursor.$Properties,
  dates: ReadonlySet<string>,
  budget: Budget,
): (replica: TicketReplica) => PreparedRead<Page | undefined> {
  let changed: RunRevision[] = [];
  let taken = 0;
  return (replica) => ({
    missing() {
      const { state } = replica.machine;
      const missing = state.missingResident();
      if (missing.length > 0 || !isReadable(replica)) return missing;
      changed = runsAfter(state, cursor, dates);
      budget.runs += taken;
      taken = Math.min(changed.length, budget.runs);
      budget.runs -= taken;
      return state.missingRuns(
        changed.slice(0, taken).map(({ bucket }) => bucket),
        'scan',
      );
    },
    read() {
      if (!isReadable(replica)) return undefined;
      const runs: pb.RunAvailability.$Properties[] = [];
      while (runs.length < taken && budget.counts > 0) {
        const run = availabilityOf(replica.machine.state, changed[runs.length]!);
        for (const { seatsLeft } of run.classes ?? []) budget.counts -= seatsLeft?.length ?? 0;
        runs.push(run);
      }
      return pageOf(core, replica, runs, changed[runs.length]);
    },
  });
}

function pageOf(
  core: NodeCore,
  replica: TicketReplica,
  runs: pb.RunAvailability.$Properties[],
  next: RunRevision | undefined,
): Page {
  const { revisions, groupLines } = replica.machine.state;
  let retiredUntil = '';
  for (const line of groupLines.names)
    if (groupLines.retiredUntil(line) > retiredUntil) retiredUntil = groupLines.retiredUntil(line);
  return {
    next: { group: replica.group, revision: next?.revision ?? revisions.last, nextRun: next?.bucket ?? '' },
    revision: revisions.last,
    rangeVersion: replica.meta.epoch.rangeVersion,
    recoveryEpoch: replica.meta.recoveryEpoch,
    ageMs: ageOf(core, replica),
    retiredUntil,
    runs,
  };
}
