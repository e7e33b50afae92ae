/**
 * Decides whether an operator (a scheduled change to a group, see ../operator.ts) may start, given maintenance mode and the limits
 * on concurrent operators.
 */
import { isAllowedInMaintenance } from '../operator-commands.js';
import type { PlacementSettings } from '../placement-settings.js';
import type { SchedulerView } from './scheduler-view.js';
import type { Proposal } from './verdict.js';

/** Returns the reason why the operator may not start now, or '' if it may. */
export function whyCannotStart(
  cluster: SchedulerView,
  { kind, steps }: Pick<Proposal, 'kind' | 'steps'>,
  { maintenance, operatorsMax, repairsMax }: PlacementSettings,
): string {
  if (maintenance.on && !isAllowedInMaintenance(kind, steps, maintenance.repairs))
    return `the cluster is in maintenance${maintenance.reason === '' ? '' : ` (${maintenance.reason})`}: railkv maintenance off`;
  const { running } = cluster;
  if (kind === 'repair')
    return running >= operatorsMax ? `${running} operators are in progress, which is the limit` : '';
  const kept = Math.min(repairsMax, Math.floor(operatorsMax / 2));
  const most = Math.max(1, operatorsMax - kept);
  const others = running - Math.min(cluster.repairs, kept);
  return others >= most
    ? `${running} operators are in progress, and the remaining slots are reserved for repairs`
    : '';
}

/** The largest difference between two counts that is not rebalanced: `percent` of the greater count, but at least one. */
export const tolerated = (greater: number, percent: number): number =>
  Math.max(1, Math.floor((greater * percent) / 100));
