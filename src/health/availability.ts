/** Decides whether passengers can buy, and which single failure would stop that. This is the first line of `railkv status` and the console. */

import { hasExpiredCertificate } from '../proto/connection-faults.js';
import { isPlainSpace, PLACEMENT_GROUP } from '../proto/keys.js';
import {
  type ClusterFacts,
  type GroupFacts,
  sellsNow,
  sellsWithout,
} from '../rules/cluster/selling-quorum.js';
import { plural } from '../text/format.js';
import { type ClusterView, conditionOf, type GroupView, laggingOf } from './cluster-view.js';
import { stoppedGroups } from './groups/possible-losses.js';
import { lacksSpace } from './nodes/disk-space.js';
import { leaderNodeOf, Network } from './nodes/network.js';
import type { Problem } from './problem.js';
import { awaitedServices, type ServiceView } from './processes/services.js';
import type { Blocker } from './sales/on-sale.js';
import { needsServices, type SalesView } from './sales/sales.js';

export interface Availability {
  /** `unknown` means that nothing is known to stop all sales, but no ticket on sale was seen either. */
  readonly canBuy: 'yes' | 'partly' | 'no' | 'unknown';
  /** The nodes and the addresses of service processes whose failure alone would stop sales that work now. */
  readonly singlePointsOfFailure: readonly string[];
  /** Both facts in one sentence. */
  readonly summary: string;
}

/** The kinds of problem that stop all sales, each with the reason that the summary gives. */
const STOPPING: Readonly<Record<string, string>> = {
  'no-order-service': 'no order service is connected',
  'no-payment-service': 'no payment service is connected',
  'restore-stops-sales': 'no operator has resumed the sale since the restore',
};

const NOTHING_ON_SALE = 'nothing is on sale';
const BLOCKING: Readonly<Record<Blocker, string>> = {
  'no-runs': NOTHING_ON_SALE,
  departed: 'every published train has departed',
  closed: NOTHING_ON_SALE,
  'sold-out': NOTHING_ON_SALE,
  'no-fare': 'no train on sale has a fare',
};

const RECOVERED = 'no operator has resumed the sale since the recovery';

/** The kinds of note that limit what passengers can buy. */
const LIMITING: Readonly<Record<string, string>> = {
  'window-short': ', but only for the next few days',
  'fares-missing': ', but some journeys have no fare',
};

/** The faults with which a service process cannot complete a paid order. */
const DISABLING: readonly string[] = ['provider-unreachable', 'provider-refuses'];

/** At most this many single points of failure are named in the summary. */
const NAMED_MAX = 3;

export function availabilityOf(view: SalesView, problems: readonly Problem[]): Availability {
  const network = new Network(view);
  // Sales continue without the placement driver.
  const groups = view.groups.filter(({ group }) => group !== PLACEMENT_GROUP);
  const cluster = clusterFacts(view, network);
  const recovered = stoppedGroups(view);
  const working = sellingGroups({ ...view, groups });
  const open = working.filter(({ group }) => !recovered.includes(group));
  const selling = open.map((group) => {
    const facts = groupFacts(group, network);
    const stricter = { ...facts, lagging: [...facts.lagging, ...membersWithoutReplica(view, group)] };
    // The followers of a new group may have responded just before they created their replicas.
    return sellsNow(cluster, stricter) ? stricter : facts;
  });
  const cause = groups.some(lacksSpace) ? ' (disks are full)' : '';
  const pools = servicePools(view, network);
  const textFor = (texts: Readonly<Record<string, string>>): string | undefined =>
    problems.map(({ kind }) => texts[kind]).find((text) => text !== undefined);

  const [awaited] = awaitedServices(view) ?? [];
  if (awaited !== undefined && (groups.length === 0 || working.length > 0)) {
    const summary = `passengers may be unable to buy, because ${awaited.message}`;
    return { canBuy: 'unknown', singlePointsOfFailure: [], summary };
  }
  const { finding } = view;
  const stopped =
    groups.length > 0 && working.length === 0
      ? `no group can acknowledge a sale${cause}`
      : (textFor(STOPPING) ??
        (finding && finding.sample === undefined ? BLOCKING[finding.blocker] : undefined) ??
        (recovered.length > 0 && !open.some(hasLines) ? RECOVERED : undefined) ??
        (pools.some((pool) => pool.length === 0) ? noServiceCause(view) : undefined));
  if (stopped !== undefined) {
    // A cluster without services may hold only keys, so it need not have passengers.
    const isIdleStore = stopped === NOTHING_ON_SALE && view.services.length === 0 && !needsServices(view);
    const summary = isIdleStore
      ? `the store is running, and ${stopped}`
      : `passengers cannot buy, because ${stopped}`;
    return { canBuy: 'no', singlePointsOfFailure: [], summary };
  }

  // The only node that the caller reaches forwards all of its commands.
  const isOnlyEntrance = (nodeId: string): boolean =>
    view.nodes.every(({ node, status }) => (status !== undefined) === (node.nodeId === nodeId));
  const nodes = cluster.running.filter((nodeId) =>
    selling.some((group) => isOnlyEntrance(nodeId) || !sellsWithout(cluster, group, [nodeId])),
  );
  const processes = [...new Set(pools.filter((pool) => pool.length === 1).flat())];
  const named = [...nodes, ...processes.map((address) => `services at ${address}`)];
  const shown = named.length > NAMED_MAX ? [...named.slice(0, NAMED_MAX), 'others'] : named;
  const margin =
    named.length === 0
      ? 'no single failure would stop that'
      : `one more failure would stop that (${shown.join(' or ')})`;
  const down = groups.length - working.length;
  const ofGroups = (count: number): string => `${count} of ${plural(groups.length, 'group')}`;
  const obstacles = [
    ...(down > 0 ? [`${ofGroups(down)} cannot acknowledge a sale${cause}`] : []),
    ...(recovered.length > 0 ? [`${RECOVERED} of ${ofGroups(recovered.length)}`] : []),
  ];
  // The caller cannot know whether its own clock or those of the nodes are wrong.
  const limit = problems.some(({ kind, subject }) => kind === 'clock' && subject === 'cluster')
    ? " only if the nodes' clocks are right"
    : textFor(LIMITING);
  const singlePointsOfFailure = [...nodes, ...processes];
  if (!view.isOnSale) {
    const seen = finding
      ? `in a sample of ${finding.sample}, ${BLOCKING[finding.blocker]}`
      : 'no train on sale could be read';
    const summary = `passengers may be unable to buy, because ${[...obstacles, seen].join(', and ')}`;
    return { canBuy: 'unknown', singlePointsOfFailure, summary };
  }
  const state =
    obstacles.length > 0
      ? `passengers can buy only in part, because ${obstacles.join(', and ')}`
      : `passengers can buy${limit ?? ''}`;
  return {
    canBuy: obstacles.length > 0 ? 'partly' : 'yes',
    singlePointsOfFailure,
    summary: `${state}; ${margin}`,
  };
}

const hasLines = ({ replicas }: GroupView): boolean =>
  replicas.some(({ status: { range } }) => range === undefined || !isPlainSpace(range.start));

/**
 * Returns the members whose nodes responded without a replica of the group, as they do while they install a snapshot. They are no
 * spares, and a new leader needs several seconds to notice that they lag.
 */
const membersWithoutReplica = ({ nodes }: ClusterView, { members, replicas }: GroupView): string[] =>
  members.filter(
    (id) =>
      !replicas.some(({ nodeId }) => nodeId === id) &&
      nodes.some(({ node, status }) => node.nodeId === id && status !== undefined),
  );

const noServiceCause = ({ services }: SalesView): string =>
  services.some(({ silence }) => hasExpiredCertificate(silence))
    ? 'the certificate of the services has expired'
    : 'no service process can complete an order';

/** Returns the groups whose leader can acknowledge a write now. */
export function sellingGroups(view: ClusterView): GroupView[] {
  const network = new Network(view);
  const cluster = clusterFacts(view, network);
  const sells = (group: GroupFacts): boolean => sellsNow(cluster, group);
  return view.groups.filter((group) => !isRefusing(group) && sells(groupFacts(group, network)));
}

/** Returns, for each service that a sale needs, the addresses of the processes that provide it now. */
function servicePools(view: SalesView, network: Network): string[][] {
  if (!needsServices(view)) return [];
  const running = view.nodes.map(({ node }) => node.nodeId).filter((nodeId) => network.isRunning(nodeId));
  const reachesNode = ({ status }: ServiceView): boolean =>
    running.some((nodeId) => !status?.faults.some(({ node }) => node === nodeId));
  const works = ({ status }: ServiceView, name: string): boolean =>
    status?.services.includes(name) === true && !status.faults.some(({ kind }) => DISABLING.includes(kind));
  return ['orders', 'payments'].map((name) =>
    view.services
      .filter((service) => works(service, name) && reachesNode(service))
      .map(({ address }) => address),
  );
}

export function clusterFacts(view: ClusterView, network: Network): ClusterFacts {
  const running = view.nodes.map(({ node }) => node.nodeId).filter((nodeId) => network.isRunning(nodeId));
  const conditions = new Map(running.map((nodeId) => [nodeId, conditionOf(view, nodeId)]));
  // Each link is looked up once, because every group asks for it once for every node that could fail.
  const links = new Map(running.map((a) => [a, new Set(running.filter((b) => network.connects(a, b)))]));
  return {
    running,
    conditionOf: (nodeId) => conditions.get(nodeId),
    isCut: (a, b) => links.get(a)?.has(b) !== true,
  };
}

export function groupFacts(group: GroupView, network: Network): GroupFacts {
  const working = group.replicas.filter(({ status }) => status.role !== 'damaged');
  const status = (group.leader ?? working[0])?.status;
  const { voters = [], ackQuorum = 1 } = status?.configuration ?? {};
  return {
    voters: (status?.replicas ?? [])
      .filter(({ replicaId }) => voters.includes(replicaId))
      .map(({ nodeId }) => nodeId),
    ackQuorum,
    leader: leaderNodeOf(group, network),
    halted: group.replicas.filter((replica) => !working.includes(replica)).map(({ nodeId }) => nodeId),
    lagging: laggingOf(group),
  };
}

/** The replicas report a divergence too, because the leader's status may be missing. */
const isRefusing = (group: GroupView): boolean =>
  group.leader?.status.refusal !== undefined ||
  lacksSpace(group) ||
  group.replicas.some(({ status }) => status.dispute !== '');
