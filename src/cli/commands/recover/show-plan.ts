/** Renders a recovery plan as text and as JSON: which replicas survive, which are discarded, and which sales may be lost. */

import { contentOf } from '../../../health/group-content.js';
import type { PlannedGroup, RecoveryPlan } from '../../../ops/recovery/plan.js';
import type { Survey } from '../../../ops/recovery/survey.js';
import { plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import type { Colours } from '../../output/colour.js';
import { renderTable, right } from '../../output/table.js';

/** Describes the data that a group holds, using the key range of the first surveyed replica that reports one. */
export function describeContent({ nodes }: Pick<Survey, 'nodes'>, group: number): string {
  const known = nodes
    .flatMap(({ groups }) => groups)
    .find((each) => each.group === group && each.range.start.length > 0);
  return contentOf(group, known?.range);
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
    `recovery epoch ${plan.recoveryEpoch} of cluster ${plan.clusterId}: lost ${plan.lostNodes.join(', ')}; taking part ${plan.nodes.join(', ')}\n`,
    plan.groups.length > 0 ? table : 'no group has lost its quorum\n',
    ...plan.gone.map(
      ({ group, nodes }) =>
        `${colours.red('gone:')} group ${group} has no replica left (it was on ${nodes.join(', ')}): only a restore of the whole cluster, from the continuous backup or a snapshot, brings it back\n`,
    ),
    plan.gone.length > 0 || plan.groups.some(({ loss }) => loss.mayLose)
      ? 'a continuous backup may have sales that the surviving nodes lack: check railkv backup list before you apply this plan (docs/operations.md, Lost quorum)\n'
      : '',
    renderLed(plan, survey, colours),
    plan.healthy > 0
      ? `${plural(plan.healthy, 'group')} can elect a leader and ${plan.healthy === 1 ? 'is' : 'are'} left alone\n`
      : '',
  ].join('');
}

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
});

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
});
