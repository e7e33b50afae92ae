/** Decides whether passengers can buy, and which single failure would stop that. This is the first line of `railkv status` and the console. */
import { PLACEMENT_GROUP } from '../proto/keys.js';
import { plural } from '../text/format.js';
import type { GroupView } from './cluster-view.js';
import { lacksSpace } from './disk-space.js';
import { Network } from './network.js';
import type { Problem } from './problem.js';
import { needsServices, type SalesView } from './sales.js';
import type { ServiceView } from './services.js';

export interface Availability {
  readonly canBuy: 'yes' | 'partly' | 'no';
  /** The nodes and the addresses of service processes whose failure alone would stop sales that work now. */
  readonly singlePointsOfFailure: readonly string[];
  /** Both facts in one sentence. */
  readonly summary: string;
}

/** The kinds of problem that stop all sales, each with the reason that the summary gives. */
const STOPPING: Readonly<Record<string, string>> = {
  'no-order-service': 'no order service is connected',
  'no-payment-service': 'no payment service is connected',
  'restore-stops-sales': 'the payments have not been reconciled since the restore',
  'timetable-ended': 'every published train has departed',
  'no-fares': 'no train on sale has a fare',
  'nothing-on-sale': 'nothing is on sale',
};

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
  const selling = groups.filter((group) => isSelling(group, network));
  const fullNodes = view.nodes.filter(({ status }) => status?.diskFull).map(({ node }) => node.nodeId);
  const cause = groups.some(lacksSpace) ? ' (disks are full)' : '';
  const pools = servicePools(view, network);
  const textFor = (texts: Readonly<Record<string, string>>): string | undefined =>
    problems.map(({ kind }) => texts[kind]).find((text) => text !== undefined);

  const stopped =
    groups.length > 0 && selling.length === 0
      ? `no group can acknowledge a sale${cause}`
      : (textFor(STOPPING) ??
        (pools.some((pool) => pool.length === 0) ? 'no service process can complete an order' : undefined));
  if (stopped !== undefined) {
    // A cluster without services may hold only keys, so it need not have passengers.
    const isIdleStore =
      stopped === STOPPING['nothing-on-sale'] && view.services.length === 0 && !needsServices(view);
    const summary = isIdleStore
      ? `the store is running, and ${stopped}`
      : `passengers cannot buy, because ${stopped}`;
    return { canBuy: 'no', singlePointsOfFailure: [], summary };
  }

  const nodes = view.nodes
    .map(({ node }) => node.nodeId)
    .filter((nodeId) => selling.some((group) => !survives(group, network, nodeId, fullNodes)));
  const processes = [...new Set(pools.filter((pool) => pool.length === 1).flat())];
  const named = [...nodes, ...processes.map((address) => `services at ${address}`)];
  const shown = named.length > NAMED_MAX ? [...named.slice(0, NAMED_MAX), 'others'] : named;
  const margin =
    named.length === 0
      ? 'no single failure would stop that'
      : `one more failure would stop that (${shown.join(' or ')})`;
  const down = groups.length - selling.length;
  const state =
    down > 0
      ? `passengers can buy only in part, because ${down} of ${plural(groups.length, 'group')} cannot acknowledge a sale${cause}`
      : `passengers can buy${textFor(LIMITING) ?? ''}`;
  return {
    canBuy: down > 0 ? 'partly' : 'yes',
    singlePointsOfFailure: [...nodes, ...processes],
    summary: `${state}; ${margin}`,
  };
}

/** Returns, for each service that a sale needs, the addresses of the processes that provide it now. */
function servicePools(view: SalesView, network: Network): string[][] {
  if (!needsServices(view)) return [];
  const running = view.nodes.map(({ node }) => node.nodeId).filter((nodeId) => network.isRunning(nodeId));
  const reachesNode = ({ status }: ServiceView): boolean =>
    running.some((nodeId) => !status?.faults?.some(({ node }) => node === nodeId));
  const works = ({ status }: ServiceView, name: string): boolean =>
    status?.services.includes(name) === true && !status.faults?.some(({ kind }) => DISABLING.includes(kind));
  return ['orders', 'payments'].map((name) =>
    view.services
      .filter((service) => works(service, name) && reachesNode(service))
      .map(({ address }) => address),
  );
}

/**
 * Returns the node that leads a group. If the leader did not respond to the caller, a follower that still receives its heartbeats
 * names it.
 */
export function leaderNodeOf({ leader, replicas }: GroupView, network: Network): string | undefined {
  if (leader !== undefined) return leader.nodeId;
  return replicas
    .flatMap(({ nodeId: follower, status }) =>
      status.replicas
        .filter(({ replicaId }) => replicaId === status.leaderReplicaId)
        .map(({ nodeId }) => nodeId)
        .filter((nodeId) => network.receivers(nodeId).includes(follower)),
    )
    .find((nodeId) => !replicas.some((replica) => replica.nodeId === nodeId));
}

interface Quorums {
  /** The nodes of the voters, except those whose replica is corrupt. */
  readonly voters: readonly string[];
  readonly ackQuorum: number;
  /** How many voters a leader must reach to keep selling, itself included. */
  readonly toLead: number;
  /** How many voters a candidate must reach to be elected and then to sell. */
  readonly toTakeOver: number;
}

/** Applies the quorum rules of raft/README.md to a group that has a replica on a node that responded. */
function quorumsOf({ leader, replicas }: GroupView): Quorums {
  const status = (leader ?? replicas[0])?.status;
  const { voters = [], ackQuorum = 1 } = status?.configuration ?? {};
  const elect = Math.max(Math.floor(voters.length / 2) + 1, voters.length - ackQuorum + 1);
  const corrupt = replicas.filter((each) => each.status.role === 'damaged').map(({ nodeId }) => nodeId);
  return {
    voters: (status?.replicas ?? [])
      .filter(({ replicaId, nodeId }) => voters.includes(replicaId) && !corrupt.includes(nodeId))
      .map(({ nodeId }) => nodeId),
    ackQuorum,
    toLead: Math.max(ackQuorum, voters.length - elect + 1),
    toTakeOver: Math.max(ackQuorum, elect),
  };
}

const reachedBy = (nodeId: string, voters: readonly string[], network: Network): number =>
  voters.filter((voter) => network.connects(nodeId, voter)).length;

function isSelling(group: GroupView, network: Network): boolean {
  const leader = leaderNodeOf(group, network);
  if (leader === undefined || group.replicas.some(({ status }) => status.dispute !== '')) return false;
  if (lacksSpace(group)) return false;
  const { voters, toLead } = quorumsOf(group);
  return reachedBy(leader, voters, network) >= toLead;
}

/** Whether the group would still sell, under its leader or a new one, if a node failed. */
function survives(group: GroupView, network: Network, failed: string, fullNodes: readonly string[]): boolean {
  const leader = leaderNodeOf(group, network);
  const { voters, ackQuorum, toLead, toTakeOver } = quorumsOf(group);
  const left = voters.filter((voter) => voter !== failed);
  // A node with a full disk still votes, but a sale needs an ack quorum of nodes that have space.
  if (left.filter((voter) => !fullNodes.includes(voter)).length < ackQuorum) return false;
  return left.some((voter) => reachedBy(voter, left, network) >= (voter === leader ? toLead : toTakeOver));
}
