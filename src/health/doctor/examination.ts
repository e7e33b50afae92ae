/** Collects the input of `railkv doctor`: the view that `status` shows, the placement group's routes, and the lines. */
import type { RailkvClient, Route } from '../../client/index.js';
import { OPEN_MODE_KEY } from '../../rules/cluster/open-mode.js';
import { NODE_TIMEOUT_MS, viewCluster } from '../cluster-view.js';
import { withUnseen } from '../groups/unseen-groups.js';
import { askPlacement, ifAvailable, type PlacementStatus } from '../placement.js';
import { type SalesView, viewSales } from '../sales/sales.js';

export interface Examination {
  readonly view: SalesView;
  /** The routing table of the placement group (group 0), in key order. It includes the route of group 0 itself. */
  readonly routes: readonly Route[];
  /** The ids of all registered railway lines. */
  readonly lines: readonly string[];
  /** Absent if the placement driver did not respond. */
  readonly placement?: PlacementStatus | undefined;
  /** True if an operator has chosen the sales mode `open` below the level that stores that choice. */
  readonly isOpenChosen?: boolean;
}

const hasChosenOpen = (
  { kv }: RailkvClient,
  { timeoutMs = NODE_TIMEOUT_MS }: { readonly timeoutMs?: number },
): Promise<boolean> => kv.get(OPEN_MODE_KEY, { timeoutMs }).then(Boolean, () => false);

/** @throws RailkvError if the list of nodes and groups cannot be read. */
export async function examine(
  client: RailkvClient,
  call: { readonly timeoutMs?: number },
): Promise<Examination> {
  // Read the routes before the nodes' status. A concurrent change can then only make the nodes' state newer than the routes,
  // which is normal and is not reported as a problem.
  const routes = await client.cluster.routes(undefined, call);
  const lines = await client.tickets.lines(call);
  const [view, placement] = await Promise.all([
    viewCluster(client, call).then((taken) => viewSales(client, withUnseen(taken, routes), call)),
    askPlacement(client, call),
  ]);
  return {
    view,
    routes,
    lines: lines.map(({ line }) => line),
    placement: ifAvailable(placement),
    isOpenChosen: view.cluster.sales === 'open' && (await hasChosenOpen(client, call)),
  };
}
