/** Reports agencies that get tickets without a payment, in a cluster that has not decided which agencies it trusts. */
import { shellWord } from '../text/shell-word.js';
import type { ClusterView } from './cluster-view.js';
import type { Problem } from './problem.js';

/** Returns the option of `railkv sales` that makes these agencies the trusted ones. */
export const trustOption = (agencies: readonly string[]): string =>
  agencies.length === 0 ? '--no-trusted-agencies' : `--trusted-agencies ${agencies.map(shellWord).join(' ')}`;

export const trustCommand = (agencies: readonly string[]): string => `railkv sales ${trustOption(agencies)}`;

export function agencyNotes({ cluster, nodes }: ClusterView): Problem[] {
  const agencies = [...new Set(nodes.flatMap(({ status }) => status?.unpaidAgencies ?? []))].sort();
  if (cluster.sales !== 'paid' || cluster.trustedAgencies !== undefined || agencies.length === 0) return [];
  return [
    {
      kind: 'agencies-sell-unpaid',
      subject: 'orders',
      message: `every agency may get tickets without a payment, because the cluster has no list of trusted agencies. These have bought directly: ${agencies.join(', ')}`,
      next: `to make every agency pay: ${trustCommand([])}; to let only these go on: ${trustCommand(agencies)}`,
    },
  ];
}
