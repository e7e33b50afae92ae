/** Finds the nodes that are short of disk space, and the groups that refuse new data for that reason. */
import { formatBytes, plural } from '../text/format.js';
import type { ClusterView, GroupView, NodeView } from './cluster-view.js';
import type { Problem } from './problem.js';

const PROCEDURE = 'docs/operations.md#a-full-cluster';

/** True if the group's leader refuses commands that add data. */
export const lacksSpace = ({ leader }: GroupView): boolean => leader?.status.spaceRefusal !== undefined;

export const diskSpaceProblems = ({ groups, nodes }: ClusterView): Problem[] => [
  ...refusedWrites(groups.filter(lacksSpace)),
  ...nodes.flatMap(shortOfSpace),
];

/** Reports all groups as one problem, because the groups of a node run out of space together. */
function refusedWrites(groups: readonly GroupView[]): Problem[] {
  const [first] = groups;
  if (first === undefined) return [];
  return [
    {
      kind: 'writes-refused',
      subject: 'cluster',
      message: `new sales, publications and values are refused in ${plural(groups.length, 'group')}, because too few replicas have disk space; one of them is group ${first.group} (${first.holds})`,
      next: `enlarge the disks, delete keys, or archive departed runs with railkv archive; writes then resume automatically: ${PROCEDURE}`,
    },
  ];
}

function shortOfSpace({ node: { nodeId }, status }: NodeView): Problem[] {
  if (status?.lowOnDisk !== true) return [];
  const { diskFull, diskFreeBytes, dataDirectory } = status;
  const low: Problem = {
    kind: 'low-disk',
    subject: nodeId,
    message: `${nodeId} is low on disk space: it gets no new replicas, and transfers its leaderships if a better node can take them`,
    next: `free some space on the disk of ${dataDirectory}`,
  };
  if (diskFull === undefined) return [low];
  const effect = diskFull.exhausted
    ? 'it has stopped appending to its logs, so it stores no payments, refunds or deletions either'
    : 'it has no space for new data';
  // `low-disk` stays, because an alert on that kind must not clear when the disk gets fuller.
  return [
    {
      kind: 'disk-full',
      subject: nodeId,
      message: `the disk of ${nodeId} is full: ${effect}. It has ${formatBytes(diskFreeBytes)} free, and needs ${formatBytes(diskFull.neededBytes)}`,
      next: `free space on the disk of ${dataDirectory}, or enlarge it: ${PROCEDURE}`,
    },
    low,
  ];
}
