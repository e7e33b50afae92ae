/** `railkv recover verify`: checks that a recovery plan has taken full effect. */

import type { Command } from '@commander-js/extra-typings';
import { involvePayments } from '../../../client/admin/possible-losses.js';
import { describeStep } from '../../../health/step.js';
import { type Verified, verifyRecovery } from '../../../ops/recovery/carry-out.js';
import { compareReplicaDigests } from '../../../ops/recovery/compare-digests.js';
import type { RecoveryPlan } from '../../../ops/recovery/plan.js';
import { readPlan } from '../../../ops/recovery/plan-file.js';
import type { Surveyed } from '../../../ops/recovery/survey.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import { addExamples, type Cli } from '../../cli.js';
import type { Invocation, Result } from '../../invocation.js';
import { type CommonFlags, clusterOptions } from '../../options.js';
import { renderTable, right } from '../../output/table.js';
import { describeVotes } from '../group/fault-tolerance.js';
import { describeContent } from './show-plan.js';
import { surveyCluster } from './survey-cluster.js';

export function addVerify(recover: Command, cli: Cli): void {
  const command = recover
    .command('verify')
    .description('Check that a plan has taken full effect. Exit code 5 if it is only partly applied.')
    .argument('<plan>', 'the file that recover plan wrote');
  addExamples(command, ['railkv recover verify recovery-plan-1.json']);
  clusterOptions(command).action((path, values) =>
    cli.run(command, 'reads', (invocation) => verifyPlan(invocation, path, values)),
  );
}

async function verifyPlan(invocation: Invocation, path: string, values: CommonFlags): Promise<Result> {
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
    ? [
        ...reconcileAdvice(survey),
        ...(uncompared.length > 0 ? [recheck] : []),
        ...ackQuorumAdvice(plan, verified),
      ].join('\n')
    : `railkv recover apply ${shellWord(path)} again, once the nodes are reachable`;
  return {
    human: `${renderVerified(verified, survey, invocation)}${warnings.join('')}${ok ? `${colours.green('ok')} the plan is fully applied\n` : ''}`,
    ...(next !== '' && { next }),
    json: { plan: path, ...verifiedJson(verified), uncompared: [...uncompared] },
    exitCode: ok ? EXIT.ok : EXIT.attention,
  };
}

/** Returns the next steps for groups whose ack quorum is lower than before the recovery. */
export function ackQuorumAdvice(plan: RecoveryPlan, { groups }: Verified): string[] {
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

export function renderVerified(
  { problems, groups }: Verified,
  survey: Surveyed,
  { colours }: Invocation,
): string {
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
  return `${groups.length > 0 ? table : ''}${problems.map((each) => `${colours.red('problem:')} ${each}\n`).join('')}`;
}

export const verifiedJson = ({ problems, groups }: Verified) => ({
  problems: [...problems],
  groups: groups.map(({ leader, ...group }) => ({ ...group, leader: leader ?? null })),
});

/** Returns the next step if groups have stopped their sales. */
export function reconcileAdvice({ nodes }: Surveyed): string[] {
  const stopped = nodes.flatMap(({ losses = [] }) =>
    losses.filter(({ leader, resumed }) => leader && !resumed),
  );
  if (stopped.length === 0) return [];
  const step = involvePayments(stopped)
    ? 'railkv payments reconcile, which refunds the lost orders'
    : describeStep({ action: 'resume-sales', nodes: [], groups: [] });
  return [`${step}; until then, the groups that may have lost sales take no orders`];
}
