/**
 * Splits a group that has been overloaded or too large for a while, at a key that divides its load or its data in half. The group's
 * leader suggests the key. It suggests none if a single train run or a single key of the key-value API gets most of the commands,
 * because a split would not help.
 */

import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { PlacementSettings } from '../placement-settings.js';
import { whyCannotStart } from './could-move.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { blocked, fine, type PlacementVerdict, waits, wants } from './verdict.js';

/**
 * The load that is compared with `splitCommandsPerSecond`. Linearizable reads through the key-value API count as commands, because
 * they all go to the leader too, and the services make several for each order.
 */
const splitLoad = (group: ViewGroup): number => group.commandsPerSecond + group.keyReadsPerSecond;

export const needsSplit = (group: ViewGroup, { splitCommandsPerSecond }: PlacementSettings): boolean =>
  group.oversizedBytes > 0 || splitLoad(group) > splitCommandsPerSecond;

/** @param hotForMs how long the group has needed a split */
export function checkSplit(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
  hotForMs: number,
): PlacementVerdict {
  const { splitCommandsPerSecond: most, splitAfterMs } = settings;
  const load = Math.round(splitLoad(group));
  const rate =
    group.oversizedBytes > 0
      ? `${(group.oversizedBytes / 2 ** 20).toFixed(1)} MiB on disk (over limits.groupSize)`
      : `${load} commands${group.keyReadsPerSecond > 0 ? ' and linearizable reads' : ''} per second`;
  if (group.group === PLACEMENT_GROUP || !needsSplit(group, settings))
    return fine(`${rate}, and it is split above ${most}`);
  if (hotForMs < splitAfterMs)
    return waits(`${rate}: it is split once that has lasted ${Math.round(splitAfterMs / 1_000)} s`);
  if (group.splitKey.length === 0)
    return blocked(
      `${rate}, but its leader knows no key that divides the load evenly: one run, one plain key or ascending keys cannot be split, and no plain keys can while the cluster is being upgraded`,
    );
  const steps = [{ kind: 'split', key: group.splitKey, child: 0 }] as const;
  const why = whyCannotStart(cluster, { kind: 'split', steps }, settings);
  if (why !== '') return waits(why);
  return wants('split', group, steps, `${rate} for ${Math.round(hotForMs / 1_000)} s`);
}
