/** Combines the reports that gateways have sent to the nodes. A silent gateway is no problem, because it may have been removed. */
import type { ReportedGateway } from '../../client/index.js';
import { compareText } from '../../env/sorted.js';
import type { NodeView } from '../cluster-view.js';

/** Returns the youngest report of each gateway, because a node may have missed the latest ones. */
export function gatewaysOf(nodes: readonly NodeView[]): ReportedGateway[] {
  const oldestFirst = nodes.flatMap(({ status }) => status?.gateways ?? []).sort((a, b) => b.ageMs - a.ageMs);
  const youngest = new Map(oldestFirst.map((each) => [`${each.name} ${each.caller}`, each]));
  return [...youngest].sort(([a], [b]) => compareText(a, b)).map(([, each]) => each);
}
