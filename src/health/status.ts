/** Collects the status of a cluster and finds its problems, for `railkv status` and the console. */
import type { RailkvClient } from '../client/index.js';
import { shellWord } from '../text/shell-word.js';
import { type Availability, availabilityOf } from './availability.js';
import { viewCluster } from './cluster-view.js';
import { stateOf } from './node-state.js';
import { askPlacement, ifAvailable, type PlacementStatus, type PlacementUnavailable } from './placement.js';
import type { Problem } from './problem.js';
import { problemsOf } from './problems.js';
import type { RoomCheck } from './room-openings.js';
import { type SalesView, viewSales } from './sales.js';
import { askUnseen } from './unseen-groups.js';

export interface ClusterStatus {
  readonly view: SalesView;
  readonly placement: PlacementStatus | PlacementUnavailable;
  /** The problems, worst first. They include notes, which do not need attention. */
  readonly problems: readonly Problem[];
  readonly availability: Availability;
}

/** @throws RailkvError if the list of nodes cannot be read, or if every node rejects the caller. */
export async function askStatus(
  client: RailkvClient,
  call: { readonly timeoutMs?: number },
  roomCheck?: RoomCheck,
): Promise<ClusterStatus> {
  const [view, placement] = await Promise.all([
    viewCluster(client, call)
      .then((taken) => askUnseen(client, taken, call))
      .then((taken) => viewSales(client, taken, call, roomCheck)),
    askPlacement(client, call),
  ]);
  return statusOf(view, placement);
}

export function statusOf(view: SalesView, placement: PlacementStatus | PlacementUnavailable): ClusterStatus {
  const problems = problemsOf(view, ifAvailable(placement)?.replication).map((problem) => ({
    ...problem,
    next: nextOfLeaving(problem, ifAvailable(placement)) ?? problem.next,
  }));
  return { view, placement, problems, availability: availabilityOf(view, problems) };
}

/**
 * Returns the next step for an unreachable node that is being decommissioned, where the usual advice to restart it does not apply.
 * Returns undefined for any other problem.
 */
function nextOfLeaving(
  { kind, subject }: Problem,
  placement: PlacementStatus | undefined,
): string | undefined {
  const state = stateOf(placement?.nodes.get(subject)?.node);
  if (kind !== 'node-silent' || state !== 'decommissioning') return undefined;
  return `it is being decommissioned, and each of its replicas needs a node that does not host that group yet; to check the progress: railkv node show ${shellWord(subject)}; to add a node: railkv serve --join`;
}
