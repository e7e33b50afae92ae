/**
 * Runs one change of a group. It first prints the effect, asks for confirmation if fault tolerance would drop, and then shows the
 * progress until the change is complete.
 */
import type { Command } from '@commander-js/extra-typings';
import { type GroupChange, type GroupChangeProgress, RailkvError } from '../../../client/index.js';
import { UsageError } from '../../../text/usage-error.js';
import { confirmWorse } from '../../confirm.js';
import { unknownGroup } from '../../group-number.js';
import type { Invocation, Result } from '../../invocation.js';
import { type OptionsOf, optionGroup } from '../../options.js';
import { describeVotes, losses, survivalOf } from './fault-tolerance.js';
import { describeWanted, effectiveVotes } from './intent.js';
import { leaderOf } from './route-format.js';

export const SAFE =
  'Safe to repeat: a completed change is not applied again, and an interrupted one resumes.';

export const changeOptions = optionGroup(
  (
    command: Command,
    noWait: string = 'return once the request is recorded; the cluster carries it out, even after a failover',
  ) =>
    command
      .option('--no-wait', noWait)
      .option('--dry-run', 'show the effect, or why it would be refused, without changing anything')
      .option('-y, --yes', 'do not ask for confirmation, even if fault tolerance drops'),
);

/**
 * Parses an ack quorum. The cluster checks its range, because that depends on the group.
 * @throws UsageError if `text` is not a whole number.
 */
export function ackQuorumOf(text: string): number {
  if (!/^\d{1,9}$/.test(text))
    throw new UsageError(
      `the ack quorum '${text}' is not a number`,
      'give the number of replicas that must store a sale, such as 2',
    );
  return Number(text);
}

/** @throws UsageError if `text` is not a whole number of at least 1. The cluster checks the upper limit. */
export function votersCountOf(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text))
    throw new UsageError(`'${text}' is not a number of replicas`, 'give a number from 1 to 7, such as 3');
  return Number(text);
}

/** @param outcome Describes the state after the change, for the text output. */
export async function runChange(
  invocation: Invocation,
  group: number,
  change: GroupChange,
  values: OptionsOf<typeof changeOptions> & { readonly voters?: string },
  outcome: string | ((progress: GroupChangeProgress) => string),
): Promise<Result> {
  const done = typeof outcome === 'string' ? () => outcome : outcome;
  const client = await invocation.client();
  const options = invocation.call;
  const plan = await client.cluster
    .changeGroup(group, change, { ...options, dryRun: true })
    .catch((error: unknown) => {
      if (error instanceof RailkvError && error.reason === 'GROUP_NOT_FOUND') throw unknownGroup(group);
      throw error;
    });
  if (plan.done) return present(group, plan, `nothing to do: ${done(plan)}\n`, false);
  const votes = change.kind !== 'transferLeader' && change.kind !== 'split';
  if (votes) invocation.note(`now:   ${describeVotes(plan.now)}\nafter: ${describeVotes(plan.after)}\n`);
  const wanted = plan.request && effectiveVotes(group, plan.request.wanted);
  if (votes && wanted)
    invocation.note(`wanted: ${describeWanted(wanted)}${KINDS[plan.request?.kind ?? 'other']}\n`);
  if (values.dryRun === true)
    return present(group, plan, `would begin: ${plan.doing || done(plan)}\n`, false);
  const worse = losses(plan.now, plan.after);
  // With --voters, the placement driver continues from the result of this change to the stated number.
  if (values.voters !== undefined && wanted)
    worse.push(...losses(plan.now, wanted).filter((loss) => !worse.includes(loss)));
  if (change.kind === 'removeReplica') worse.push(`the replica on ${change.node} is deleted`);
  if (values.yes !== true) await confirmWorse(invocation, worse, '; --dry-run shows the full effect');
  const startedMs = invocation.terminal.now();
  const last = await client.cluster.changeGroup(group, asShown(change, plan), {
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
      `started: ${last.doing}${recordOf(last)}\n`,
      true,
      `railkv group show ${group}; repeat this command to wait for completion`,
    );
  const seconds = ((invocation.terminal.now() - startedMs) / 1_000).toFixed(1);
  return present(
    group,
    last,
    `${invocation.colours.green('done')} ${done(last)} (${seconds} s)${recordOf(last)}\n`,
    true,
  );
}

const KINDS = {
  repair: ' (a repair, which keeps the wanted number of voters)',
  resize: ' (a resize, which changes the wanted number of voters)',
  other: '',
} as const;

/**
 * States the wanted number that the dry run has shown. A voter that fails or returns in between would otherwise turn a confirmed
 * repair into a resize, or the reverse.
 */
function asShown(change: GroupChange, { request }: GroupChangeProgress): GroupChange {
  const countsVoters =
    change.kind === 'removeReplica' || (change.kind === 'addReplica' && change.learner !== true);
  return countsVoters && request ? { ...change, voters: request.wanted.voters } : change;
}

function recordOf({ request }: GroupChangeProgress): string {
  if (request === undefined) return '';
  const { kind, direct, operatorId } = request;
  const where = direct
    ? "in the group's own log, because group 0 had no leader"
    : operatorId
      ? `with operator ${operatorId}`
      : '';
  return where && `; recorded ${kind === 'other' ? '' : `as a ${kind} `}${where}`;
}

function present(
  group: number,
  progress: GroupChangeProgress,
  human: string,
  changed: boolean,
  next?: string,
): Result {
  const { route, request } = progress;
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
      request: request
        ? {
            kind: request.kind,
            wanted: { ...effectiveVotes(group, request.wanted) },
            operator: request.operatorId || null,
            direct: request.direct,
          }
        : null,
      epoch: { ...route.epoch },
      leader: leaderOf(route) ?? null,
      replicas: route.replicas.map((replica) => ({ ...replica })),
      ...(progress.child && { child: progress.child.group }),
    },
  };
}
