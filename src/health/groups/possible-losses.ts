/** Reports the recovered groups that may have lost sales, until their payments are reconciled, or their sale is resumed in a cluster without payments. */
import {
  involvePayments,
  lossesAmong,
  namedGroups,
  type RecoveredGroup,
  stopsSales,
} from '../../client/admin/possible-losses.js';
import type { ClusterView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { advice } from '../step.js';

const lossesOf = ({ nodes }: ClusterView): RecoveredGroup[] =>
  lossesAmong(nodes.flatMap(({ status }) => status ?? []));

const groupsOf = (losses: readonly RecoveredGroup[]): number[] => losses.map(({ group }) => group);

/** Returns the groups that refuse purchases because of a recovery. */
export const stoppedGroups = (view: ClusterView): number[] => groupsOf(lossesOf(view).filter(stopsSales));

export function lossProblems(view: ClusterView): Problem[] {
  const losses = lossesOf(view);
  if (losses.length === 0) return [];
  const since = new Date(Math.min(...losses.map(({ sinceMs }) => sinceMs))).toISOString();
  const groups = groupsOf(losses);
  const stopped = groupsOf(losses.filter(stopsSales));
  const hasPayments = involvePayments(losses);
  const cause = `the recovery of ${namedGroups(groups)} may have lost sales since ${since}${hasPayments ? ', and the payments have not been reconciled' : ''}`;
  const step = { action: hasPayments ? 'reconcile' : 'resume-sales', nodes: [], groups } as const;
  if (stopped.length === 0)
    return [{ kind: 'recovery-unreconciled', subject: 'orders', message: cause, ...advice(step) }];
  return [
    {
      kind: 'recovery-stops-sales',
      subject: 'orders',
      message: `nothing is sold in ${namedGroups(stopped)}, because ${cause}`,
      ...advice(
        hasPayments ? { ...step, otherwise: { action: 'resume-sales', nodes: [], groups: stopped } } : step,
      ),
    },
  ];
}
