/**
 * Asks a Raft group's leader to change the group (its members, ack quorum or leader, or a split), and polls until the change is done,
 * across leader changes. The cluster does the work. Repeating the request joins the change in progress.
 */
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { REQUEST_KINDS } from '../../proto/placement-names.js';
import { ADMIN } from '../../proto/services.js';
import type { ClientContext } from '../context.js';
import { makeRandomId } from '../delivery/request-id.js';
import type { Deadline } from '../retry/deadline.js';
import { callWithRetries } from '../retry/retrying.js';
import { routeFrom } from '../routing/cluster-results.js';
import type { Route } from '../routing/cluster-types.js';
import { type LeaderPath, servedAt } from '../routing/leader-paths.js';
import type { Placement } from '../routing/placement.js';
import type { GroupChange, GroupChangeProgress } from './change-group-types.js';

export interface ChangeRequest {
  readonly group: number;
  readonly change: GroupChange;
  readonly deadline: Deadline;
  readonly wait?: boolean;
  readonly dryRun?: boolean;
  readonly onProgress?: (progress: GroupChangeProgress) => void;
  /** The group's route, if the caller knows it. It may be out of date. */
  readonly route?: Route;
}

const POLL_MS = 200;
const ATTEMPT_MS = 3_000;
/** The call fails if the group has no leader for this long. */
const LEADERLESS_MS = 30_000;

export async function changeGroup(
  context: ClientContext,
  placement: Placement,
  request: ChangeRequest,
): Promise<GroupChangeProgress> {
  const { group, deadline, dryRun = false } = request;
  context.routes.learnLeader(request.route ?? (await placement.routeOf(group, deadline)));
  const wantedVoters = 'voters' in request.change ? request.change.voters : undefined;
  if (
    wantedVoters !== undefined &&
    (!Number.isInteger(wantedVoters) || wantedVoters < 1 || wantedVoters > 2 ** 31)
  )
    throw new RailkvError('INVALID_REQUEST', `voters is ${wantedVoters}: give a whole number of at least 1`);
  const askingId = makeRandomId(context.env.random);
  const message = {
    ...changeToWire(request.change),
    group,
    dryRun,
    askingId,
    ...(wantedVoters && { wantedVoters }),
  };
  let lastStatus = '';
  for (;;) {
    const isLast = deadline.remainingMs <= LEADERLESS_MS;
    const search = isLast ? deadline : deadline.lessBy(deadline.remainingMs - LEADERLESS_MS);
    const progress = await callLeader(context, placement, message, search).catch((error: unknown) => {
      throw isLast && isRetryable(error) ? unfinished(group, lastStatus) : error;
    });
    if (progress.doing !== lastStatus) request.onProgress?.(progress);
    lastStatus = progress.doing;
    if (progress.done || request.wait === false || dryRun) return progress;
    if (deadline.remainingMs <= POLL_MS) throw unfinished(group, lastStatus);
    await deadline.sleep(POLL_MS);
  }
}

function callLeader(
  context: ClientContext,
  placement: Placement,
  message: pb.ChangeGroupRequest.$Properties & { readonly group: number },
  deadline: Deadline,
): Promise<GroupChangeProgress> {
  const { directory, leaders, paths, routes } = context;
  const { group } = message;
  const locate = async (tried: ReadonlySet<string>): Promise<LeaderPath> => {
    const route = await placement.routeOf(group, deadline);
    routes.learnLeader(route);
    const members = await placement.addressesOf(route, deadline);
    // Group 0 can name a dead leader for as long as it has no quorum, so a leader that cannot be reached is checked with a member first.
    const path = paths.to(group, tried);
    return path && !path.forwardTo ? path : { address: directory.pickAmong(members, tried) };
  };
  return callWithRetries(context, deadline, {
    attemptTimeoutMs: ATTEMPT_MS,
    choose: async (tried) => {
      const path = paths.to(group, tried) ?? (await locate(tried));
      return {
        address: path.address,
        send: async (attempt) => {
          const progress = progressFrom(await paths.call(path, ADMIN.changeGroup, message, attempt));
          leaders.confirm(progress.route, servedAt(path));
          return progress;
        },
        learn: (error) => {
          if (!isRetryable(error)) throw error;
          leaders.learn(group, error, servedAt(path));
          return false;
        },
      };
    },
  });
}

/**
 * Returns true if a retry may succeed, either at another node or later at the same node. Any other error is thrown to the caller,
 * which may then want to request a different change.
 */
function isRetryable(error: unknown): boolean {
  if (!(error instanceof RailkvError)) return false;
  return error.retry === 'elsewhere' || ['NO_LEADER', 'DEADLINE_EXCEEDED', 'UNKNOWN'].includes(error.reason);
}

function unfinished(group: number, doing: string): RailkvError {
  const waitsFor = doing === '' ? '' : ` (${doing})`;
  return new RailkvError(
    'DEADLINE_EXCEEDED',
    `the change of group ${group} has not finished yet${waitsFor} and continues in the background: repeat the request to keep waiting`,
  );
}

const progressFrom = (response: pb.ChangeGroupResponse): GroupChangeProgress => ({
  done: response.done,
  doing: response.doing,
  now: votesFrom(response.now),
  after: votesFrom(response.after),
  route: routeFrom(response.route ?? new pb.Route()),
  ...(response.wanted && {
    request: {
      wanted: votesFrom(response.wanted),
      kind: REQUEST_KINDS[response.kind] ?? 'other',
      operatorId: response.operatorId,
      direct: response.direct,
    },
  }),
  ...(response.child && { child: routeFrom(response.child) }),
});

const votesFrom = (votes: pb.Voters | null | undefined) => ({
  voters: votes?.voters ?? 0,
  ackQuorum: votes?.ackQuorum ?? 0,
});

function changeToWire(change: GroupChange): pb.ChangeGroupRequest.$Properties {
  const ackQuorum = 'ackQuorum' in change ? (change.ackQuorum ?? 0) : 0;
  switch (change.kind) {
    case 'setAckQuorum':
      return { setAckQuorum: { ackQuorum: change.ackQuorum } };
    case 'transferLeader':
      return { transferLeader: { nodeId: change.node } };
    case 'split':
      return { splitGroup: { key: change.key } };
    case 'addReplica':
      return { addReplica: { nodeId: change.node, learner: change.learner ?? false }, ackQuorum };
    case 'removeReplica':
      return { removeReplica: { nodeId: change.node }, ackQuorum };
    case 'moveReplica':
      return { moveReplica: { fromNodeId: change.from, toNodeId: change.to }, ackQuorum };
  }
}
