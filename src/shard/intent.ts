/**
 * A group's intent: the state that administrators want it to have, and their latest requests. Group 0 stores it in the group's
 * descriptor. Only requests change it (intent-commands.ts), and the placement driver works towards it. All functions are pure.
 */
import type { Epoch } from '../proto/epoch.js';
import type { pb } from '../proto/index.js';
import { type OperatorStep, stepFromWire, stepToWire } from '../proto/operator-steps.js';
import {
  OPERATOR_RESULTS,
  type OperatorResult,
  REQUEST_KINDS,
  type RequestKind,
} from '../proto/placement-names.js';
import type { GroupId } from '../raft/ids.js';

/** The number of requests that a group's intent remembers, so that a client that polls late still learns its result. */
export const REQUESTS_KEPT = 4;
/** How long a group is not rebalanced after an administrator has chosen one of its replicas or its leader. */
export const PINNED_MS = 60 * 60_000;

export interface WantedState {
  readonly voters: number;
  /** Group 0 ignores it, because it always uses a majority. */
  readonly ackQuorum: number;
  /** The nodes whose replica must stay a learner, sorted. */
  readonly learners: readonly string[];
  /**
   * Whether the placement driver may lower the ack quorum to `ackQuorum`. Only a command for all groups, or a request that cancels a
   * pending raise, allows that. A recovery of group 0 ends the permission, because an outdated intent must not weaken a group.
   */
  readonly mayLower: boolean;
}

/** An administrator's request to change one group. GroupRequest in placement.proto documents the fields. */
export interface GroupRequest {
  readonly id: string;
  readonly group: GroupId;
  readonly caller: string;
  readonly text: string;
  readonly kind: RequestKind;
  readonly steps: readonly OperatorStep[];
  readonly wanted: WantedState;
  readonly before: WantedState;
  readonly intentVersion: number;
  readonly epoch: Epoch;
  readonly direct: boolean;
  readonly operatorId: number;
  readonly result: OperatorResult;
  readonly message: string;
  readonly timeMs: number;
  readonly earlier: readonly GroupRequest[];
}

export interface GroupIntent {
  /** It includes the effect of a running request. */
  readonly wanted: WantedState;
  readonly version: number;
  /** Oldest first. Only the last one can be running. */
  readonly requests: readonly GroupRequest[];
  readonly pinnedUntilMs: number;
  /** The confVersion of the latest request that was adopted from the group's own log. */
  readonly adoptedConfVersion: number;
}

export const wantedState = (voters: number, ackQuorum: number): WantedState => ({
  voters,
  ackQuorum,
  learners: [],
  mayLower: false,
});

export const firstIntent = (wanted: WantedState): GroupIntent => ({
  wanted,
  version: 1,
  requests: [],
  pinnedUntilMs: 0,
  adoptedConfVersion: 0,
});

/** Returns the intent of the child of a split. The parent's requests are not the child's. */
export const inheritedIntent = (parent: GroupIntent): GroupIntent => ({
  ...parent,
  version: 1,
  requests: [],
});

export function runningRequest(intent: GroupIntent | undefined): GroupRequest | undefined {
  const last = intent?.requests.at(-1);
  return last?.result === 'running' ? last : undefined;
}

/** Whether group 0 has yet to adopt a request from the group's own log. */
export const isUnadopted = (direct: GroupRequest, intent: GroupIntent | undefined): boolean =>
  direct.epoch.confVersion > (intent?.adoptedConfVersion ?? 0);

/** Adds a request to the list, in place of an entry with the same id. */
export const withRequest = (requests: readonly GroupRequest[], request: GroupRequest): GroupRequest[] =>
  [...requests.filter(({ id }) => id !== request.id), { ...request, earlier: [] }].slice(-REQUESTS_KEPT);

/**
 * Records the end of the running request. A request that was not carried out leaves no trace in the wanted state, and one that
 * chose a replica or a leader pins the group.
 */
export function afterRequest(
  intent: GroupIntent,
  request: GroupRequest,
  { result, message, endedMs }: { result: OperatorResult; message: string; endedMs: number },
): GroupIntent {
  const pins = result === 'done' && request.steps.some(({ kind }) => kind !== 'setAckQuorum');
  return {
    ...intent,
    version: intent.version + 1,
    wanted: result === 'done' ? intent.wanted : request.before,
    requests: withRequest(intent.requests, { ...request, result, message }),
    pinnedUntilMs: pins ? endedMs + PINNED_MS : intent.pinnedUntilMs,
  };
}

export const sameWanted = (a: WantedState, b: WantedState): boolean =>
  a.voters === b.voters &&
  a.ackQuorum === b.ackQuorum &&
  a.mayLower === b.mayLower &&
  a.learners.length === b.learners.length &&
  a.learners.every((node, at) => node === b.learners[at]);

// --- the wire form ---

const wantedToWire = (wanted: WantedState): pb.WantedState => ({
  ...wanted,
  learners: [...wanted.learners],
});

const wantedFromWire = (wire: pb.WantedState | null | undefined): WantedState => ({
  voters: wire?.voters ?? 0,
  ackQuorum: wire?.ackQuorum ?? 0,
  learners: [...(wire?.learners ?? [])],
  mayLower: wire?.mayLower ?? false,
});

export const requestToWire = (request: GroupRequest): pb.GroupRequest => ({
  ...request,
  kind: REQUEST_KINDS.indexOf(request.kind),
  steps: request.steps.map(stepToWire),
  wanted: wantedToWire(request.wanted),
  before: wantedToWire(request.before),
  epoch: { ...request.epoch },
  result: OPERATOR_RESULTS.indexOf(request.result),
  earlier: request.earlier.map(requestToWire),
});

export const requestFromWire = (wire: pb.GroupRequest): GroupRequest => ({
  id: wire.id,
  group: wire.group,
  caller: wire.caller,
  text: wire.text,
  kind: REQUEST_KINDS[wire.kind] ?? 'other',
  steps: wire.steps.flatMap((step) => stepFromWire(step) ?? []),
  wanted: wantedFromWire(wire.wanted),
  before: wantedFromWire(wire.before),
  intentVersion: wire.intentVersion,
  epoch: { confVersion: wire.epoch?.confVersion ?? 0, rangeVersion: wire.epoch?.rangeVersion ?? 0 },
  direct: wire.direct,
  operatorId: wire.operatorId,
  result: OPERATOR_RESULTS[wire.result] ?? 'failed',
  message: wire.message,
  timeMs: wire.timeMs,
  earlier: wire.earlier.map(requestFromWire),
});

export const intentToWire = (intent: GroupIntent): pb.GroupIntent => ({
  ...intent,
  wanted: wantedToWire(intent.wanted),
  requests: intent.requests.map(requestToWire),
});

export const intentFromWire = (wire: pb.GroupIntent): GroupIntent => ({
  wanted: wantedFromWire(wire.wanted),
  version: wire.version,
  requests: wire.requests.map(requestFromWire),
  pinnedUntilMs: wire.pinnedUntilMs,
  adoptedConfVersion: wire.adoptedConfVersion,
});
