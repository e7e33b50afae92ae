/**
 * Finds and ends the possible losses of recovered groups. A group stores its own, so they are collected from the status of every node.
 * A group refuses purchases until its loss is resumed or removed.
 */
import { z } from 'zod';
import { RailkvError } from '../../proto/errors.js';
import { isPlainSpace, PLACEMENT_GROUP, sellsTickets } from '../../proto/keys.js';
import { overlaps } from '../../rules/cluster/range-map.js';
import { serviceKey } from '../../rules/cluster/service-records.js';
import type { GroupLoss, NodeStatus, RailkvClient } from '../index.js';
import { type RecordStore, StoredRecords, updateJson } from '../kv/stored-records.js';

/** The lost nodes never respond. */
const STATUS_TIMEOUT_MS = 2_000;
/** The rounds last for longer than an election. */
const ROUNDS_MAX = 10;
const ROUND_PAUSE_MS = 500;

const PREFIX = serviceKey('recoveries/');

/** Has the last epoch that was searched for orphans under a cluster's id, and times under longer names such as `resumedName`. */
export const recoveryRecords = (kv: RecordStore): StoredRecords<number> =>
  new StoredRecords(kv, PREFIX, z.number());

/** Names the record of the time at which the sale was resumed. Orders that were paid later are not lost. */
export const resumedName = (clusterId: string, recoveryEpoch: number): string =>
  `${clusterId}/resumed/${recoveryEpoch}`;

export interface RecoveredGroup extends Omit<GroupLoss, 'leader'> {
  /** The node that leads the group. Undefined if no leader has responded. */
  readonly leaderNode: string | undefined;
}

export interface LossSurvey {
  readonly clusterId: string;
  /** The epoch of the latest recovery, also if it has left no possible loss. */
  readonly recoveryEpoch: number;
  readonly losses: readonly RecoveredGroup[];
}

/** Whether the losses end with a reconciliation of payments. Otherwise they end when an operator resumes the sale. */
export const involvePayments = (losses: readonly Pick<GroupLoss, 'withoutPayments'>[]): boolean =>
  losses.some(({ withoutPayments }) => !withoutPayments);

export const stopsSales = ({ group, range, resumed }: RecoveredGroup): boolean =>
  !resumed && sellsTickets(group, range);

/**
 * Returns one loss for each group, in the order of the groups. A leader's report overrides those of other replicas, which may lag.
 * @param statuses They must include the nodes' groups.
 */
export function lossesAmong(statuses: readonly NodeStatus[]): RecoveredGroup[] {
  const reports = statuses
    .flatMap(({ nodeId, losses = [] }) => losses.map((loss) => ({ ...loss, nodeId })))
    .sort((a, b) => a.group - b.group || a.recoveryEpoch - b.recoveryEpoch);
  if (reports.length === 0) return [];
  const leaders = new Map(
    statuses
      .flatMap(({ nodeId, groups }) => groups.map(({ group, role, term }) => ({ group, role, term, nodeId })))
      .filter(({ role }) => role === 'leader')
      .sort((a, b) => a.term - b.term)
      .map(({ group, nodeId }) => [group, nodeId]),
  );
  const losses = new Map<number, RecoveredGroup>();
  for (const { nodeId, leader: _, ...loss } of reports) {
    const leaderNode = leaders.get(loss.group);
    if ((leaderNode ?? nodeId) === nodeId) losses.set(loss.group, { ...loss, leaderNode });
  }
  return [...losses.values()];
}

export async function surveyLosses({ cluster }: Pick<RailkvClient, 'cluster'>): Promise<LossSurvey> {
  const { clusterId, nodes } = await cluster.describe();
  const ask = async (ids: readonly string[], groups: boolean): Promise<NodeStatus[]> =>
    (
      await Promise.allSettled(
        ids.map((id) => cluster.nodeStatus(id, { groups, timeoutMs: STATUS_TIMEOUT_MS })),
      )
    ).flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  // The list of a node's groups can be long, so it is requested only if there is a loss.
  const brief = await ask(
    nodes.map(({ nodeId }) => nodeId),
    false,
  );
  const hasLoss = brief.some(({ losses = [] }) => losses.length > 0);
  return {
    clusterId,
    recoveryEpoch: Math.max(0, ...brief.map(({ recoveryEpoch }) => recoveryEpoch)),
    losses: hasLoss
      ? lossesAmong(
          await ask(
            brief.map(({ nodeId }) => nodeId),
            true,
          ),
        )
      : [],
  };
}

export interface Timing {
  now(): number;
  pause(ms: number): Promise<void>;
}

/**
 * Resumes or removes the surveyed losses, and those that the children of splits have inherited from them since. It leaves every other
 * loss alone, because the caller has not seen that takeover.
 * @returns the groups whose loss could not be ended, because they have no leader
 * @throws RailkvError ACK_QUORUM_INVALID if a group would sell on one disk, unless `singleCopy` is set. The other groups sell.
 */
export async function endLosses(
  railkv: Pick<RailkvClient, 'cluster' | 'kv'>,
  { clusterId, losses }: LossSurvey,
  { reconciled, singleCopy }: { readonly reconciled: boolean; readonly singleCopy: boolean },
  timing: Timing,
): Promise<number[]> {
  const isDue = (loss: RecoveredGroup): boolean =>
    (reconciled || !loss.resumed || loss.withoutPayments === true) &&
    losses.some((surveyed) => isPartOf(loss, surveyed));
  let due = losses.filter(isDue);
  const epochs = new Set(
    due.filter((loss) => !loss.withoutPayments).map(({ recoveryEpoch }) => recoveryEpoch),
  );
  const startedMs = timing.now();
  const refusals = new Map<number, RailkvError>();
  for (let round = 0; round < ROUNDS_MAX && due.some(({ group }) => !refusals.has(group)); round += 1) {
    await Promise.all(
      due.map(async ({ leaderNode, group, recoveryEpoch }) => {
        if (leaderNode !== undefined)
          await railkv.cluster
            .endLoss(leaderNode, { group, recoveryEpoch, reconciled, singleCopy })
            .catch((error: unknown) => {
              if (error instanceof RailkvError && error.reason === 'ACK_QUORUM_INVALID')
                refusals.set(group, error);
              else unlessDenied(error);
            });
      }),
    );
    await timing.pause(ROUND_PAUSE_MS);
    due = (await surveyLosses(railkv)).losses.filter(isDue);
  }
  const [refusal] = due.flatMap(({ group }) => refusals.get(group) ?? []);
  if (refusal !== undefined) throw refusal;
  // Without this record, reconciliation leaves the older payments to an operator, so a failure need not fail the call.
  for (const epoch of reconciled ? [] : epochs)
    await updateJson(railkv.kv, PREFIX + resumedName(clusterId, epoch), (stored) =>
      stored === undefined ? startedMs : undefined,
    ).catch(unlessDenied);
  return due.map(({ group }) => group);
}

/**
 * Lets every recovered group sell, although its payments, if any, are not reconciled.
 * @returns false if no group has a possible loss
 * @throws RailkvError NO_LEADER or ACK_QUORUM_INVALID if a group still refuses purchases. The other groups sell.
 */
export async function resumeRecovered(
  railkv: Pick<RailkvClient, 'cluster' | 'kv'>,
  timing: Timing,
  singleCopy = false,
): Promise<boolean> {
  const survey = await surveyLosses(railkv);
  const left = await endLosses(
    railkv,
    { ...survey, losses: survey.losses.filter(({ range }) => !isPlainSpace(range.start)) },
    { reconciled: false, singleCopy },
    timing,
  );
  if (left.length === 0) return survey.losses.length > 0;
  throw new RailkvError(
    'NO_LEADER',
    `the sale stays stopped in ${namedGroups(left)}, where no leader has responded: resolve the problems that railkv status lists, and repeat the command`,
  );
}

const NAMED_MAX = 8;

export function namedGroups(groups: readonly number[]): string {
  const more = groups.length > NAMED_MAX ? ` and ${groups.length - NAMED_MAX} more` : '';
  return `${groups.length === 1 ? 'group' : 'groups'} ${groups.slice(0, NAMED_MAX).join(', ')}${more}`;
}

const isPartOf = (loss: RecoveredGroup, surveyed: RecoveredGroup): boolean =>
  loss.recoveryEpoch === surveyed.recoveryEpoch &&
  (loss.group === surveyed.group ||
    (![loss.group, surveyed.group].includes(PLACEMENT_GROUP) && overlaps(loss.range, surveyed.range)));

function unlessDenied(error: unknown): void {
  if (!(error instanceof RailkvError) || error.reason === 'PERMISSION_DENIED') throw error;
}
