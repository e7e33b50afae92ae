/**
 * Decides which group gets each key after a recovery. The survivors of different groups have different ages, so a parent from before a
 * split can claim the keys of its children. The claim with the highest range version wins, because it is the latest.
 */
import { compareKeys } from '../../proto/keys.js';
import type { GroupId } from '../../raft/ids.js';
import { compareEnds, type KeyRange, RangeMap } from '../../rules/cluster/range-map.js';
import { uncovered } from './directories/key-ranges.js';

export interface Claim {
  readonly group: GroupId;
  readonly range: KeyRange;
  readonly rangeVersion: number;
  /** True if only an unapplied split creates the group. Such a split may never have been committed, so it loses a tie. */
  readonly isPending: boolean;
}

/** A part of a claimed range, and the group that has it afterwards. */
export interface Piece {
  readonly range: KeyRange;
  readonly owner: GroupId;
  /** True if the claimant's rows stay. They become a new group, unless the piece is the first of the claim. */
  readonly isKept: boolean;
}

export class KeyOwners {
  readonly #owned = new RangeMap<{ readonly range: KeyRange; readonly owner: GroupId }>();
  readonly #pieces = new Map<GroupId, readonly Piece[]>();

  /** @param newGroup Returns an unused id, which a piece needs if other groups separate it from the claimant's first key. */
  constructor(claims: readonly Claim[], newGroup: () => GroupId) {
    const latestFirst = claims.toSorted(
      (a, b) =>
        b.rangeVersion - a.rangeVersion || Number(a.isPending) - Number(b.isPending) || b.group - a.group,
    );
    for (const { group, range } of latestFirst) {
      // A group's first key never changes, so a group that has lost it cannot continue.
      if (this.#owned.find(range.start) !== undefined) continue;
      const lost = this.#owned
        .within(range)
        .map((other) => ({ ...other, range: common(range, other.range), isKept: false }));
      const kept = this.unowned(range).map((free, at) => ({
        range: free,
        owner: at === 0 ? group : newGroup(),
        isKept: true,
      }));
      for (const piece of kept) this.#owned.add(piece.range, piece);
      this.#pieces.set(
        group,
        [...kept, ...lost].sort((a, b) => compareKeys(a.range.start, b.range.start)),
      );
    }
  }

  /** Returns the pieces of a group's claim in key order, or undefined if the group cannot continue. */
  piecesOf(group: GroupId): readonly Piece[] | undefined {
    return this.#pieces.get(group);
  }

  /** Returns the groups that get keys of the range. */
  ownersOf(range: KeyRange): GroupId[] {
    return this.#owned.within(range).map(({ owner }) => owner);
  }

  /** Returns the parts of the range that no group gets. */
  unowned(range: KeyRange): KeyRange[] {
    const covered = this.#owned.within(range).map((each) => each.range);
    return uncovered([{ range }], covered).map((gap) => gap.range);
  }
}

const common = (a: KeyRange, b: KeyRange): KeyRange => ({
  start: compareKeys(a.start, b.start) > 0 ? a.start : b.start,
  end: compareEnds(a.end, b.end) < 0 ? a.end : b.end,
});
