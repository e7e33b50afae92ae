/** Reads and formats a group's wanted state and its latest requests, which the placement driver stores. */

import type { OperationsApi, RailkvClient, VoteCounts } from '../../../client/index.js';
import { type ClusterView, clusterTimeMs, NODE_TIMEOUT_MS } from '../../../health/cluster-view.js';
import { resultOf } from '../../../health/groups/operators.js';
import { ignoreRefusal } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { REQUEST_KINDS } from '../../../proto/placement-names.js';
import { majorityOf } from '../../../rules/quorums.js';
import { plural } from '../../../text/format.js';
import { isoIn } from '../../../text/time-zones.js';
import type { Invocation } from '../../invocation.js';
import { renderTable, right } from '../../output/table.js';
import { paintResult } from '../operator/format.js';

type Explained = Awaited<ReturnType<OperationsApi['explainGroup']>>;

/** Corrects the ack quorum of group 0, which uses a majority regardless of the number in its wanted state. */
export const effectiveVotes = (group: number, { voters, ackQuorum }: VoteCounts): VoteCounts => ({
  voters,
  ackQuorum: group === PLACEMENT_GROUP ? majorityOf(voters) : ackQuorum,
});

export const describeWanted = ({ voters, ackQuorum }: VoteCounts): string =>
  `${plural(voters, 'voter')}, ack quorum ${ackQuorum}`;

/** @returns undefined if the placement driver has no leader, or does not respond within a short time. */
export async function askIntent(
  client: RailkvClient,
  view: ClusterView,
  group: number,
  { call, timezone }: Invocation,
): Promise<Intent | undefined> {
  if (!view.groups.some((each) => each.group === PLACEMENT_GROUP && each.leader)) return undefined;
  const explained = await client.operations
    .explainGroup(group, { timeoutMs: NODE_TIMEOUT_MS, ...call })
    .catch(ignoreRefusal);
  return explained && intentOf(group, explained, clusterTimeMs(view), timezone);
}

type Intent = ReturnType<typeof intentOf>;

/** A group that was stored without an intent has only a wanted number of voters, and keeps its ack quorum. */
function intentOf(group: number, explained: Explained, nowMs: number, timezone: string) {
  const { intent, keptAckQuorum, ackQuorum } = explained.group ?? new pb.GroupDescriptor();
  const pinnedUntilMs = intent?.pinnedUntilMs ?? 0;
  return {
    wanted: {
      ...effectiveVotes(group, {
        voters: explained.wantedReplicas,
        ackQuorum: intent?.wanted?.ackQuorum ?? (keptAckQuorum || ackQuorum) ?? 0,
      }),
      learners: [...(intent?.wanted?.learners ?? [])],
    },
    pinnedUntil: pinnedUntilMs > nowMs ? isoIn(timezone, pinnedUntilMs) : null,
    requests: (intent?.requests ?? []).toReversed().map((request) => ({
      text: request.text,
      kind: REQUEST_KINDS[request.kind] ?? 'other',
      caller: request.caller,
      at: isoIn(timezone, request.timeMs),
      operator: request.operatorId || null,
      direct: request.direct,
      result: resultOf(request),
      message: request.message,
    })),
  };
}

export function intentFacts(intent: Intent | undefined): [string, string][] {
  if (intent === undefined)
    return [['wanted', 'unknown, because the placement driver (group 0) does not respond']];
  const { wanted, pinnedUntil } = intent;
  const learners = wanted.learners.map((node) => `, a learner on ${node}`).join('');
  const facts: [string, string][] = [['wanted', `${describeWanted(wanted)}${learners}`]];
  if (pinnedUntil !== null)
    facts.push(['pinned', `not rebalanced until ${pinnedUntil}, because of a manual change`]);
  return facts;
}

export function renderRequests({ requests }: Intent, { colours, terminal }: Invocation): string {
  if (requests.length === 0) return '';
  const table = renderTable(
    ['REQUESTED', 'BY', right('OPERATOR'), 'RESULT', 'REQUEST'],
    requests.map(({ at, caller, operator, result, text, kind, direct, message }) => {
      const remarks = [kind === 'other' ? '' : kind, direct ? 'direct' : ''].filter(Boolean).join(', ');
      return [
        at.slice(0, 16).replace('T', ' '),
        caller,
        String(operator ?? '-'),
        paintResult(result, colours),
        `${text}${remarks && ` (${remarks})`}${result !== 'done' && message ? `: ${message}` : ''}`,
      ];
    }),
    colours,
    terminal.columns,
  );
  return `\n${table}`;
}
