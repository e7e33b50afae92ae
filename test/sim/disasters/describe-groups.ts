/** Describes every group for the report of a failure, as its replicas and group 0 see it. */
import type { Epoch } from '../../../src/proto/epoch.js';
import { PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import type { Member } from '../../../src/store/state/group-meta.js';
import type { Cluster } from '../cluster.js';

const versionsOf = ({ confVersion, rangeVersion }: Epoch): string =>
  `versions ${confVersion}/${rangeVersion}`;

const namesOf = (members: readonly Member[]): string =>
  members.map(({ replica, node, learner }) => `${node}:${replica}${learner ? ' (learner)' : ''}`).join(' ');

export function describeGroups(cluster: Cluster): string[] {
  const core = cluster.leaderOf(PLACEMENT_GROUP)?.running.core;
  const placement = core?.view.groups() ?? [];
  const lines = [
    ...[...(core?.placement?.machine.operators.running() ?? [])].map(
      ({ id, kind, group, node, steps, doing, waitsFor }) =>
        `operator ${id} (${kind}) of ${node || `group ${group}`}: ${JSON.stringify(steps)}, ${doing}, ${waitsFor}`,
    ),
    ...placement.map(
      ({ group, epoch, replicas }) => `group ${group} by group 0: ${versionsOf(epoch)}, ${namesOf(replicas)}`,
    ),
    ...cluster.live().flatMap((node) =>
      node.replicas().map(({ group, id, role, term, applied, meta: { epoch, members, configuration } }) => {
        const joint = configuration.votersOutgoing.length > 0 ? ', joint' : '';
        return `group ${group} on ${node.id}:${id}: ${role} in term ${term}, applied ${applied.index}, ${versionsOf(epoch)}, ack quorum ${configuration.ackQuorum}${joint}, ${namesOf(members)}`;
      }),
    ),
  ];
  return lines.sort();
}
