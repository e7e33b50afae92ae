/** Reports the groups that do not sell, and the corrupt replicas. */
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { plural } from '../../text/format.js';
import { sellingGroups } from '../availability.js';
import type { ClusterView, GroupView } from '../cluster-view.js';
import { lacksSpace } from '../nodes/disk-space.js';
import { leaderNodeOf, Network } from '../nodes/network.js';
import type { Problem } from '../problem.js';
import type { Remedies } from '../remedies.js';
import { advice } from '../step.js';
import { stepForDiverged } from './diverged.js';

/** The groups that do not sell come first, so that the first step of the status is one that brings sales back. */
export function groupProblems(view: ClusterView, remedies: Remedies): Problem[] {
  const network = new Network(view);
  const selling = new Set(sellingGroups(view));
  const leaderless = view.groups.filter((group) => leaderNodeOf(group, network) === undefined);
  // Group 0 stores its entries even on full disks, so only its leader's own refusal counts.
  const isStopped = (group: GroupView): boolean =>
    group.group === PLACEMENT_GROUP ? group.leader?.status.refusal !== undefined : !selling.has(group);
  // A lack of space and a divergence are problems of their own.
  const refuses = (group: GroupView): boolean =>
    isStopped(group) && !leaderless.includes(group) && !lacksSpace(group) && disputeOf(group) === undefined;
  return [
    ...leaderless.map((group) => withoutLeader(group, remedies)),
    ...view.groups.flatMap((group) => diverged(group, view)),
    ...view.groups.filter(refuses).map((group) => refusing(group, network, remedies)),
    ...refusedWrites(view, remedies),
    ...view.groups.flatMap(damaged),
  ];
}

const describeGroup = ({ group, holds }: GroupView): string => `group ${group} (${holds})`;

function withoutLeader(group: GroupView, remedies: Remedies): Problem {
  const step = remedies.forGroup(group);
  const effect =
    group.group === PLACEMENT_GROUP
      ? 'replicas cannot move, lines cannot be registered and nodes cannot join, but this alone does not stop sales'
      : 'it cannot serve writes or sales';
  return {
    kind: 'group-without-leader',
    subject: `group ${group.group}`,
    message:
      step.action === 'renew-certificate'
        ? `${describeGroup(group)} has no leader that clients can reach`
        : `${describeGroup(group)} has no leader: ${effect}`,
    ...advice(step),
  };
}

function refusing(group: GroupView, network: Network, remedies: Remedies): Problem {
  return {
    kind: 'sales-refused',
    subject: `group ${group.group}`,
    message: `${describeGroup(group)} refuses sales: ${causeOf(group, network)}`,
    ...advice(remedies.forGroup(group)),
  };
}

function causeOf({ leader, replicas }: GroupView, network: Network): string {
  const unfit = 'too few of its replicas can acknowledge one';
  if (leader === undefined) return unfit;
  const { configuration, replicas: members, refusal } = leader.status;
  const { length: up } = members.filter(
    ({ replicaId, nodeId }) =>
      configuration.voters.includes(replicaId) &&
      network.isRunning(nodeId) &&
      !replicas.some((each) => each.nodeId === nodeId && each.status.role === 'damaged'),
  );
  return up < configuration.ackQuorum
    ? `its ack quorum is ${configuration.ackQuorum}, and only ${up} of its replicas ${up === 1 ? 'is' : 'are'} up`
    : (refusal?.replace(/: nothing was done$/, '') ?? unfit);
}

/** Reports all groups as one problem, because the groups of a node run out of space together. */
function refusedWrites(view: ClusterView, remedies: Remedies): Problem[] {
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

const disputeOf = ({ replicas }: GroupView): string | undefined =>
  replicas.find(({ status }) => status.dispute !== '')?.status.dispute;

function diverged(group: GroupView, view: ClusterView): Problem[] {
  const dispute = disputeOf(group);
  if (dispute === undefined) return [];
  return [
    {
      kind: 'replicas-differ',
      subject: `group ${group.group}`,
      message: `${describeGroup(group)} has stopped selling: ${dispute}`,
      ...advice(stepForDiverged(group, view.nodes)),
    },
  ];
}

function damaged(group: GroupView): Problem[] {
  return group.replicas
    .filter(({ status }) => status.role === 'damaged' || status.damage !== '')
    .map(({ nodeId, status }) => ({
      kind: 'replica-damaged',
      subject: `group ${group.group} on ${nodeId}`,
      message: status.discarded
        ? `a recovery has discarded the replica of ${describeGroup(group)} on ${nodeId}, which is kept until the group has two voters, so keep that directory`
        : `the replica of ${describeGroup(group)} on ${nodeId} is corrupt and has stopped, so check that disk and keep its directory: ${status.damage}`,
      ...advice({ action: 'wait', until: 'moved', nodes: [nodeId], group: group.group }),
    }));
}
