/** Collects the status of a cluster and finds its problems, for `railkv status` and the console. */
import type { RailkvClient, WithdrawalSummary } from '../client/index.js';
import { type Availability, availabilityOf } from './availability.js';
import { viewCluster } from './cluster-view.js';
import { askUnseen } from './groups/unseen-groups.js';
import { askPlacement, ifAvailable, type PlacementStatus, type PlacementUnavailable } from './placement.js';
import type { Problem } from './problem.js';
import { problemsOf } from './problems.js';
import type { RoomCheck } from './sales/room-openings.js';
import { type SalesView, viewSales } from './sales/sales.js';

export interface ClusterStatus {
  readonly view: SalesView;
  readonly placement: PlacementStatus | PlacementUnavailable;
  /** The problems, worst first. They include notes, which do not need attention. */
  readonly problems: readonly Problem[];
  readonly availability: Availability;
}

export interface StatusOptions {
  /** Reuses the comparison of waiting rooms with sale times, for a caller that polls. */
  readonly roomCheck?: RoomCheck;
  /** The caller's wall clock, with which the status can notice that the clocks of all nodes are wrong. */
  readonly wallMs?: () => number;
  /** The caller's own list of withdrawn holders, with which the status can notice that no process has it. */
  readonly withdrawals?: WithdrawalSummary | undefined;
}

/** @throws RailkvError if the list of nodes cannot be read, or if every node rejects the caller. */
export async function askStatus(
  client: RailkvClient,
  call: { readonly timeoutMs?: number },
  { roomCheck, wallMs, withdrawals }: StatusOptions = {},
): Promise<ClusterStatus> {
  const [view, placement] = await Promise.all([
    viewCluster(client, call)
      .then((taken) =>
        askUnseen(client, { ...taken, callerMs: wallMs?.(), callerWithdrawals: withdrawals }, call),
      )
      .then((taken) => viewSales(client, taken, call, roomCheck)),
    askPlacement(client, call),
  ]);
  return statusOf(view, placement);
}

export function statusOf(view: SalesView, placement: PlacementStatus | PlacementUnavailable): ClusterStatus {
  const problems = problemsOf(view, ifAvailable(placement));
  return { view, placement, problems, availability: availabilityOf(view, problems) };
}
