/** Implements `railkv group list`, `show` and `locate`. */
import type { Route } from '../../../client/index.js';
import { parseOrderReference } from '../../../client/index.js';
import { type GroupView, replicaJson, viewCluster } from '../../../health/cluster-view.js';
import { contentOf } from '../../../health/group-content.js';
import { compareKeys, inRange, lineKey, plainKey } from '../../../proto/keys.js';
import { plainBounds } from '../../../rules/cluster/boundary.js';
import { isShared } from '../../../rules/cluster/line-ranges.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import { unknownGroup } from '../../group-number.js';
import type { Invocation, Result } from '../../invocation.js';
import { renderFacts, renderTable, right } from '../../output/table.js';
import { describeVotes, survivalOf } from './fault-tolerance.js';
import { askIntent, intentFacts, renderRequests } from './intent.js';
import { leaderOf, nodesOf, votersOf } from './route-format.js';

const routeJson = (route: Route) => ({
  group: route.group,
  holds: contentOf(route.group, route.range),
  plainKeys: plainBounds(route.range) ?? null,
  epoch: { ...route.epoch },
  leader: leaderOf(route) ?? null,
  voters: votersOf(route),
  ackQuorum: route.ackQuorum,
  replicas: route.replicas.map((replica) => ({ ...replica })),
});

export async function listGroups(invocation: Invocation): Promise<Result> {
  const client = await invocation.client();
  const routes = await client.cluster.routes(undefined, invocation.call);
  const groups = [...routes].sort((a, b) => a.group - b.group);
  const { colours } = invocation;
  const table = renderTable(
    [right('GROUP'), 'HOLDS', 'LEADER', right('ACK'), 'ON'],
    groups.map((route) => [
      String(route.group),
      contentOf(route.group, route.range),
      leaderOf(route) ?? colours.red('none known'),
      `${route.ackQuorum} of ${votersOf(route)}`,
      nodesOf(route),
    ]),
    colours,
  );
  return {
    human: table,
    aside: `${plural(groups.length, 'group')}\n`,
    json: { groups: groups.map((route) => routeJson(route)) },
  };
}

export async function showGroup(invocation: Invocation, group: number): Promise<Result> {
  const client = await invocation.client();
  const cluster = await viewCluster(client, invocation.call);
  const { groups, nodes } = cluster;
  const view = groups.find((each) => each.group === group);
  if (view === undefined) {
    if (nodes.every(({ status }) => status !== undefined)) throw unknownGroup(group);
    throw new CommandFailed('GROUP_NOT_FOUND', `no reachable node hosts group ${group}`, {
      next: 'check which nodes are down: railkv status; and list the groups: railkv group list',
    });
  }
  const intent = await askIntent(client, cluster, group, invocation);
  const shown = view.leader ?? view.replicas[0];
  const configuration = shown?.status.configuration;
  const votes = {
    voters: configuration?.voters.length ?? 0,
    ackQuorum: configuration?.ackQuorum ?? 0,
  };
  const joint = (configuration?.votersOutgoing.length ?? 0) > 0;
  const { colours } = invocation;
  const facts: [string, string][] = [
    ['holds', view.holds],
    ['leader', view.leader?.nodeId ?? colours.red('none')],
    ['votes', describeVotes(votes)],
    ...intentFacts(intent),
    [
      'epoch',
      `${shown?.status.epoch.confVersion ?? 0} (members), ${shown?.status.epoch.rangeVersion ?? 0} (range)`,
    ],
  ];
  if (joint)
    facts.push(['change', 'in progress (joint configuration): both the old and the new voters must agree']);
  return {
    human: `group ${colours.bold(String(group))}\n${renderFacts(facts, invocation.colours, invocation.terminal.columns)}\n${copies(view, invocation)}${intent ? renderRequests(intent, invocation) : ''}`,
    json: {
      group,
      holds: view.holds,
      plainKeys: (shown && plainBounds(shown.status.range)) ?? null,
      leader: view.leader?.nodeId ?? null,
      ...votes,
      survives: { ...survivalOf(votes) },
      joint,
      epoch: {
        confVersion: shown?.status.epoch.confVersion ?? 0,
        rangeVersion: shown?.status.epoch.rangeVersion ?? 0,
      },
      replicas: view.replicas.map(replicaJson),
      members: [...view.members],
      ...(intent ?? { wanted: null, pinnedUntil: null, requests: null }),
    },
  };
}

function copies(view: GroupView, { colours }: Invocation): string {
  const known = new Set([...view.members, ...view.replicas.map(({ nodeId }) => nodeId)]);
  return renderTable(
    ['NODE', right('REPLICA'), 'ROLE', right('TERM'), right('APPLIED'), right('BEHIND')],
    [...known].sort().map((node) => {
      const replica = view.replicas.find(({ nodeId }) => nodeId === node);
      if (replica === undefined) return [node, '-', colours.red('unreachable'), '-', '-', '-'];
      const { status } = replica;
      const role = view.members.includes(node) ? status.role : `${status.role}, to be removed`;
      const behind = Math.max(0, (view.leader?.status.commit ?? status.applied) - status.applied);
      return [
        colours.bold(node),
        String(status.replicaId),
        status.role === 'damaged' ? colours.red(role) : role,
        String(status.term),
        String(status.applied),
        String(behind),
      ];
    }),
    colours,
  );
}

/** @param plain Whether `key` is a key of `railkv kv`. Otherwise it is a rail line, or a path such as LINE/TRAIN/DATE/ID. */
export async function locateKey(invocation: Invocation, key: string, plain: boolean): Promise<Result> {
  const client = await invocation.client();
  const encoded = plain ? plainKey(key) : lineKey(lineOf(key));
  const routes = await client.cluster.routes({ keys: [encoded] }, invocation.call);
  const route = [...routes]
    .sort((a, b) => compareKeys(a.range.start, b.range.start))
    .find(({ range }) => inRange(encoded, range.start, range.end));
  const isRegistered = async (): Promise<boolean> =>
    (await client.tickets.lines(invocation.call)).some(({ line }) => line === lineOf(key));
  if (route === undefined || (isShared(route.range) && !(await isRegistered())))
    throw new CommandFailed('LINE_NOT_FOUND', `no group holds ${key}`, {
      next: plain ? 'list the groups: railkv group list' : 'list the lines: railkv timetable list',
    });
  const { colours } = invocation;
  const facts: [string, string][] = [
    ['group', `${colours.bold(String(route.group))} (${contentOf(route.group, route.range)})`],
    ['leader', leaderOf(route) ?? colours.red('none known')],
    ['on', nodesOf(route)],
    ['votes', describeVotes({ voters: votersOf(route), ackQuorum: route.ackQuorum })],
  ];
  return {
    human: renderFacts(facts, invocation.colours, invocation.terminal.columns),
    json: { key, ...routeJson(route) },
  };
}

function lineOf(key: string): string {
  if (!key.includes('/')) return key;
  return parseOrderReference(key)?.line ?? key.slice(0, key.indexOf('/'));
}
