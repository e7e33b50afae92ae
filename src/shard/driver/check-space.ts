/**
 * The checker that moves voters off full disks. It acts only while too few voters have space to form the ack quorum, and only if
 * enough nodes can take a replica to end that. It moves one voter at a time, and stops as soon as the group writes again.
 */
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { type Capabilities, capabilitiesOf, storesSales } from '../../rules/cluster/node-faults.js';
import type { PlacementSettings } from '../placement-settings.js';
import { whyLost } from './check-repair.js';
import type { SchedulerView, ViewGroup, ViewMember } from './scheduler-view.js';
import { leads, relocation, votersOf, whyCannotStore } from './steps.js';
import { chooseVoter, couldTake, isHealthy, noTarget, tooSmallFor, whyNotNow } from './target.js';
import { blocked, fine, listed, type PlacementVerdict, queued, waits, wants } from './verdict.js';

export function checkSpace(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict {
  if (group.group === PLACEMENT_GROUP) return fine('the placement driver also writes to full disks');
  // An unreachable voter counts until its node is disconnected, so that a restart moves nothing.
  const working = votersOf(group).filter(
    (member) => cluster.node(member.node)?.node.health === 'up' && whyLost(cluster, member) === '',
  );
  const full = working.filter((member) => !capabilities(cluster, member).keepsReplicas);
  if (full.length === 0) return fine('no voter has a full disk');
  const nodes = listed(full.map(({ node }) => node));
  const why = full.length === 1 ? `the disk of ${nodes} is full` : `the disks of ${nodes} are full`;
  const moves =
    group.ackQuorum - working.filter((member) => storesSales(capabilities(cluster, member))).length;
  if (moves <= 0) return fine(`${why}, but the other voters form the ack quorum`);
  if (moves > full.length) return fine(`${why}, but no move would help, because other voters do not work`);
  const blocker = whyCannotStore(cluster, group) || whyTooFewTargets(cluster, group, moves, settings);
  if (blocker !== '') return blocked(`${why}, and no replica moves, because ${blocker}`);
  return moveOne(cluster, group, full, why, settings);
}

const capabilities = (cluster: SchedulerView, { node }: ViewMember): Capabilities =>
  capabilitiesOf(cluster.node(node)?.node.condition);

/** Returns '' if `moves` nodes can take a voter, even if they are busy now. */
function whyTooFewTargets(
  cluster: SchedulerView,
  group: ViewGroup,
  moves: number,
  settings: PlacementSettings,
): string {
  const taken = [...votersOf(group).map(({ node }) => node), ...group.wantedLearners];
  const tooSmall = tooSmallFor(cluster, group);
  const others = cluster.nodes().filter(({ node }) => node.state !== 'removed' && !taken.includes(node.node));
  const fit = others.filter(
    (entry) => couldTake(entry) && isHealthy(entry) && !tooSmall.includes(entry.node.node),
  );
  const missing = moves - fit.length;
  if (missing <= 0) return '';
  const unfit = others.find((entry) => !fit.includes(entry) && !entry.node.lowOnDisk);
  const example =
    tooSmall.length > 0
      ? ` (it does not fit on the disk of ${listed(tooSmall)})`
      : unfit
        ? ` (${unfit.node.node}: ${whyNotNow(unfit, settings)})`
        : '';
  return `too few other nodes can take one${example}: free some space, or add ${missing === 1 ? 'a node' : `${missing} nodes`}`;
}

function moveOne(
  cluster: SchedulerView,
  group: ViewGroup,
  full: readonly ViewMember[],
  why: string,
  settings: PlacementSettings,
): PlacementVerdict {
  const limits = { ...settings, urgent: true, avoided: [...cluster.relieved.keys()] };
  const options = full.flatMap((member) => {
    const from = member.node;
    const staying = votersOf(group).flatMap(({ node }) => (node === from ? [] : [node]));
    const target = chooseVoter(cluster, group, staying, limits);
    const steps = target.kind === 'node' ? relocation(cluster, group, from, target.node) : [];
    const entry = cluster.node(from);
    if (steps === undefined || entry === undefined) return [];
    // A voter that stores nothing goes first, because the new configuration may be unable to commit with it.
    const stores = Number(capabilities(cluster, member).acknowledges !== 'nothing');
    const colocation = target.kind === 'node' ? target.colocation : Number.MAX_SAFE_INTEGER;
    return [{ from, entry, target, steps, stores, colocation, leads: Number(leads(group, from)) }];
  });
  const [best] = options.sort(
    (a, b) =>
      a.stores - b.stores ||
      a.colocation - b.colocation ||
      a.leads - b.leads ||
      b.entry.copies.size - a.entry.copies.size,
  );
  if (best === undefined) return waits(`${why}, but it is the leader and no other replica can take over yet`);
  const { from, entry, target, steps } = best;
  if (target.kind === 'none') return noTarget(why, target);
  if (entry.leaving >= settings.leavingMax)
    return queued(`${why}: ${entry.leaving} replicas are already leaving ${from}, which is the limit`);
  return wants('drain', group, steps, `${why}: the replica on ${from} moves to ${target.node}`);
}
