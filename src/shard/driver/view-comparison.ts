/**
 * Decides whether a node or a group has changed in a way that the scheduler must check again. Each table has a row for every field
 * of its type, so a new field does not compile until it is compared or ignored here.
 */

import type { StatedCondition } from '../../rules/cluster/node-condition.js';
import type { ViewGroup, ViewMember, ViewNode, ViewOperator, ViewPin } from './scheduler-view.js';

type LoadField = 'commandsPerSecond' | 'keyReadsPerSecond' | 'splitKey' | 'oversizedBytes';
type Same<T> = (a: T, b: T) => boolean;

/** Two absent values are the same. Each row reads its own field, because access by a variable key is several times slower. */
function sameBy<T>(table: Record<keyof T, Same<T> | 'ignored'>): Same<T | undefined> {
  const rows = Object.values<Same<T> | 'ignored'>(table).filter((row) => row !== 'ignored');
  return (a, b) => (a === undefined || b === undefined ? a === b : rows.every((same) => same(a, b)));
}

const sameList = <T>(a: readonly T[], b: readonly T[], same: Same<T | undefined> = Object.is): boolean =>
  a.length === b.length && a.every((each, at) => same(each, b[at]));

const sameCondition = sameBy<StatedCondition>({
  faults: (a, b) => sameList(a.faults, b.faults, (x, y) => x?.reason === y?.reason),
  unreachable: (a, b) => sameList(a.unreachable, b.unreachable),
  clockDiffers: (a, b) => sameList(a.clockDiffers, b.clockDiffers),
  clockAgrees: (a, b) => sameList(a.clockAgrees, b.clockAgrees),
  canAcknowledge: 'ignored', // Decisions use the faults instead of these two summaries.
  shouldLead: 'ignored',
  syncMs: 'ignored', // It changes with every report, as do the times of the faults.
});

/** Ignores the fields that come from the state of group 0, because that lists its changed nodes itself. */
export const sameReportedFacts = sameBy<Omit<ViewNode, 'node' | 'zone' | 'host' | 'state' | 'health'>>({
  lowOnDisk: (a, b) => a.lowOnDisk === b.lowOnDisk,
  lost: (a, b) => a.lost === b.lost,
  oversized: (a, b) => sameList(a.oversized ?? [], b.oversized ?? []),
  condition: (a, b) => sameCondition(a.condition, b.condition),
});

const sameMember = sameBy<ViewMember>({
  node: (a, b) => a.node === b.node,
  replica: (a, b) => a.replica === b.replica,
  learner: (a, b) => a.learner === b.learner,
  damaged: (a, b) => a.damaged === b.damaged,
  caughtUp: (a, b) => a.caughtUp === b.caughtUp,
  lagging: (a, b) => a.lagging === b.lagging,
  unreachable: (a, b) => a.unreachable === b.unreachable,
});

const samePin = sameBy<ViewPin>({
  untilMs: (a, b) => a.untilMs === b.untilMs,
  chosen: 'ignored',
  avoided: 'ignored',
});

const sameOperator = sameBy<ViewOperator>({
  id: (a, b) => a.id === b.id,
  steps: (a, b) => a.steps.length === b.steps.length,
  kind: 'ignored',
  doing: 'ignored',
});

/** Whether two versions of a group differ at most in their load statistics, on which no per-node total and no checker depends. */
export const onlyLoadDiffers = sameBy<Omit<ViewGroup, 'group' | LoadField>>({
  leader: (a, b) => a.leader === b.leader,
  preferred: (a, b) => a.preferred === b.preferred,
  leaderZone: (a, b) => a.leaderZone === b.leaderZone,
  wanted: (a, b) => a.wanted === b.wanted,
  ackQuorum: (a, b) => a.ackQuorum === b.ackQuorum,
  wantedAckQuorum: (a, b) => a.wantedAckQuorum === b.wantedAckQuorum,
  unappliedAckQuorum: (a, b) => a.unappliedAckQuorum === b.unappliedAckQuorum,
  wantedLearners: (a, b) => sameList(a.wantedLearners, b.wantedLearners),
  pin: (a, b) => samePin(a.pin, b.pin),
  current: (a, b) => a.current === b.current,
  confVersion: (a, b) => a.confVersion === b.confVersion,
  joint: (a, b) => a.joint === b.joint,
  operator: (a, b) => sameOperator(a.operator, b.operator),
  placementLearners: (a, b) => sameList(a.placementLearners, b.placementLearners),
  members: (a, b) => sameList(a.members, b.members, sameMember),
});
