/**
 * Chooses the step for a group that does not sell, and for a node that does not work. Repairs that lose nothing come first. A step
 * that gives a node up is only ever the alternative to repairing that node.
 */

import type { GroupStatus, StatedCondition } from '../client/index.js';
import {
  hasExpiredCertificate,
  hasWrongCertificate,
  wasRejectedByListener,
} from '../proto/connection-faults.js';
import { PLACEMENT_GROUP } from '../proto/keys.js';
import { hasFault } from '../rules/cluster/node-condition.js';
import { type Capabilities, capabilitiesOf, storesSales } from '../rules/cluster/node-faults.js';
import { overlaps } from '../rules/cluster/range-map.js';
import { commitQuorumOf, electionQuorumOf } from '../rules/quorums.js';
import { isCallerRefused } from './caller-refused.js';
import { type ClusterView, conditionOf, type GroupView, laggingOf, type NodeView } from './cluster-view.js';
import { declaredLost, refusedNodes } from './nodes/lost-nodes.js';
import { leaderNodeOf, Network } from './nodes/network.js';
import { stateOf } from './nodes/node-state.js';
import type { PlacementStatus } from './placement.js';
import { startStep } from './processes/jobs.js';
import type { Step } from './step.js';

/** A single peer cannot outvote a node, so either of their clocks may be the wrong one. */
export function stepForClock(nodeId: string, { clockDiffers }: StatedCondition): Step {
  return { action: 'set-clock', nodes: [nodeId, ...(clockDiffers.length === 1 ? clockDiffers : [])].sort() };
}

export class Remedies {
  readonly #network: Network;
  readonly #nodes: ReadonlyMap<string, NodeView>;
  /** The nodes that were declared lost, by a recovery or by a decommission. */
  readonly #lost: readonly string[];
  /** The nodes whose directories are old copies. */
  readonly #refused: readonly string[];
  /** The other nodes that do not run. */
  readonly #stopped: readonly string[];
  /** The nodes that run, but count for no quorum. */
  readonly #hung: readonly string[];

  /** @param placement undefined if the placement driver did not respond or was not asked */
  constructor(
    private readonly view: ClusterView,
    private readonly placement?: PlacementStatus,
  ) {
    this.#network = new Network(view);
    this.#nodes = new Map(view.nodes.map((each) => [each.node.nodeId, each]));
    // A replica may name nodes that group 0 has removed or forgotten.
    const ids = [...new Set([...this.#nodes.keys(), ...view.groups.flatMap(({ members }) => members)])];
    const recovered = declaredLost(view);
    this.#lost = ids.filter((id) => recovered.has(id) || placement?.nodes.get(id)?.node?.lost === true);
    this.#refused = [...refusedNodes(view)].filter((id) => !this.#lost.includes(id));
    const others = ids.filter((id) => !this.#lost.includes(id) && !this.#refused.includes(id));
    this.#stopped = others.filter((id) => !this.#runs(id));
    this.#hung = others.filter((id) => this.#runs(id) && !this.#can(id).votes);
  }

  /** Returns the step for a group that has no leader or refuses sales. */
  forGroup(group: GroupView): Step {
    const voters = votersOf(group);
    const absent = [...this.#lost, ...this.#refused, ...this.#stopped, ...this.#hung];
    // Every node must either take part in a recovery or be lost, so all of them are repaired before one.
    const isRecovered = this.#needsRecovery(group, absent);
    const scope = isRecovered ? [...this.#nodes.keys(), ...voters] : voters;
    const within = (nodes: readonly string[]): string[] => nodes.filter((id) => scope.includes(id));
    const full = voters.filter((id) => !absent.includes(id) && !storesSales(this.#can(id)));
    const last = isRecovered ? this.#recovery(group, absent) : this.#replacement(group, within(absent), full);
    // A replica can move only to a node that the leader and the placement driver reach.
    const linked = last.action === 'wait' && last.until === 'moved' ? [...this.#nodes.keys()] : scope;
    const staying = voters.filter(
      (id) => !absent.includes(id) && !full.includes(id) && !isCorruptOn(group, id),
    );
    const final = last.action === 'wait' ? this.#speedUp(staying, last) : last;
    return (
      this.#connection(linked.filter((id) => !absent.includes(id))) ??
      this.#clocks(voters) ??
      this.#start(within(this.#stopped), this.#repairDisks(within(this.#hung), this.#freeSpace(full, final)))
    );
  }

  /** Returns the step for a node that did not respond to the caller. */
  forSilentNode(nodeId: string): Step {
    const state = stateOf(this.placement?.nodes.get(nodeId)?.node);
    if (state === 'decommissioning') return { action: 'wait', until: 'decommissioned', nodes: [nodeId] };
    if (this.#lost.includes(nodeId)) return { action: 'declare-lost', nodes: [nodeId] };
    return this.#route([nodeId]) ?? this.#start([nodeId], this.#giveUp(nodeId));
  }

  forHungDisk(nodeId: string): Step {
    return this.#repairDisks([nodeId], this.#giveUp(nodeId));
  }

  forRefusedNode(nodeId: string): Step {
    return { action: 'put-back', nodes: [nodeId], otherwise: { action: 'declare-lost', nodes: [nodeId] } };
  }

  #runs(nodeId: string): boolean {
    const { silence } = this.#nodes.get(nodeId) ?? {};
    return (
      this.#network.isRunning(nodeId) ||
      hasWrongCertificate(silence) ||
      hasExpiredCertificate(silence) ||
      isCallerRefused(silence)
    );
  }

  #can(nodeId: string): Capabilities {
    return capabilitiesOf(conditionOf(this.view, nodeId));
  }

  #directoryOf(nodes: readonly string[]): { readonly directory?: string } {
    const directory = nodes.length === 1 ? this.#nodes.get(nodes[0] ?? '')?.status?.dataDirectory : undefined;
    return directory === undefined ? {} : { directory };
  }

  #start(nodes: readonly string[], otherwise: Step): Step {
    return nodes.length === 0 ? otherwise : { ...startStep(nodes, this.view.nodes), otherwise };
  }

  #repairDisks(nodes: readonly string[], otherwise: Step): Step {
    return nodes.length === 0
      ? otherwise
      : { action: 'repair-disk', nodes, ...this.#directoryOf(nodes), otherwise };
  }

  #freeSpace(nodes: readonly string[], otherwise: Step): Step {
    return nodes.length === 0
      ? otherwise
      : { action: 'free-space', nodes, ...this.#directoryOf(nodes), otherwise };
  }

  /** A slow voter comes before any wait, because it may never catch up, and a leader that needs it may not last for a whole move. */
  #speedUp(voters: readonly string[], wait: Step): Step {
    const slow = voters.filter((id) => this.#can(id).leads === 'slowly');
    const disks = slow.filter((id) => hasFault(conditionOf(this.view, id), 'disk-slow'));
    if (disks.length > 0) return { action: 'repair-disk', nodes: disks, ...this.#directoryOf(disks) };
    return slow.length > 0 ? { action: 'check-machine', nodes: slow } : wait;
  }

  /** Returns the step for those of the nodes that run, but that the caller cannot use. */
  #route(nodes: readonly string[]): Step | undefined {
    const hidden = nodes
      .flatMap((id) => this.#nodes.get(id) ?? [])
      .filter(({ node, status }) => status === undefined && this.#runs(node.nodeId));
    const [first] = hidden;
    if (first === undefined) return undefined;
    const { node, silence } = first;
    const one = [node.nodeId];
    if (hasWrongCertificate(silence))
      return {
        action: 'renew-certificate',
        nodes: one,
        host: node.clientAddress.replace(/^\[|\]?:\d+$/g, ''),
      };
    if (hasExpiredCertificate(silence)) return { action: 'renew-certificate', nodes: one };
    if (isCallerRefused(silence)) return { action: 'share-credentials', nodes: one };
    if (wasRejectedByListener(silence)) return { action: 'free-connections', nodes: one };
    return {
      action: 'repair-route',
      nodes: hidden.map((each) => each.node.nodeId),
      addresses: hidden.map((each) => each.node.clientAddress),
    };
  }

  #connection(nodes: readonly string[]): Step | undefined {
    const cut = nodes.filter((a) => nodes.some((b) => a !== b && this.#network.isBroken(a, b)));
    return this.#route(nodes) ?? (cut.length === 0 ? undefined : this.#network.repairOf(cut));
  }

  #clocks(voters: readonly string[]): Step | undefined {
    const nodes = voters.flatMap((id) => {
      const condition = conditionOf(this.view, id);
      return condition && hasFault(condition, 'clock') ? stepForClock(id, condition).nodes : [];
    });
    return nodes.length === 0 ? undefined : { action: 'set-clock', nodes: [...new Set(nodes)].sort() };
  }

  /** Returns the step for a node that will never work again. */
  #giveUp(nodeId: string): Step {
    const gone = [...this.#lost, nodeId].sort();
    const stuck = this.view.groups.find((group) => this.#lacksQuorum(group, gone));
    return stuck === undefined ? { action: 'declare-lost', nodes: [nodeId] } : this.#recovery(stuck, gone);
  }

  /** Replicas are replaced by the placement driver, so a group that needs a replacement also needs a quorum of group 0. */
  #needsRecovery(group: GroupView, gone: readonly string[]): boolean {
    const driver = this.view.groups.find((each) => each.group === PLACEMENT_GROUP);
    const isAffected = votersOf(group).some((id) => gone.includes(id));
    return (
      this.#lacksQuorum(group, gone) ||
      (isAffected && driver !== undefined && this.#lacksQuorum(driver, gone))
    );
  }

  /** Whether the group can neither keep its leader nor elect one without these nodes and its corrupt replicas. */
  #lacksQuorum(group: GroupView, gone: readonly string[]): boolean {
    const status = newestOf(group);
    // A member that responds without a replica may be about to create it, but only if the group can elect a leader.
    if (status === undefined)
      return (
        2 * group.members.filter((id) => gone.includes(id) || isCorruptOn(group, id)).length >=
        group.members.length
      );
    const leader = leaderNodeOf(group, this.#network);
    const keepsLeader = leader !== undefined && !gone.includes(leader);
    // An old replica may count on voters that have been removed since. Without a leader, nothing creates them again.
    const isMissing = (id: string): boolean =>
      !keepsLeader &&
      gone.length > 0 &&
      this.#nodes.get(id)?.status !== undefined &&
      !hasVoterOn(group, status, id);
    return halvesOf(status).some(({ nodes, ackQuorum }) => {
      const left = nodes.filter(
        (id) => !gone.includes(id) && !isCorruptOn(group, id) && !isMissing(id),
      ).length;
      const commitQuorum = commitQuorumOf(nodes.length, ackQuorum);
      return left < (keepsLeader ? commitQuorum : electionQuorumOf(nodes.length, ackQuorum));
    });
  }

  #recovery(group: GroupView, gone: readonly string[]): Step {
    const refused = this.#refused.filter((id) => gone.includes(id));
    if (refused.length > 0) {
      const nodes = gone.filter((id) => !refused.includes(id)).sort();
      return { action: 'put-back', nodes: refused, otherwise: { action: 'recover-directories', nodes } };
    }
    if (!hasDataWithout(group, gone) && !this.#hasOlderRows(group))
      return { action: 'restore', nodes: [], group: group.group };
    if (gone.length > 0) return { action: 'recover', nodes: [...gone].sort() };
    // The quorum was lost to corruption alone. A recovery needs a lost node, which must not have another group's last sound replica.
    const isSpared = (id: string): boolean =>
      this.view.groups.every((each) => hasDataWithout(each, [id]) || !hasDataWithout(each, []));
    const node = group.members.find((id) => isCorruptOn(group, id) && isSpared(id));
    return node === undefined
      ? { action: 'recover-directories', nodes: [] }
      : { action: 'recover', nodes: [node] };
  }

  /** Whether a replica from before a split still has the keys of a group of which no replica responds. */
  #hasOlderRows({ placedRange }: GroupView): boolean {
    const replicas = this.view.groups.flatMap((each) =>
      each.group === PLACEMENT_GROUP ? [] : each.replicas,
    );
    return (
      placedRange !== undefined &&
      replicas.some(({ status }) => hasSoundRows(status) && overlaps(status.range, placedRange))
    );
  }

  /** Returns the step for a group that can still change its members, once no repair of its nodes is possible. */
  #replacement(view: GroupView, absent: readonly string[], full: readonly string[]): Step {
    const { group } = view;
    const undeclared = absent.filter((id) => !this.#lost.includes(id));
    // An old copy is kept until the group has a leader, because the recovery from directories would need it.
    const isElecting = leaderNodeOf(view, this.#network) === undefined;
    if (isElecting && undeclared.some((id) => this.#refused.includes(id)))
      return { action: 'wait', until: 'elected', nodes: [], group };
    if (undeclared.length > 0) return { action: 'declare-lost', nodes: undeclared };
    const voters = votersOf(view);
    const nodes = voters.filter((id) => absent.includes(id) || full.includes(id) || isCorruptOn(view, id));
    const missing = (newestOf(view)?.configuration.ackQuorum ?? 1) - (voters.length - nodes.length);
    // One change replaces one voter, and it needs an ack quorum of those that are not declared lost.
    const corrupt = nodes.filter((id) => !absent.includes(id) && isCorruptOn(view, id));
    const gone = [...this.#lost, ...this.#stopped, ...this.#hung, ...corrupt];
    if (missing > 1 && corrupt.length > 1 && !this.view.groups.some((each) => this.#lacksQuorum(each, gone)))
      return { action: 'declare-lost', nodes: corrupt };
    // A recovery declares nodes lost without decommissioning them.
    const listed = absent.filter(
      (id) => this.placement?.nodes.has(id) && stateOf(this.placement.nodes.get(id)?.node) === 'active',
    );
    if (missing > 1 && listed.length > 0) return { action: 'declare-lost', nodes: listed };
    const spares = this.view.nodes.filter(
      (each) => !voters.includes(each.node.nodeId) && this.#isSpare(each, group),
    );
    if (missing > spares.length) return { action: 'add-nodes', nodes, count: missing - spares.length };
    if (missing > 0) {
      const { on, repairs } = this.placement?.maintenance ?? {};
      // A move off a full disk does not count as a repair.
      return on && (!repairs || full.length > 0)
        ? { action: 'end-maintenance', nodes }
        : { action: 'wait', until: 'moved', nodes, group };
    }
    const lagging = laggingOf(view);
    return lagging.length > 0
      ? { action: 'wait', until: 'caught-up', nodes: lagging, group }
      : { action: 'wait', until: 'elected', nodes: [], group };
  }

  #isSpare({ node: { nodeId }, status }: NodeView, group: number): boolean {
    const placed = this.placement?.nodes.get(nodeId);
    const hasSpace = status?.lowOnDisk === false && !placed?.oversizedGroups?.includes(group);
    return stateOf(placed?.node) === 'active' && hasSpace && this.#can(nodeId).receivesReplicas;
  }
}

const isCorruptOn = ({ replicas }: GroupView, nodeId: string): boolean =>
  replicas.some((replica) => replica.nodeId === nodeId && replica.status.role === 'damaged');

/** Whether the node has the replica that `status` lists for it. */
const hasVoterOn = ({ replicas }: GroupView, status: GroupStatus, nodeId: string): boolean =>
  replicas.some(
    (each) =>
      each.nodeId === nodeId && status.replicas.some(({ replicaId }) => replicaId === each.status.replicaId),
  );

const hasDataWithout = (group: GroupView, gone: readonly string[]): boolean =>
  group.members.some((id) => !gone.includes(id) && !isCorruptOn(group, id)) ||
  group.replicas.some(({ nodeId, status }) => !gone.includes(nodeId) && hasSoundRows(status));

const hasSoundRows = ({ role, discarded }: GroupStatus): boolean => role !== 'damaged' || discarded === true;

/** Returns the status of the sound replica that has the newest configuration, if one responded. */
function newestOf({ replicas }: GroupView): GroupStatus | undefined {
  const sound = replicas.map(({ status }) => status).filter(({ role }) => role !== 'damaged');
  return sound.sort((a, b) => b.epoch.confVersion - a.epoch.confVersion)[0];
}

/** A joint configuration has two sets of voters, each with its own quorums. */
function halvesOf({ configuration, replicas }: GroupStatus): { nodes: string[]; ackQuorum: number }[] {
  const { voters, ackQuorum, votersOutgoing, ackQuorumOutgoing } = configuration;
  const nodesOf = (ids: readonly number[]): string[] =>
    replicas.filter(({ replicaId }) => ids.includes(replicaId)).map(({ nodeId }) => nodeId);
  return [
    { nodes: nodesOf(voters), ackQuorum },
    { nodes: nodesOf(votersOutgoing), ackQuorum: ackQuorumOutgoing },
  ].filter(({ nodes }) => nodes.length > 0);
}

function votersOf(group: GroupView): readonly string[] {
  const status = newestOf(group);
  return status === undefined
    ? group.members
    : [...new Set(halvesOf(status).flatMap(({ nodes }) => nodes))].sort();
}
