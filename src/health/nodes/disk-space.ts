/** Finds the nodes that are short of disk space. */
import { formatBytes } from '../../text/format.js';
import type { GroupView, NodeView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { advice } from '../step.js';

/** True if the group's leader refuses commands that add data. */
export const lacksSpace = ({ leader }: GroupView): boolean => leader?.status.spaceRefusal !== undefined;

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
