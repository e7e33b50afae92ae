/** Builds the report on this node's own health that is sent to the nodes that host group 0. */

import type { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import { conditionToWire } from '../../../rules/cluster/node-condition.js';
import { recoveriesToWire } from '../../../shard/recoveries.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { NodeView } from '../node-view.js';
import { recoveriesOf } from '../peers/lost-nodes.js';
import { listensAt } from '../peers/peer-addresses.js';

export interface ReportedNode extends NodeView {
  readonly store: NodeStore;
  readonly installs: {
    readonly groups: ReadonlySet<GroupId>;
    oversized(freeBytes: number): Iterable<GroupId>;
  };
  readonly disk: {
    readonly freeBytes: number | undefined;
    readonly totalBytes: number | undefined;
    readonly low: boolean;
  };
}

export function nodeReport(node: ReportedNode): pb.NodeReport {
  const { config, disk, view } = node;
  return {
    version: config.version,
    diskFreeBytes: disk.freeBytes ?? 0,
    diskTotalBytes: disk.totalBytes ?? 0,
    lowOnDisk: disk.low,
    condition: conditionToWire(node.condition.stated),
    damagedGroups: sorted(node.damaged.keys()),
    snapshotsReceiving: node.installs.groups.size,
    oversizedGroups: sorted(node.installs.oversized(disk.freeBytes ?? 0)),
    placementRevision: view.revision,
    unknownGroups: sorted(hosted(node)).filter((group) => view.group(group) === undefined),
    recoveries: recoveriesToWire(recoveriesOf(node.store.recoveries)),
    carried: carried(node) ?? null,
    salesOpen: config.sales === 'open',
    ...listensAt(config),
  };
}

const sorted = (groups: Iterable<GroupId>): GroupId[] => [...groups].sort((a, b) => a - b);
const hosted = ({ host }: NodeView): GroupId[] => [...host.replicas()].map(({ group }) => group);

/**
 * Lists the groups whose data a decommissioning node still has. The placement driver removes the node only when the list is
 * empty.
 */
function carried(node: ReportedNode): pb.Carried | undefined {
  const { config, damaged, installs, store, view } = node;
  if (view.node(config.nodeId)?.state !== 'decommissioning') return undefined;
  const replaced = [...installs.groups].filter((group) => store.log.has(group));
  return { groups: sorted(new Set([...hosted(node), ...damaged.keys(), ...replaced])) };
}
