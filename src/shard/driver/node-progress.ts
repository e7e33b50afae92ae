/** Computes the progress of a node's drain or decommission, with the reason if it is stalled. */
import type { GroupId } from '../../raft/ids.js';
import type { PlacedOperator } from '../operator.js';
import type { Progress } from './progress.js';
import type { WorkLists } from './round.js';
import type { SchedulerView } from './scheduler-view.js';

const NOTHING_LEFT = 'no known replicas are left';

/**
 * @param operator the task that drains or decommissions the node (see ../operator.ts)
 * @param notEmpty is called once the routing table shows no replica on the node. It returns why the node still cannot be removed,
 *   or '' if it can.
 * @returns the progress, and `remove`, which is true if a decommissioning node is empty. Removing the node ends its operator.
 */
export function nodeProgress(
  operator: PlacedOperator,
  cluster: SchedulerView,
  workLists: Pick<WorkLists, 'waiting'>,
  notEmpty: () => string,
): { readonly progress: Progress; readonly remove: boolean } {
  const entry = cluster.node(operator.node);
  const draining = operator.kind === 'node-drain';
  const left = (draining ? entry?.led : entry?.carried) ?? new Set<GroupId>();
  const what = draining ? 'leaders' : 'replicas';
  const on = (doing: string, waitsFor: string): Progress => ({ kind: 'on', step: 0, doing, waitsFor });
  if (left.size === 0 && draining) {
    const message = `${operator.node} leads no groups: it can be stopped`;
    return { progress: { kind: 'ended', result: 'done', message }, remove: false };
  }
  if (left.size === 0) {
    const waitsFor = notEmpty();
    const remove = waitsFor === '' && (entry?.arriving ?? 0) === 0;
    return {
      progress: on(waitsFor === '' ? 'no replicas are left: removing the node' : NOTHING_LEFT, waitsFor),
      remove,
    };
  }
  const total = Math.max(operator.total, left.size);
  const stuck = [...left].find((group) => workLists.waiting.has(group));
  const moving = [...left].some((group) => cluster.group(group)?.operator !== undefined);
  const waitsFor =
    stuck === undefined || moving ? '' : `group ${stuck}: ${workLists.waiting.get(stuck) ?? ''}`;
  return { progress: on(`${left.size} of ${total} ${what} left`, waitsFor), remove: false };
}
