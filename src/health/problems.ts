/** Finds the problems in a view of the cluster, worst first, each with a next step. */

import { PLACEMENT_GROUP } from '../proto/keys.js';
import { formatBytes, plural } from '../text/format.js';
import { shellWord } from '../text/shell-word.js';
import { leaderNodeOf } from './availability.js';
import { backupProblems } from './backup.js';
import { isCallerRefused } from './caller-refused.js';
import {
  CERTIFICATE_DAYS,
  type ClusterView,
  certificateDaysLeft,
  clusterLevel,
  type GroupView,
  type NodeView,
} from './cluster-view.js';
import { loweredConnections, NEXT_IF_TURNED_AWAY, wasTurnedAway } from './connections.js';
import { diskSpaceProblems } from './disk-space.js';
import { nextForDiverged } from './diverged.js';
import { startNode } from './jobs.js';
import { leaderZoneProblems } from './leader-zones.js';
import { levelHoldNotes } from './level-hold.js';
import { declaredLost, nextForUnreachable } from './lost-nodes.js';
import { Network, networkProblems } from './network.js';
import { nodeFaultProblems } from './node-faults.js';
import { oldCopyProblems } from './old-copies.js';
import { outboxProblems } from './outbox.js';
import { overloadNotes } from './overload.js';
import type { Problem } from './problem.js';
import { type Replication, replicationNotes, stalledProblems } from './replication.js';
import { isTimetableNote, type SalesView, salesProblems, unpricedSales } from './sales.js';

/** A cache is reported as too small once the node spends this fraction of its time reloading rows. Eviction alone is normal. */
const RELOAD_SHARE_MAX = 0.2;

const WHILE_CONNECTING: readonly string[] = ['node-isolated', 'network-partition', 'node-behind'];

const NOTES: readonly string[] = [
  'versions-differ',
  'level-held',
  'leaders-outside-zone',
  'node-overloaded',
  'open-files-limit',
  'single-replica',
  'learner-unexplained',
  'ack-quorum-differs',
  'nothing-on-sale',
  'unpriced-sales',
  'window-short',
  'room-misses-opening',
  'run-suspended',
  'fares-missing',
  'fares-differ',
  'free-fare-unlimited',
  'service-certificate',
];

/**
 * Whether a problem makes `railkv status` exit with code 5.
 *
 * Mixed software versions do not, because they are normal during a rolling upgrade, which waits for exit code 0 after each node.
 * `railkv doctor` still reports an unfinished upgrade. Leaders outside their preferred zone are normal then too.
 *
 * A cluster also counts as healthy if it has nothing on sale, has fares for
 * only some journeys, or has trains on sale only for the next few days, or if a service's certificate expires soon.
 */
export const needsAttention = ({ kind }: { readonly kind: string }): boolean => !NOTES.includes(kind);

export const problemsOf = (view: SalesView, replication?: Replication): Problem[] => [
  ...nodeProblems(view),
  ...stalledProblems(view, replication),
  ...salesProblems(view),
  ...outboxProblems(view),
  ...backupProblems(view),
  ...overloadNotes(view),
  ...levelHoldNotes(view),
  ...replicationNotes(view, replication),
  ...unpricedSales(view),
];

/**
 * Returns the problems for the screen of `railkv start`. A backlog in the outbox is left out if services are connected, because they
 * have only just subscribed to it. Network faults are left out, because the nodes may still be connecting to each other.
 * @param notStarted Why the services did not start. It replaces the general report that no order service is connected.
 */
export function problemsAtStart(view: SalesView, notStarted: Problem | undefined): Problem[] {
  return [
    ...(notStarted === undefined ? [] : [notStarted]),
    ...nodeProblems(view).filter(({ kind }) => !WHILE_CONNECTING.includes(kind)),
    ...salesProblems(view).filter(({ kind }) => kind !== notStarted?.kind),
    ...(view.services.length === 0 ? outboxProblems(view) : []),
  ].filter((problem) => !isTimetableNote(problem));
}

/** Returns the problems of nodes and groups. */
export function nodeProblems(view: ClusterView): Problem[] {
  const unreachable = new Set(
    view.nodes.filter((each) => each.status === undefined).map((each) => each.node.nodeId),
  );
  const lost = declaredLost(view);
  const network = new Network(view);
  return [
    ...oldCopyProblems(view),
    ...view.groups
      .filter((group) => leaderNodeOf(group, network) === undefined)
      .map((group) => leaderless(group, unreachable, lost, view.nodes)),
    ...view.groups.flatMap(damaged),
    ...view.groups.flatMap((group) => diverged(group, unreachable)),
    ...view.groups.flatMap((group) => withoutAckQuorum(group, unreachable, lost)),
    ...view.nodes.flatMap((node) => unreachableNode(node, lost, network, view.nodes)),
    ...networkProblems(view),
    ...nodeFaultProblems(view),
    ...diskSpaceProblems(view),
    ...leaderZoneProblems(view),
    ...view.nodes.flatMap(smallCache),
    ...view.nodes.flatMap(loweredConnections),
    ...view.nodes.flatMap(certificates),
    ...versions(view.nodes),
  ];
}

type Lost = ReadonlyMap<string, number>;

function leaderless(
  group: GroupView,
  unreachable: ReadonlySet<string>,
  lost: Lost,
  nodes: readonly NodeView[],
): Problem {
  const away = group.members.filter((node) => unreachable.has(node));
  const hidden = nodes.find(({ node, silence }) => away.includes(node.nodeId) && hasWrongCertificate(silence))
    ?.node.nodeId;
  if (hidden !== undefined)
    return {
      kind: 'group-without-leader',
      subject: `group ${group.group}`,
      message: `group ${group.group} (${group.holds}) has no leader that clients can reach`,
      next: `correct the certificate of ${hidden}, which may be its leader`,
    };
  return {
    kind: 'group-without-leader',
    subject: `group ${group.group}`,
    message: `group ${group.group} (${group.holds}) has no leader: ${group.group === PLACEMENT_GROUP ? 'replicas cannot move, lines cannot be registered and nodes cannot join, but this alone does not stop sales' : 'it cannot serve writes or sales'}`,
    next:
      away.length === 0
        ? 'an election may be in progress: check again in a few seconds'
        : nextForUnreachable(
            away,
            lost,
            (ids) =>
              `start ${ids.join(', ')}: ${startNode(ids[0] ?? 'ID', nodes)}; if they are permanently lost: railkv recover plan`,
          ),
  };
}

function damaged(group: GroupView): Problem[] {
  return group.replicas
    .filter(({ status }) => status.role === 'damaged' || status.damage !== '')
    .map(({ nodeId, status }) => ({
      kind: 'replica-damaged',
      subject: `group ${group.group} on ${nodeId}`,
      message: `the replica of group ${group.group} (${group.holds}) on ${nodeId} is corrupt and has stopped: ${status.damage}`,
      next: `check the disk of ${nodeId} and keep its directory; the replica is replaced automatically; to check the progress: railkv group why ${group.group}`,
    }));
}

function diverged(group: GroupView, unreachable: ReadonlySet<string>): Problem[] {
  const [replica] = group.replicas.filter(({ status }) => status.dispute !== '');
  if (replica === undefined) return [];
  return [
    {
      kind: 'replicas-differ',
      subject: `group ${group.group}`,
      message: `group ${group.group} (${group.holds}) has stopped selling: ${replica.status.dispute}`,
      next: nextForDiverged(group, unreachable),
    },
  ];
}

function withoutAckQuorum(group: GroupView, unreachable: ReadonlySet<string>, lost: Lost): Problem[] {
  const { leader } = group;
  if (leader === undefined) return [];
  const { configuration, replicas } = leader.status;
  const up = replicas.filter(
    (replica) =>
      configuration.voters.includes(replica.replicaId) &&
      !unreachable.has(replica.nodeId) &&
      !group.replicas.some((each) => each.nodeId === replica.nodeId && each.status.role === 'damaged'),
  );
  const { refusal, spaceRefusal, dispute } = leader.status;
  // A lack of space and a divergence are problems of their own.
  if (up.length >= configuration.ackQuorum)
    return refusal === undefined || spaceRefusal !== undefined || dispute !== ''
      ? []
      : [
          {
            kind: 'sales-refused',
            subject: `group ${group.group}`,
            message: `group ${group.group} (${group.holds}) refuses sales: ${refusal.replace(/: nothing was done$/, '')}`,
            next: 'resolve the problems of its nodes; sales then resume automatically',
          },
        ];
  const away = group.members.filter((node) => unreachable.has(node));
  const why = `to check the progress: railkv group why ${group.group}`;
  return [
    {
      kind: 'sales-refused',
      subject: `group ${group.group}`,
      message: `group ${group.group} (${group.holds}) refuses sales: its ack quorum is ${configuration.ackQuorum}, and only ${up.length} of its replicas ${up.length === 1 ? 'is' : 'are'} up`,
      next: away.some((node) => lost.has(node))
        ? `replicas on nodes that were declared lost are replaced automatically if another node can host them; ${why}`
        : away.length > 0
          ? `start ${away.join(', ')}`
          : `corrupt replicas are replaced automatically if a node can host them; ${why}`,
    },
  ];
}

/** Such a node runs and takes part in Raft, but it cannot report the fault itself, because no client can connect to it. */
const hasWrongCertificate = (silence: NodeView['silence']): boolean =>
  silence?.message.includes('its certificate is not valid for this address') === true;

function unreachableNode(
  { node, status, silence }: NodeView,
  lost: Lost,
  network: Network,
  nodes: readonly NodeView[],
): Problem[] {
  if (status !== undefined) return [];
  const epoch = lost.get(node.nodeId);
  if (epoch !== undefined)
    return [
      {
        kind: 'node-silent',
        subject: node.nodeId,
        message: `${node.nodeId} (${node.clientAddress}) was declared lost in recovery epoch ${epoch}: its groups continued without it, and it must not come back`,
        next: `remove it: railkv node decommission ${shellWord(node.nodeId)} --lost; wipe its directory, and let the machine join under a new name: railkv serve --join`,
      },
    ];
  if (hasWrongCertificate(silence))
    return [
      {
        kind: 'certificate',
        subject: node.nodeId,
        message: `the certificate of ${node.nodeId} is not valid for its address ${node.clientAddress}: no client can connect, so the lines that it leads are off sale`,
        next: `run railkv deploy and install the node's folder, or replace the files: railkv cert node ${shellWord(node.nodeId)} --host ${shellWord(node.clientAddress.replace(/^\[|\]?:\d+$/g, ''))} --force`,
      },
    ];
  const cause = silence?.message ?? 'the cause is unknown';
  const receivers = network.receivers(node.nodeId);
  if (receivers.length > 0 && !isCallerRefused(silence))
    return [
      {
        kind: 'node-silent',
        subject: node.nodeId,
        message: `${node.nodeId} (${node.clientAddress}) does not respond, although ${receivers.join(', ')} receive${receivers.length === 1 ? 's' : ''} its heartbeats: ${cause}`,
        next: wasTurnedAway(silence)
          ? NEXT_IF_TURNED_AWAY
          : `if it stopped a moment ago, check again; otherwise check the route and the firewall from this machine to ${node.clientAddress}, and that its certificate is valid for that address`,
      },
    ];
  return [
    {
      kind: 'node-silent',
      subject: node.nodeId,
      message: `${node.nodeId} (${node.clientAddress}) does not respond: ${cause}`,
      next: isCallerRefused(silence)
        ? 'give it the same CAs and token key as the other nodes: docs/security.md'
        : `start it: ${startNode(node.nodeId, nodes)}; if it is running, read the end of its log; if its disk is permanently lost: railkv node decommission ${shellWord(node.nodeId)} --lost`,
    },
  ];
}

function smallCache({ node: { nodeId }, status }: NodeView): Problem[] {
  const cache = status?.cache;
  if (cache === undefined || cache.reloadShare < RELOAD_SHARE_MAX) return [];
  return [
    {
      kind: 'cache-too-small',
      subject: nodeId,
      message: `the cache of ${nodeId} (${formatBytes(cache.limitBytes)}) is too small: the node spent ${Math.round(cache.reloadShare * 100)}% of the last minute loading rows while it evicted others`,
      next: `raise limits.cache or give ${nodeId} more memory, and restart it; or add nodes. On its machine, this shows what bounds the cache: railkv config cache`,
    },
  ];
}

function certificates({ node, status }: NodeView): Problem[] {
  const days = status && certificateDaysLeft(status);
  if (days === undefined || days >= CERTIFICATE_DAYS) return [];
  const { nodeId } = node;
  return [
    {
      kind: 'certificate',
      subject: nodeId,
      message:
        days < 0
          ? `a certificate of ${nodeId} has expired: connections to it fail`
          : `a certificate of ${nodeId} expires in ${plural(days, 'day')}: connections to it will then fail`,
      next: `create a new one and replace the file: railkv cert node ${shellWord(nodeId)} --force`,
    },
  ];
}

function versions(nodes: readonly NodeView[]): Problem[] {
  const up = nodes.flatMap(({ node, status }) => (status === undefined ? [] : [{ node, status }]));
  const found = [...new Set(up.map(({ status }) => status.version))].sort();
  const newest = Math.max(...up.map(({ status }) => status.level));
  const old = up.filter(({ status }) => status.level < newest).map(({ node }) => node.nodeId);
  if (found.length <= 1 && old.length === 0) return [];
  const level = clusterLevel(nodes) ?? 0;
  const running = found.map((version) => {
    const who = up.filter(({ status }) => status.version === version).map(({ node }) => node.nodeId);
    return `${version} (${who.join(', ')})`;
  });
  return [
    {
      kind: 'versions-differ',
      subject: 'cluster',
      message: `nodes run different versions: ${running.join('; ')}${old.length === 0 ? '' : `; the cluster stays at level ${level} until ${old.join(', ')} support${old.length === 1 ? 's' : ''} level ${newest}`}`,
      next: `finish the upgrade: stop each node of the older version, one at a time, and start it with the newer one${level < newest ? '' : '; an older version that lacks the level cannot be started any more'}`,
    },
  ];
}
