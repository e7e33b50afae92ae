/** Builds the initial state of a new group. It depends only on the group's descriptor, so it is identical on all of its nodes. */

import type { pb } from '../../proto/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { salesToWire } from '../../proto/placement-names.js';
import { levelToWire, ROWS_FORMAT } from '../../proto/versions.js';
import { trustedAgenciesToWire } from '../../rules/orders/sellers.js';
import type { PlacedGroup } from '../../shard/descriptor.js';
import type { GroupSeed } from '../../store/state/group-meta.js';
import type { NodeConfig } from './node-config.js';

/**
 * Returns the metadata that a replica would have after installing an empty snapshot at index 1, term 1.
 * @returns undefined if the node has no replica of the group
 */
export function firstMeta(placed: PlacedGroup, node: string): GroupSeed | undefined {
  const own = placed.replicas.find((replica) => replica.node === node);
  if (own === undefined) return undefined;
  const members = [...placed.replicas].sort((a, b) => a.replica - b.replica);
  return {
    group: placed.group,
    replica: own.replica,
    range: placed.range,
    epoch: placed.epoch,
    members,
    replicaCounter: Math.max(...members.map(({ replica }) => replica % 2 ** 32)),
    recoveryEpoch: 0,
    configuration: {
      voters: members.filter(({ learner }) => !learner).map(({ replica }) => replica),
      ackQuorum: placed.ackQuorum,
      votersOutgoing: [],
      ackQuorumOutgoing: 0,
      learners: members.filter(({ learner }) => learner).map(({ replica }) => replica),
      learnersNext: [],
      autoLeave: false,
    },
    applied: { index: 1, term: 1 },
    format: ROWS_FORMAT,
    host: new Uint8Array(0),
  };
}

/** Group 0, the placement driver, is never quiesced or split. All other groups store tickets or plain keys. */
export const isPlacement = (group: number): boolean => group === PLACEMENT_GROUP;

/** Builds the command that initializes group 0 from the node's configuration. */
export const bootstrapOf = ({ sales, ...config }: NodeConfig): pb.BootstrapCluster.$Properties => ({
  clusterId: config.clusterId,
  nodes: config.nodes.map((node) => ({
    nodeId: node.nodeId,
    peerAddress: node.peerAddress,
    clientAddress: node.clientAddress,
    labels: { ...node.labels },
    placement: node.placement,
  })),
  defaultReplicas: config.defaultReplicas,
  defaultAckQuorum: config.defaultAckQuorum,
  level: levelToWire(config.versions.level),
  ...(sales !== undefined && { sales: salesToWire(sales) }),
  ...trustedAgenciesToWire(config.trustedAgencies),
});
