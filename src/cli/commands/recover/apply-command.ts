/**
 * `railkv recover apply` and `railkv recover verify`. Apply checks that a recovery plan still matches the cluster and executes it
 * node by node. Verify checks that the plan has taken full effect.
 */

import type { RailkvClient } from '../../../client/index.js';
import { ordersOf, type Verified, verifyRecovery } from '../../../ops/recovery/carry-out.js';
import { compareReplicaDigests } from '../../../ops/recovery/compare-digests.js';
import { differences, type RecoveryPlan } from '../../../ops/recovery/plan.js';
import { readPlan } from '../../../ops/recovery/plan-file.js';
import type { Surveyed } from '../../../ops/recovery/survey.js';
import { EXIT } from '../../../proto/exit-codes.js';
import type { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import { confirm } from '../../confirm.js';
import type { Invocation, Result } from '../../invocation.js';
import { startProgress } from '../../output/progress.js';
import { renderTable, right } from '../../output/table.js';
import { describeVotes } from '../group/fault-tolerance.js';
import { describeContent, renderPlan } from './show-plan.js';
import { type ClusterValues, surveyCluster } from './survey-cluster.js';

export interface ApplyValues extends ClusterValues {
  readonly yes?: true;
}

const ELECTION_WAIT_MS = 30_000;
const POLL_MS = 500;

export async function applyPlan(invocation: Invocation, path: string, values: ApplyValues): Promise<Result> {
  const plan = readPlan(path);
  const survey = await surveyCluster(invocation, values);
  const stale = differences(plan, survey);
  if (stale.length > 0)
    throw new CommandFailed(
      'PLAN_STALE',
      `the cluster no longer matches the plan:\n       ${stale.join('\n       ')}`,
      {
        exitCode: EXIT.refused,
        next: `nothing was changed; review the differences, then make a new plan: railkv recover plan --lost ${shellWord(plan.lostNodes.join(','))}`,
      },
    );
  invocation.note(renderPlan(plan, survey, invocation.asideColours));
  if (values.yes !== true) await confirm(invocation, lossWarning(plan));
  const client = await invocation.client();
  const { giveUp, takeOver } = ordersOf(plan);
  const orders = [...giveUp, ...takeOver];
  const progress = startProgress(invocation.terminal, 'recovering', orders.length);
  let changed = 0;
  try {
    for (const [done, { node, request }] of orders.entries()) {
      progress.update(done, node);
      changed += await client.cluster.recover(survey.addressOf.get(node) ?? node, orderOf(request));
    }
    progress.update(orders.length);
  } finally {
    progress.stop();
  }
  const { verified, survey: now } = await verifyUntilLed(invocation, plan, values);
  const { colours } = invocation;
  const word = verified.problems.length === 0 ? colours.green('done') : colours.red('not verified');
  return {
    human: [
      renderVerified(verified, now, invocation),
      `${word}: ${changed} replicas changed, the others needed no change\n`,
    ].join(''),
    next: [
      `railkv recover verify ${shellWord(path)}; the placement driver restores each group's replica count if enough nodes remain`,
      ...ackQuorumAdvice(plan, verified),
      `the directories of ${plan.lostNodes.join(', ')} can never be used again: wipe them, and join their machines under new node ids`,
    ].join('\n'),
    json: { applied: path, changed, ...verifiedJson(verified) },
    exitCode: verified.problems.length === 0 ? EXIT.ok : EXIT.attention,
  };
}

export const lossWarning = (plan: RecoveryPlan): string =>
  `${plan.lostNodes.join(', ')} will be permanently excluded from the cluster. ${worstOf(plan)}`;

function worstOf({ groups }: RecoveryPlan): string {
  const lines = groups.filter(({ group }) => group > 0);
  if (lines.some(({ loss }) => loss.mayLose))
    return 'Acknowledged sales may be lost, and their seats may be sold again.';
  return lines.some(({ loss }) => loss.unlessLowered === true)
    ? 'No acknowledged sale can be lost, unless an ack quorum was lowered while the surviving nodes were down.'
    : 'No acknowledged sale can be lost.';
}

type Order = Parameters<RailkvClient['cluster']['recover']>[1];

const orderOf = (request: pb.RecoverRequest.$Properties): Order => ({
  clusterId: request.clusterId ?? '',
  recoveryEpoch: request.recoveryEpoch ?? 0,
  recoveryId: request.recoveryId ?? '',
  lostNodes: request.lostNodes ?? [],
  replicas: (request.replicas ?? []).map((replica) => ({
    group: replica.group ?? 0,
    replicaId: replica.replicaId ?? 0,
    lastTerm: replica.lastTerm ?? 0,
    lastIndex: replica.lastIndex ?? 0,
    successor: replica.successor ?? 0,
    takeOver: replica.takeOver ?? false,
    confVersion: replica.confVersion ?? 0,
  })),
});

/** Repeats the verification until it passes or times out, because the recovered groups need a moment to elect leaders. */
async function verifyUntilLed(
  invocation: Invocation,
  plan: RecoveryPlan,
  values: ClusterValues,
): Promise<{ verified: Verified; survey: Surveyed }> {
  const untilMs = invocation.terminal.now() + ELECTION_WAIT_MS;
  for (;;) {
    const survey = await surveyCluster(invocation, values);
    const verified = verifyRecovery(plan, survey);
    if (verified.problems.length === 0 || invocation.terminal.now() >= untilMs) return { verified, survey };
    await invocation.terminal.pause(POLL_MS);
  }
}

export async function verifyPlan(
  invocation: Invocation,
  path: string,
  values: ClusterValues,
): Promise<Result> {
  const plan = readPlan(path);
  const survey = await surveyCluster(invocation, values);
  const { problems, groups } = verifyRecovery(plan, survey);
  const client = await invocation.client();
  const { problems: different, uncompared } = await compareReplicaDigests(
    client,
    plan.groups.map(({ group }) => group),
    survey,
  );
  const verified = { problems: [...problems, ...different], groups };
  const { colours } = invocation;
  const ok = verified.problems.length === 0;
  const warnings = uncompared.map(
    (group) =>
      `${colours.yellow('not compared:')} group ${group} kept applying entries, so the rows of its replicas could not be compared\n`,
  );
  const recheck = `railkv recover verify ${shellWord(path)} again when sales are quiet; replicas also compare their digests by themselves, and railkv status reports a difference`;
  const next = ok
    ? [...(uncompared.length > 0 ? [recheck] : []), ...ackQuorumAdvice(plan, verified)].join('\n')
    : `railkv recover apply ${shellWord(path)} again, once the nodes are reachable`;
  return {
    human: `${renderVerified(verified, survey, invocation)}${warnings.join('')}${ok ? `${colours.green('ok')} the plan is fully applied\n` : ''}`,
    ...(next !== '' && { next }),
    json: { plan: path, ...verifiedJson(verified), uncompared: [...uncompared] },
    exitCode: ok ? EXIT.ok : EXIT.attention,
  };
}

/** Returns the next steps for groups whose ack quorum is lower than before the recovery. */
function ackQuorumAdvice(plan: RecoveryPlan, { groups }: Verified): string[] {
  const before = new Map(plan.groups.map(({ group, loss }) => [group, loss.ackQuorum]));
  const waiting = new Map<number, number>();
  for (const { group, ackQuorum, leader } of groups) {
    const had = before.get(group) ?? 0;
    if (group === PLACEMENT_GROUP || leader === undefined || ackQuorum >= had) continue;
    waiting.set(had, (waiting.get(had) ?? 0) + 1);
  }
  return [...waiting]
    .sort(([a], [b]) => a - b)
    .map(
      ([had, count]) =>
        `ack quorum below ${had} in ${plural(count, 'group')}: the placement driver restores it once ${had} replicas of each are caught up (railkv group list, railkv group why GROUP); by hand: railkv group set-ack-quorum ${had} --all --only-raise`,
    );
}

function renderVerified({ problems, groups }: Verified, survey: Surveyed, { colours }: Invocation): string {
  const table = renderTable(
    [right('GROUP'), 'HOLDS', 'LEADER', right('EPOCH'), 'NOW'],
    groups.map(({ group, leader, voters, ackQuorum, recoveryEpoch }) => [
      String(group),
      describeContent(survey, group),
      leader ?? colours.red('none'),
      String(recoveryEpoch),
      leader === undefined ? '-' : describeVotes({ voters, ackQuorum }),
    ]),
    colours,
  );
  return `${table}${problems.map((each) => `${colours.red('problem:')} ${each}\n`).join('')}`;
}

const verifiedJson = ({ problems, groups }: Verified) => ({
  problems: [...problems],
  groups: groups.map(({ leader, ...group }) => ({ ...group, leader: leader ?? null })),
});
