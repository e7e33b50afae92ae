/** The arithmetic on key ranges with which a rebuilt snapshot gets groups that neither overlap nor leave a gap. */
import { partitionPoint } from '../../../env/sorted.js';
import { compareKeys, inRange } from '../../../proto/keys.js';
import type { GroupId } from '../../../raft/ids.js';
import { compareEnds, type KeyRange, overlaps } from '../../../rules/cluster/range-map.js';

export interface GroupStart {
  readonly group: GroupId;
  readonly start: Uint8Array;
  /** False while only group 0 knows of the group. */
  readonly hasRows: boolean;
}

/** The first keys of the known groups. */
export class GroupStarts {
  readonly #sorted: GroupStart[] = [];

  /** Replaces any group with the same first key. */
  put(group: GroupStart): void {
    const replaced = this.at(group.start) === undefined ? 0 : 1;
    this.#sorted.splice(this.#countUpTo(group.start) - replaced, replaced, group);
  }

  at(key: Uint8Array): GroupStart | undefined {
    const found = this.#sorted[this.#countUpTo(key) - 1];
    return found !== undefined && compareKeys(found.start, key) === 0 ? found : undefined;
  }

  /** Returns the first group that begins within the range, but not at its start. */
  firstInside({ start, end }: KeyRange): GroupStart | undefined {
    const next = this.#sorted[this.#countUpTo(start)];
    return next !== undefined && inRange(next.start, start, end) ? next : undefined;
  }

  #countUpTo(key: Uint8Array): number {
    return partitionPoint(this.#sorted, ({ start }) => compareKeys(start, key) <= 0);
  }
}

/** Returns the parts of the groups' ranges that lie in none of the ranges `covered`. The ranges of each list must not overlap. */
export function uncovered<Group extends { readonly range: KeyRange }>(
  groups: readonly Group[],
  covered: readonly KeyRange[],
): { readonly of: Group; readonly range: KeyRange }[] {
  const left = covered.toSorted((a, b) => compareKeys(b.start, a.start));
  const gaps = [];
  for (const of of groups.toSorted((a, b) => compareKeys(a.range.start, b.range.start))) {
    const { end } = of.range;
    for (let start: Uint8Array | undefined = of.range.start; start !== undefined;) {
      const next = left.at(-1);
      if (next !== undefined && next.end.length > 0 && compareKeys(next.end, start) <= 0) left.pop();
      else if (next === undefined || !overlaps(next, { start, end })) {
        gaps.push({ of, range: { start, end } });
        start = undefined;
      } else {
        if (compareKeys(start, next.start) < 0) gaps.push({ of, range: { start, end: next.start } });
        start = compareEnds(next.end, end) < 0 ? next.end : undefined;
      }
    }
  }
  return gaps;
}
