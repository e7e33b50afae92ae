/**
 * Decides whether a group has the disk space for a command.
 *
 * The leader and an ack quorum of voters must have the space. A leader without space transfers its leadership if another voter has
 * some, and the client's retry then succeeds. The errors have the reason ACK_QUORUM_AWAY, because every released client knows that it
 * means "nothing was done, try again later".
 */
import { commandKeyList } from '../../../proto/commands.js';
import { RailkvError } from '../../../proto/errors.js';
import { PLAIN_VALUE_BYTES_MAX } from '../../../proto/keys.js';
import { type Capabilities, storesSales } from '../../../rules/cluster/node-faults.js';
import { decodeCommand } from '../../../store/tickets/commands/command.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';

export interface SpaceView extends Pick<NodeView, 'config' | 'liveness'> {
  readonly disk: {
    readonly exhausted: boolean;
    readonly low: boolean;
    readonly dirtyBytesMax: number;
    isFullAfter(queuedBytes: number): boolean;
  };
}

/** How much one entry may rewrite while any disk of its group is low. It is small, because a leader does not know the size of that disk. */
const LOW_DISK_ENTRY_BYTES = 2 << 20;

const appends = ({ acknowledges }: Capabilities): boolean => acknowledges !== 'nothing';

/** Returns the refusal of a command that adds data, or undefined if the group has space for it. */
export function newDataRefusal(
  node: SpaceView,
  replica: HostedReplica,
  queuedBytes: number,
): RailkvError | undefined {
  const nodes = blockingNodes(node, replica, storesSales, node.disk.isFullAfter(queuedBytes));
  return nodes && refusal(`group ${replica.group} accepts no new data`, nodes.sort());
}

/** Turns the refusal of new data into that of a write of plain keys whose only new data is the record of its request id. */
export const noSpaceForRecord = ({ reason, message, metadata, retryAfterMs }: RailkvError): RailkvError =>
  new RailkvError(
    reason,
    `${message}. A request id of the caller takes space for 24 hours: free some space and repeat the call, or send a deletion without an id`,
    { metadata, retryAfterMs },
  );

/** Returns the refusal of any command, or undefined if enough replicas still append entries. */
export function appendRefusal(node: SpaceView, replica: HostedReplica): RailkvError | undefined {
  const nodes = blockingNodes(node, replica, appends, node.disk.exhausted);
  return nodes && refusal(`group ${replica.group} accepts no commands`, nodes.sort());
}

/** Returns how many bytes of rows the group's next entry may rewrite. Every replica has to write them in one checkpoint. */
export function rewrittenBytesMax({ disk, liveness }: SpaceView, { members }: HostedReplica): number {
  let isLow = disk.low;
  for (const { node } of members.values()) isLow ||= liveness.conditionOf(node).lowOnDisk;
  return isLow ? Math.min(LOW_DISK_ENTRY_BYTES, disk.dirtyBytesMax) : Number.POSITIVE_INFINITY;
}

/** Returns the most that a command of plain keys can rewrite, which is a value of the largest size for each key that it names. */
export function rewriteBound(command: Uint8Array): number {
  return PLAIN_VALUE_BYTES_MAX * Math.max(1, commandKeyList(decodeCommand(command))?.length ?? 1);
}

/** Returns the voters' nodes that lack space, if the group cannot do without them. */
function blockingNodes(
  { config, liveness }: SpaceView,
  { group, members, raft, backlogs }: HostedReplica,
  stores: (can: Capabilities) => boolean,
  leaderLacks: boolean,
): string[] | undefined {
  const { voters, ackQuorum } = raft.configuration;
  let lacking: string[] | undefined;
  for (const voter of voters) {
    const node = members.get(voter)?.node ?? '';
    const { can } = liveness.conditionOf(node);
    // A voter that cannot even vote is unavailable rather than full, which command-checks.ts reports.
    if (!(node === config.nodeId ? leaderLacks : can.votes && !stores(can))) continue;
    lacking ??= [];
    lacking.push(node);
  }
  if (lacking === undefined || leaderLacks) return lacking;
  // A voter that lags does not count, because the acknowledgements would come from the full ones until they stop appending.
  const able = raft.progress.filter((progress) => {
    const node = members.get(progress.id)?.node ?? '';
    if (!voters.includes(progress.id) || lacking.includes(node)) return false;
    if (node === config.nodeId) return true;
    const { can } = liveness.conditionOf(node);
    // A slow voter is always a little late. It still counts, because the group would otherwise refuse every other sale.
    const isLate = can.leads === 'well' ? backlogs.acknowledgesLate(progress) : backlogs.lags(progress);
    return liveness.responds(node, group) && can.votes && progress.state === 'replicate' && !isLate;
  });
  return able.length < ackQuorum ? lacking : undefined;
}

function refusal(what: string, nodes: readonly string[]): RailkvError {
  const disks = nodes.length === 1 ? `the disk of ${nodes[0]} is` : `the disks of ${nodes.join(', ')} are`;
  return new RailkvError('ACK_QUORUM_AWAY', `${what}, because ${disks} full: nothing was done`, {
    metadata: { fullDisks: nodes.join(',') },
    retryAfterMs: 1_000,
  });
}
