/**
 * Applies group 0's commands about settings and about operators (scheduled changes such as replica moves, see operator.ts). A
 * plan (a proposed operator) is validated again when it is applied, because the state may have changed since it was made. All
 * functions are deterministic and accept any input.
 *
 * The text of `describeStep` is stored in replicated rows. Do not reword it, because replicas that run different versions compare
 * the digests of their rows.
 */

import { pb } from '../proto/index.js';
import { compareKeys } from '../proto/keys.js';
import { describeStep, type OperatorStep, stepFromWire } from '../proto/operator-steps.js';
import {
  OPERATOR_KINDS,
  OPERATOR_RESULTS,
  type OperatorKind,
  type OperatorResult,
} from '../proto/placement-names.js';
import { type PlacedGroup, withIntent } from './descriptor.js';
import { preferring } from './group-report.js';
import { afterRequest, runningRequest } from './intent.js';
import type { EntryEnvelope } from './node-commands.js';
import { arrivals, nodesOf, type PlacedOperator, type Plan } from './operator.js';
import type { EndedOperator, PlacementAnswer } from './placement-answer.js';
import { GROUPS_MAX, isText, type PlacementRefusal, refuse } from './placement-check.js';
import { changedSettings, hasChosenMode } from './placement-settings.js';
import type { PlacementState } from './placement-state.js';
import { checkSalesMode } from './room-commands.js';

const PLANS_PER_ENTRY_MAX = 1_024;
export const STEPS_MAX = 8;
export const TEXT_BYTES_MAX = 1_024;

/** The settings that every node's view has, and learns through a new revision. */
const IN_VIEW = ['sales', 'backup', 'trustedAgencies', 'buyerNaming'] as const;

export function setSettings(
  state: PlacementState,
  asked: pb.SetSettingsRequest,
  envelope: EntryEnvelope & { readonly format: number },
): PlacementAnswer {
  const settings = changedSettings(state.settings, asked.settings ?? new pb.PlacementSettings(), envelope);
  if ('kind' in settings) return settings;
  const before = state.settings;
  const refusal = settings.sales === before.sales ? undefined : checkSalesMode(state, envelope.timeMs);
  if (refusal !== undefined) return refusal;
  if (settings !== state.settings) state.setSettings(settings);
  if (IN_VIEW.some((name) => settings[name] !== before[name])) state.touch();
  return { kind: 'settings', settings };
}

/** Sets the sales mode unless one has been chosen, so that it cannot overrule an operator's concurrent choice. */
export const defaultSalesMode = (
  state: PlacementState,
  sales: pb.SalesMode,
  entry: pb.PlacementEntry,
): PlacementAnswer =>
  setSettings(
    state,
    hasChosenMode(state.settings) ? {} : { settings: new pb.PlacementSettings({ sales }) },
    entry,
  );

/** Records a gateway's fingerprint unless the cluster has one, which only an operator may replace. */
export const recordBuyerNaming = (
  state: PlacementState,
  { fingerprint }: pb.RecordBuyerNamingRequest,
  entry: pb.PlacementEntry,
): PlacementAnswer =>
  setSettings(
    state,
    state.settings.buyerNaming ? {} : { settings: new pb.PlacementSettings({ buyerNaming: fingerprint }) },
    entry,
  );

export function startOperators(
  state: PlacementState,
  asked: pb.StartOperators,
  envelope: EntryEnvelope,
): PlacementAnswer {
  const plans = asked.plans;
  if (plans.length > PLANS_PER_ENTRY_MAX)
    return refuse('INVALID_REQUEST', `${plans.length} plans in one entry, at most ${PLANS_PER_ENTRY_MAX}`);
  return { kind: 'started', results: plans.map((plan) => start(state, plan, envelope)) };
}

function start(
  state: PlacementState,
  plan: pb.OperatorPlan,
  { timeMs, caller }: EntryEnvelope,
): PlacedOperator | PlacementRefusal {
  const group = state.view.group(plan.group);
  if (group === undefined)
    return refuse('GROUP_NOT_FOUND', `there is no group ${plan.group}: railkv group list shows them`);
  const kind = OPERATOR_KINDS[plan.kind];
  const known = plan.steps.map(stepFromWire);
  const steps = known.filter((step) => step !== undefined);
  if (kind === undefined || kind === 'unspecified' || kind === 'admin' || kind.startsWith('node-'))
    return refuse(
      'INVALID_REQUEST',
      'the kind of the operator is missing, unknown or only valid for requests',
    );
  if (steps.length !== known.length || steps.length < 1 || steps.length > STEPS_MAX)
    return refuse(
      'INVALID_REQUEST',
      `an operator must have 1 to ${STEPS_MAX} steps, all known to this version`,
    );
  if (!isText(plan.reason, TEXT_BYTES_MAX) || plan.deadlineMs <= timeMs)
    return refuse(
      'INVALID_REQUEST',
      'an operator needs a short, printable reason and a deadline in the future',
    );
  const refusal =
    checkConflicts(state, group, plan, kind, steps) ??
    checkNodes(state, steps) ??
    checkSplit(state, group, steps);
  if (refusal !== undefined) return refusal;
  const { confVersion } = group.epoch;
  const checked = { kind, steps, confVersion, reason: plan.reason, deadlineMs: plan.deadlineMs };
  return beginOperator(state, group, checked, { timeMs, caller });
}

/** Starts an operator for a group that has none. */
export function beginOperator(
  state: PlacementState,
  group: PlacedGroup,
  plan: Omit<Plan, 'group'>,
  { timeMs, caller }: EntryEnvelope,
): PlacedOperator {
  const learners = new Set([...group.placementLearners, ...arrivals(plan.steps)]);
  if (learners.size > group.placementLearners.length)
    state.putGroup({ ...group, placementLearners: [...learners] });
  const [first] = plan.steps;
  if (first !== undefined) prefer(state, group.group, first);
  return state.operators.start({
    ...plan,
    group: group.group,
    node: '',
    doing: first === undefined ? '' : describeStep(first),
    caller,
    startedMs: timeMs,
    total: 0,
  });
}

function checkConflicts(
  state: PlacementState,
  group: PlacedGroup,
  plan: pb.OperatorPlan,
  kind: OperatorKind,
  steps: readonly OperatorStep[],
): PlacementRefusal | undefined {
  const { maintenance } = state.settings;
  const confVersion = plan.confVersion;
  if (confVersion !== 0 && confVersion !== group.epoch.confVersion)
    return refuse(
      'CHANGE_PENDING',
      `group ${group.group} has changed since the plan was made: check it and try again`,
    );
  if (maintenance.on && !isAllowedInMaintenance(kind, steps, maintenance.repairs))
    return refuse(
      'CHANGE_PENDING',
      'the cluster is in maintenance, so nothing is moved: to end it, run railkv maintenance off',
    );
  const running = state.operators.ofGroup(group.group);
  if (running !== undefined)
    return refuse(
      'CHANGE_PENDING',
      `operator ${running.id} is changing group ${group.group} (${running.doing}): wait for it, or run railkv operator cancel ${running.id}`,
    );
  return undefined;
}

/**
 * Whether an operator (a scheduled change) may run in maintenance mode. An administrator's requests always may, and so do:
 * - leadership transfers off a draining node,
 * - repairs, if the maintenance setting `repairs` is on.
 */
export function isAllowedInMaintenance(
  kind: OperatorKind,
  steps: readonly OperatorStep[],
  repairs: boolean,
): boolean {
  if (kind === 'repair') return repairs;
  return kind === 'drain' && steps.every((step) => step.kind === 'transferLeader');
}

export function checkNodes(
  state: PlacementState,
  steps: readonly OperatorStep[],
): PlacementRefusal | undefined {
  for (const name of nodesOf(steps)) {
    const node = state.view.node(name);
    if (node === undefined) return refuse('NODE_NOT_FOUND', `the cluster has no node ${name}`);
    if (!arrivals(steps).includes(name)) continue;
    if (node.state === 'removed' || node.state === 'decommissioning')
      return refuse('NODE_STATE_CONFLICT', `node ${name} is ${node.state} and cannot take new replicas`);
  }
  return undefined;
}

/** Checks that a split key is inside the group's range. The child's id is reserved later, when the group's leader asks for it. */
function checkSplit(
  state: PlacementState,
  group: PlacedGroup,
  steps: readonly OperatorStep[],
): PlacementRefusal | undefined {
  const splits = steps.filter((step) => step.kind === 'split');
  const [split] = splits;
  if (split === undefined) return undefined;
  const { start, end } = group.range;
  const inside = compareKeys(start, split.key) < 0 && (end.length === 0 || compareKeys(split.key, end) < 0);
  if (steps.length > 1 || !inside || group.group === 0)
    return refuse(
      'INVALID_REQUEST',
      `group ${group.group} can only be split at a key strictly inside its range, and the split must be the operator's only step`,
    );
  if (state.view.size >= GROUPS_MAX)
    return refuse('INVALID_REQUEST', `the cluster would have over ${GROUPS_MAX} groups`);
  return undefined;
}

/**
 * Carries out a `transferLeader` step by changing the group's preferred leader. A leader hands over to the preferred replica on
 * its own, so the choice also survives restarts.
 */
export function prefer(state: PlacementState, id: number, step: OperatorStep): void {
  const group = state.view.group(id);
  if (step.kind !== 'transferLeader' || group === undefined) return;
  const voter = group.replicas.find((replica) => replica.node === step.node && !replica.learner);
  const replicas = preferring(group.replicas, voter?.replica ?? 0);
  if (replicas !== group.replicas) state.putGroup({ ...group, replicas, revision: state.touch() });
}

export function updateOperators(
  state: PlacementState,
  asked: pb.UpdateOperators,
  { timeMs }: EntryEnvelope,
): PlacementAnswer {
  for (const update of asked.updates) {
    const { doing, waitsFor } = update;
    if (!isText(doing, TEXT_BYTES_MAX) || !isText(waitsFor, TEXT_BYTES_MAX)) continue;
    const progress = { step: update.step, doing, waitsFor };
    const operator = state.operators.update(update.operatorId, progress, timeMs);
    const step = operator?.steps[operator.step];
    if (operator !== undefined && step !== undefined) prefer(state, operator.group, step);
  }
  return { kind: 'updated' };
}

export function endOperators(
  state: PlacementState,
  asked: pb.EndOperators,
  { timeMs }: EntryEnvelope,
): PlacementAnswer {
  return { kind: 'ended', results: asked.ends.map((end) => endOne(state, end, timeMs)) };
}

function endOne(
  state: PlacementState,
  end: pb.OperatorEnd,
  timeMs: number,
): EndedOperator | PlacementRefusal {
  const id = end.operatorId;
  const held = state.operators.get(id);
  const result = OPERATOR_RESULTS[end.result];
  if (held === undefined)
    return refuse(
      'OPERATOR_NOT_FOUND',
      `operator ${id} is neither running nor in the history: railkv operator list shows them`,
    );
  if (held.node !== '' && held.result === 'running' && result === 'cancelled')
    return refuse(
      'NODE_STATE_CONFLICT',
      held.kind === 'node-drain'
        ? `operator ${id} drains node ${held.node}: railkv node undrain ${held.node} ends it`
        : `operator ${id} decommissions node ${held.node}: railkv node recommission ${held.node} ends it`,
    );
  const message = end.message;
  if (result === undefined || result === 'running' || !isText(message, TEXT_BYTES_MAX))
    return refuse(
      'INVALID_REQUEST',
      'ending an operator requires a final result and a short, printable message',
    );
  const ended = endOperator(state, id, result, message, timeMs);
  return { kind: 'operator', operator: ended ?? held, changed: ended !== undefined };
}

/**
 * Ends an operator. If it carries out an administrator's request, the group's intent records the result.
 * @returns undefined if the operator was not running
 */
export function endOperator(
  state: PlacementState,
  id: number,
  result: Exclude<OperatorResult, 'running'>,
  message: string,
  timeMs: number,
): PlacedOperator | undefined {
  const ended = state.operators.end(id, result, message, timeMs);
  if (ended?.kind !== 'admin') return ended;
  // The target of a transfer may have become a voter in the descriptor only after the operator started.
  if (result === 'done') for (const step of ended.steps) prefer(state, ended.group, step);
  const group = state.view.group(ended.group);
  const request = runningRequest(group?.intent);
  if (group?.intent !== undefined && request?.operatorId === id)
    state.putGroup({
      ...withIntent(group, afterRequest(group.intent, request, ended)),
      revision: state.touch(),
    });
  return ended;
}
