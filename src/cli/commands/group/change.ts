/** One change of a group from the command line: what it means is said first, what makes things worse is asked about, then
 *  its progress until it is in effect. */
import type { Command } from 'commander';
import { type GroupChange, type GroupChangeProgress, RailkvError } from '../../../client/index.js';
import { confirmWorse } from '../../confirm.js';
import { unknownGroup } from '../../group-number.js';
import type { Invocation, Result } from '../../invocation.js';
import { UsageError } from '../../usage-error.js';
import { describeVotes, losses, survivalOf } from './arithmetic.js';
import { leaderOf } from './route-words.js';

export interface ChangeValues {
  readonly wait: boolean;
  readonly yes?: true;
  readonly dryRun?: true;
  readonly ackQuorum?: string;
}

export function changeOptions(command: Command): Command {
  return command
    .option('--no-wait', 'return once the change has begun; the leader goes on by itself')
    .option('--dry-run', 'only say what it would do, or why it is refused')
    .option('-y, --yes', 'do not ask, whatever gets worse');
}

/** A whole number; what does not fit the group is refused by the cluster, which knows it. @throws UsageError */
export function ackQuorumOf(text: string): number {
  if (!/^\d{1,9}$/.test(text))
    throw new UsageError(
      `the ack quorum '${text}' is no number`,
      'give how many copies a sale waits for, such as 2',
    );
  return Number(text);
}

/** @param done what is so afterwards, for people */
export async function runChange(
  invocation: Invocation,
  group: number,
  change: GroupChange,
  values: ChangeValues,
  done: string,
): Promise<Result> {
  const client = await invocation.client();
  const options = invocation.call;
  const plan = await client.cluster
    .changeGroup(group, change, { ...options, dryRun: true })
    .catch((error: unknown) => {
      if (error instanceof RailkvError && error.reason === 'GROUP_NOT_FOUND') throw unknownGroup(group);
      throw error;
    });
  if (plan.done) return present(group, plan, `nothing to do: ${done}\n`, false);
  const votes = change.kind !== 'transferLeader' && change.kind !== 'split';
  if (votes) invocation.note(`now:   ${describeVotes(plan.now)}\nafter: ${describeVotes(plan.after)}\n`);
  if (values.dryRun === true) return present(group, plan, `would begin: ${plan.doing || done}\n`, false);
  const worse = losses(plan.now, plan.after);
  if (change.kind === 'removeReplica') worse.push(`the copy on ${change.node} is deleted`);
  if (values.yes !== true) await confirmWorse(invocation, worse, '; --dry-run shows the whole arithmetic');
  const startedMs = invocation.terminal.now();
  const last = await client.cluster.changeGroup(group, change, {
    ...options,
    wait: values.wait,
    onProgress: ({ doing }) => {
      if (doing !== '') invocation.note(`  ${doing}\n`);
    },
  });
  if (!last.done)
    return present(
      group,
      last,
      `begun: ${last.doing}\n`,
      true,
      `railkv group show ${group}; the same command again waits for the end`,
    );
  const seconds = ((invocation.terminal.now() - startedMs) / 1_000).toFixed(1);
  return present(group, last, `${invocation.colours.green('done')} ${done} (${seconds} s)\n`, true);
}

function present(
  group: number,
  progress: GroupChangeProgress,
  human: string,
  changed: boolean,
  next?: string,
): Result {
  const { route } = progress;
  return {
    human,
    ...(next !== undefined && { next }),
    json: {
      group,
      done: progress.done,
      changed,
      doing: progress.doing,
      now: { ...progress.now, ...survivalOf(progress.now) },
      after: { ...progress.after, ...survivalOf(progress.after) },
      epoch: { ...route.epoch },
      leader: leaderOf(route) ?? null,
      replicas: route.replicas.map((replica) => ({ ...replica })),
      ...(progress.child && { child: progress.child.group }),
    },
  };
}
