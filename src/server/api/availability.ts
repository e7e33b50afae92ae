/** Serves `Tickets.ReadAvailability`: one stale read of many local replicas. It wakes no group, and an unchanged group costs no lookup. */
import protobuf from 'protobufjs/minimal.js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { AVAILABILITY_MAX } from '../../rules/trains/stop-pairs.js';
import { availabilityOf, runsAfter } from '../../store/tickets/reads/availability.js';
import type { RunRevision } from '../../store/tickets/reads/changed-runs.js';
import type { TicketReplica } from '../host/commands/proposals.js';
import type { AvailabilityCache } from './availability-cache.js';
import { ageOf, type PreparedRead, type ReadingCore, readTickets } from './reads.js';

/** A response ends with the run that brings it to this size. */
const BYTES_MAX = 512 * 1_024;
/** The protobuf tags of `ReadAvailabilityResponse.groups` and `GroupAvailability.runs`. */
const TAG = { groups: 0x0a, runs: 0x3a } as const;

interface Page {
  readonly head: pb.GroupAvailability.$Properties;
  /** Each is an encoded RunAvailability. */
  readonly runs: readonly Uint8Array[];
}

/** The part of a response's limits that its groups have not used yet. */
interface Budget {
  runs: number;
  bytes: number;
}

/** Returns an encoded ReadAvailabilityResponse. @throws RailkvError INVALID_REQUEST */
export async function readAvailability(
  core: ReadingCore,
  cache: AvailabilityCache,
  request: pb.ReadAvailabilityRequest,
  deadlineMs: number,
): Promise<Buffer> {
  const [cursors, dates] = [request.cursors, new Set(request.dates)];
  const max = AVAILABILITY_MAX;
  if (cursors.length > max.groups || dates.size > max.dates)
    throw new RailkvError(
      'INVALID_REQUEST',
      `the request has ${cursors.length} groups and ${dates.size} dates: send at most ${max.groups} and ${max.dates}`,
    );
  const budget = { runs: Math.min(request.limit || max.runs, max.runs), bytes: BYTES_MAX };
  const groups: Page[] = [];
  const read = async (cursor: pb.AvailabilityCursor): Promise<void> => {
    try {
      const routed = new pb.Routed({ group: cursor.group });
      const { value } = await readTickets(
        core,
        { routed },
        deadlineMs,
        pager(core, cache, cursor, dates, budget),
      );
      if (value !== undefined) groups.push(value);
    } catch (error) {
      // The group is left out, and the caller asks another replica.
      if (!(error instanceof RailkvError)) throw error;
    }
  };
  const reads: Promise<void>[] = [];
  for (const cursor of cursors) {
    const replica = core.registry.tickets(cursor.group)?.replica;
    if (replica === undefined) continue;
    replica.catchUp();
    const isUnchanged = !cursor.nextRun && cursor.revision === replica.machine.state.revisions.last;
    if (isUnchanged && cursor.revision && isReadable(replica))
      groups.push(pageOf(core, replica, [], undefined));
    else reads.push(read(cursor));
  }
  await Promise.all(reads);
  return encodeResponse(groups, core.view.revision);
}

function encodeResponse(groups: readonly Page[], placementRevision: number): Buffer {
  const writer = protobuf.Writer.create();
  for (const { head, runs } of groups) {
    pb.GroupAvailability.encode(head, writer.uint32(TAG.groups).fork());
    for (const run of runs) writer.uint32(TAG.runs).bytes(run);
    writer.ldelim();
  }
  return Buffer.from(pb.ReadAvailabilityResponse.encode({ placementRevision }, writer).finish());
}

/** A group that has runs but no revisions yet cannot report its changes. During a split, the rows do not match the range. */
const isReadable = ({ closed, machine: { state, splitOrdered } }: TicketReplica): boolean =>
  !closed &&
  splitOrdered === undefined &&
  (state.revisions.isCounting || state.groupLines.names.length === 0);

function pager(
  core: ReadingCore,
  cache: AvailabilityCache,
  cursor: pb.AvailabilityCursor,
  dates: ReadonlySet<string>,
  budget: Budget,
): (replica: TicketReplica) => PreparedRead<Page | undefined> {
  let changed: RunRevision[] = [];
  /** One element for each run that the page may return, which is undefined if the run has to be opened. */
  let cached: (Uint8Array | undefined)[] = [];
  return (replica) => ({
    missing() {
      const { state } = replica.machine;
      const missing = state.missingResident();
      if (missing.length > 0 || !isReadable(replica)) return missing;
      changed = runsAfter(state, cursor, dates);
      const taken = changed.slice(0, budget.runs + cached.length);
      budget.runs += cached.length - taken.length;
      cached = taken.map((run) => cache.get(replica.machine, run));
      return state.missingRuns(
        taken.filter((_, at) => cached[at] === undefined).map(({ bucket }) => bucket),
        'scan',
      );
    },
    read() {
      if (!isReadable(replica)) return undefined;
      const encode = (run: RunRevision): Uint8Array => {
        const encoded = pb.RunAvailability.encode(availabilityOf(replica.machine.state, run)).finish();
        cache.set(replica.machine, run, encoded);
        return encoded;
      };
      const runs: Uint8Array[] = [];
      while (runs.length < cached.length && budget.bytes > 0) {
        const run = cached[runs.length] ?? encode(changed[runs.length]!);
        budget.bytes -= run.length;
        runs.push(run);
      }
      return pageOf(core, replica, runs, changed[runs.length]);
    },
  });
}

function pageOf(
  core: ReadingCore,
  replica: TicketReplica,
  runs: Page['runs'],
  next: RunRevision | undefined,
): Page {
  const { revisions, groupLines } = replica.machine.state;
  let retiredUntil = '';
  for (const line of groupLines.values())
    if (line.retiredUntil > retiredUntil) retiredUntil = line.retiredUntil;
  const head = {
    next: { group: replica.group, revision: next?.revision ?? revisions.last, nextRun: next?.bucket ?? '' },
    revision: revisions.last,
    rangeVersion: replica.meta.epoch.rangeVersion,
    recoveryEpoch: replica.meta.recoveryEpoch,
    ageMs: ageOf(core, replica),
    retiredUntil,
  };
  return { head, runs };
}
