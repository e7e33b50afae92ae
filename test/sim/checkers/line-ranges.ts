/**
 * LineRanges: released SDKs can rely on the ranges of lines. Each starts at a decodable key and never grows, and every key of a
 * registered line has exactly one group. OnlyRegisteredLines: no group that owns keys of the line that is never registered
 * has a command for it in its log.
 */

import { compareKeys, inRange, lineKey, prefixEnd, SPACE_LINES } from '../../../src/proto/keys.js';
import type { GroupId } from '../../../src/raft/ids.js';
import { boundaryOf } from '../../../src/rules/cluster/boundary.js';
import type { KeyRange } from '../../../src/rules/cluster/range-map.js';
import type { PlacementMachine } from '../../../src/shard/placement-machine.js';
import { MISTYPED_LINE } from '../workload/timetable.js';
import type { Checker, Stepped, World } from '../world.js';
import { type Fail, runOf } from './books.js';
import type { CanonEntry, CanonListener } from './canon.js';

export class LineRanges implements Checker {
  readonly name = 'LineRanges';
  readonly #ranges = new Map<GroupId, KeyRange>();
  #revision = 0;
  #world: World | undefined;

  begin(world: World): void {
    this.#world = world;
  }

  step(changed: readonly Stepped[]): void {
    for (const { node, replica } of changed) {
      // A recovery of group 0 may forget a split.
      if (replica.group !== 0 || replica.meta.recoveryEpoch > 0) continue;
      const machine = this.#world?.node(node).running?.core.placement?.machine;
      if (machine === undefined || machine.revision <= this.#revision) continue;
      this.#revision = machine.revision;
      this.#check(machine);
    }
  }

  #check(machine: PlacementMachine): void {
    const fail = (message: string): void => this.#world?.fail(this.name, message);
    for (const { group, range } of machine.view.groups()) {
      if (range.start[0] !== SPACE_LINES) continue;
      if (boundaryOf(range.start) === undefined) fail(`group ${group} starts at an undecodable key`);
      const before = this.#ranges.get(group) ?? range;
      if (compareKeys(range.start, before.start) < 0 || compareKeys(range.end, before.end) > 0)
        fail(`the range of group ${group} has grown`);
      this.#ranges.set(group, range);
    }
    for (const { line } of machine.listLines().lines ?? []) {
      const start = lineKey(line ?? '');
      const ranges = [...this.#ranges.values()];
      // The owner of a key can change only at the start or end of a range.
      for (const key of [start, ...ranges.flatMap((range) => [range.start, range.end])]) {
        if (!inRange(key, start, prefixEnd(start))) continue;
        const owners = ranges.filter((range) => inRange(key, range.start, range.end)).length;
        if (owners !== 1) fail(`a key of line ${line} has ${owners} groups`);
      }
    }
  }
}

/** A command whose line a split has moved out of the group is exempt, because the leader leaves its refusal to the state machine. */
export function onlyRegisteredLines(fail: Fail): CanonListener {
  const start = lineKey(MISTYPED_LINE);
  /** The groups that splits have left without any key of the line. */
  const without = new Set<GroupId>();
  return {
    entry({ group, index, commands, split }: CanonEntry): void {
      const hasLine = commands.some(({ command }) => command && runOf(command)?.line === MISTYPED_LINE);
      if (hasLine && !without.has(group))
        fail(
          'OnlyRegisteredLines',
          `entry ${index} of group ${group} has a command for line ${MISTYPED_LINE}`,
        );
      if (split === undefined) return;
      if (without.has(group) || compareKeys(split.key, prefixEnd(start)) >= 0) without.add(split.child);
      if (compareKeys(split.key, start) <= 0) without.add(group);
    },
  };
}
