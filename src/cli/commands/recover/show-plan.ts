/** Renders a recovery plan as text and as JSON: which replicas survive, which are discarded, and which sales may be lost. */

import { contentOf } from '../../../health/group-content.js';
import type {
  PlannedCut,
  PlannedGroup,
  RangeChanges,
  RecoveryPlan,
} from '../../../ops/recovery/plan-types.js';
import type { Survey } from '../../../ops/recovery/survey.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { RECOVERY_PLAN_FORMAT } from '../../../proto/versions.js';
import { plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import type { Colours } from '../../output/colour.js';
import { renderTable, right } from '../../output/table.js';

/** Describes the data that a group holds, by the first surveyed replica or pending split that has its range. */
export function describeContent({ nodes, placed }: Survey, group: number): string {
  const replicas = nodes.flatMap(({ groups }) => groups);
  const known =
    replicas.find((each) => each.group === group && each.range.start.length > 0) ??
    replicas.flatMap(({ pendingSplits = [] }) => pendingSplits).find(({ child }) => child === group) ??
    placed.find((each) => each.group === group);
  return contentOf(group, known?.range);
}

/** The command that makes the plan again. */
export const planCommand = ({ lostNodes }: RecoveryPlan): string =>
  `railkv recover plan${lostNodes.length > 0 ? ` --lost ${shellWord(lostNodes.join(','))}` : ''}`;

export function lossWarning(plan: RecoveryPlan): string {
  const excluded =
    plan.lostNodes.length > 0
      ? `${plan.lostNodes.join(', ')} will be permanently excluded from the cluster. `
      : '';
  return `${excluded}${worstOf(plan)}`;
}

function worstOf({ groups, repairs = [] }: RecoveryPlan): string {
  const lines = groups.filter(({ group }) => group !== PLACEMENT_GROUP);
  if (lines.some(({ loss }) => loss.mayLose) || repairs.some(({ mayLose }) => mayLose))
    return 'Acknowledged sales may be lost, and their seats may be sold again.';
  return lines.some(({ loss }) => loss.unlessLowered === true)
    ? 'No acknowledged sale can be lost, unless an ack quorum was lowered or members changed while the surviving nodes were down.'
    : 'No acknowledged sale can be lost.';
}

export function renderPlan(plan: RecoveryPlan, survey: Survey, colours: Colours): string {
  const table = renderTable(
    [right('GROUP'), 'HOLDS', 'SURVIVOR', 'LOG ENDS AT', 'DISCARDED', 'LOST', 'SALES'],
    plan.groups.map((group) => [
      String(group.group),
      describeContent(survey, group.group),
      colours.bold(group.survivor.node),
      `term ${group.survivor.lastTerm}, index ${group.survivor.lastIndex}`,
      group.others.map(({ node, behind }) => `${node} (${behind} behind)`).join(' ') || '-',
      group.lost.map(({ nodeId }) => nodeId).join(' ') || '-',
      paintOf(group, colours)(group.verdict),
    ]),
    colours,
  );
  return [
    `recovery epoch ${plan.recoveryEpoch} of cluster ${plan.clusterId}: lost ${plan.lostNodes.join(', ') || 'none'}; taking part ${plan.nodes.join(', ')}\n`,
    plan.groups.length > 0 ? table : 'no group has lost its quorum\n',
    ...renderRanges(plan, survey, colours),
    ...plan.gone.map(
      ({ group, nodes }) =>
        `${colours.red('gone:')} group ${group} has no replica left for some or all of its keys (it was on ${nodes.join(', ')}): only a restore of the whole cluster, from the continuous backup or a snapshot, brings it back\n`,
    ),
    plan.gone.length > 0 || plan.groups.some(({ loss }) => loss.mayLose)
      ? 'a continuous backup may have sales that the surviving nodes lack: check railkv backup list before you apply this plan (docs/disasters.md#lost-quorum)\n'
      : '',
    renderLed(plan, survey, colours),
    plan.healthy > 0
      ? `${plural(plan.healthy, 'group')} can elect a leader and ${plan.healthy === 1 ? 'is' : 'are'} left alone\n`
      : '',
  ].join('');
}

function renderRanges(
  { groups, repairs = [], absorbed = [], forgotten = [] }: RecoveryPlan,
  survey: Survey,
  { red, yellow }: Colours,
): string[] {
  const named = (group: number): string => `group ${group} (${describeContent(survey, group)})`;
  const cutsOf = ({ group, cuts = [], hasSoldThem }: RangeChanges): string[] =>
    cuts.toReversed().map((cut) => {
      if (cut.child === cut.owner)
        return `${yellow('split:')} the rows of group ${group} for ${keysOf(cut)} become the new group ${cut.owner}\n`;
      const given = `group ${group} gives up ${keysOf(cut)}, which group ${cut.owner} has`;
      return hasSoldThem
        ? `${red('gives way:')} ${given}; both may have served them, so its own writes there are lost, and its orders are saved in a file first\n`
        : `${yellow('split:')} ${given}\n`;
    });
  return [
    ...repairs.map(
      ({ group, mayLose }) =>
        `${yellow('repair:')} ${named(group)} is in conflict since an earlier recovery, and keeps its members: ${mayLose ? 'sales may be lost' : 'nothing is lost'}\n`,
    ),
    ...[...groups, ...repairs].flatMap(cutsOf),
    ...absorbed.map(
      ({ group, into }) =>
        `${red('lost:')} the sales of ${named(group)} since its split, because it has no replica left: its keys continue from the older rows in group ${into.join(', ')}\n`,
    ),
    ...forgotten.map(
      (node) => `${yellow('forgotten:')} group 0 does not list node ${node}, which is admitted again\n`,
    ),
  ];
}

const keysOf = ({ start, end, owner }: PlannedCut): string =>
  contentOf(owner, { start: Buffer.from(start, 'hex'), end: Buffer.from(end, 'hex') });

const paintOf = ({ loss }: PlannedGroup, { red, yellow, green }: Colours) =>
  loss.mayLose ? red : loss.unlessLowered === true ? yellow : green;

const LED_SHOWN = 5;

/** Lists the groups that lost replicas but still have a leader. They need no recovery and lose no data. */
function renderLed({ led = [], lostNodes }: RecoveryPlan, survey: Survey, colours: Colours): string {
  if (led.length === 0) return '';
  const lines = led
    .slice(0, LED_SHOWN)
    .map(
      ({ group, leader, voters, votersLeft, ackQuorum }) =>
        `${colours.yellow('has a leader:')} group ${group} (${describeContent(survey, group)}) is led by ${leader} with ${votersLeft} of ${plural(voters, 'voter')}, ack quorum ${ackQuorum}: it keeps selling and is left alone\n`,
    );
  const more = led.length - LED_SHOWN;
  return [
    ...lines,
    more > 0 ? `  and ${more} more that have a leader\n` : '',
    `  do not stop their leaders until the lost replicas are replaced: railkv node decommission ${shellWord(lostNodes[0] ?? 'NODE')}${lostNodes.length > 1 ? ', and likewise the other lost nodes' : ''}\n`,
  ].join('');
}

const groupJson = (group: PlannedGroup) => ({
  group: group.group,
  survivor: { ...group.survivor },
  successor: group.successor,
  others: group.others.map((other) => ({ ...other })),
  lost: group.lost.map((lost) => ({ ...lost })),
  ackQuorum: group.loss.ackQuorum,
  lostCopies: group.loss.lostCopies,
  mayLoseSales: group.loss.mayLose,
  unlessAckQuorumWasLowered: group.loss.unlessLowered === true,
  cuts: cutsJson(group),
});

const cutsJson = ({ cuts = [] }: RangeChanges) =>
  cuts.map((cut) => ({ keys: keysOf(cut), owner: cut.owner, isNewGroup: cut.child === cut.owner }));

export const planJson = (plan: RecoveryPlan) => ({
  clusterId: plan.clusterId,
  recoveryEpoch: plan.recoveryEpoch,
  recoveryId: plan.recoveryId,
  lostNodes: [...plan.lostNodes],
  nodes: [...plan.nodes],
  groups: plan.groups.map(groupJson),
  gone: plan.gone.map(({ group, nodes }) => ({ group, nodes: [...nodes] })),
  led: (plan.led ?? []).map((each) => ({ ...each })),
  healthy: plan.healthy,
  repairs: (plan.repairs ?? []).map((each) => ({
    group: each.group,
    mayLoseSales: each.mayLose,
    cuts: cutsJson(each),
  })),
  absorbed: (plan.absorbed ?? []).map(({ group, into }) => ({ group, into: [...into] })),
  forgotten: [...(plan.forgotten ?? [])],
  preventsDowngrade: plan.format === RECOVERY_PLAN_FORMAT,
});
