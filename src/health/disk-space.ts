/** Finds the nodes that are short of disk space, and the groups that refuse new data for that reason. */
import { formatBytes, plural } from '../text/format.js';
import type { ClusterView, GroupView, NodeView } from './cluster-view.js';
import type { Problem } from './problem.js';
import type { Remedies } from './remedies.js';
import { advice } from './step.js';

/** True if the group's leader refuses commands that add data. */
export const lacksSpace = ({ leader }: GroupView): boolean => leader?.status.spaceRefusal !== undefined;

/** Reports all groups as one problem, because the groups of a node run out of space together. */
export function refusedWrites(view: ClusterView, remedies: Remedies): Problem[] {
  const groups = view.groups.filter(lacksSpace);
  const [first] = groups;
  if (first === undefined) return [];
  return [
    {
      kind: 'writes-refused',
      subject: 'cluster',
      message: `new sales, publications and values are refused in ${plural(groups.length, 'group')}, because too few replicas have disk space; one of them is group ${first.group} (${first.holds})`,
      ...advice(remedies.forGroup(first)),
    },
  ];
}

export function shortOfSpace({ node: { nodeId }, status }: NodeView): Problem[] {
  if (status?.lowOnDisk !== true) return [];
  const { diskFull, diskFreeBytes, dataDirectory } = status;
  const remedy = advice({ action: 'free-space', nodes: [nodeId], directory: dataDirectory });
  const low: Problem = {
    kind: 'low-disk',
    subject: nodeId,
    message: `${nodeId} is low on disk space: it gets no new replicas, and transfers its leaderships if a better node can take them`,
    ...remedy,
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
      ...remedy,
    },
    low,
  ];
}
