/**
 * Collects the digests (checksums of all rows) that a group's replicas computed at the same log index, and decides from them
 * whether the local replica is corrupt.
 *
 * Replicas apply the same entries, so different digests at one index mean that some replica's rows are corrupt. If a majority of
 * the voters has one digest, that digest counts as correct. Without a majority, the corrupt replica cannot be identified.
 */

import type { LogIndex, ReplicaId } from '../../../raft/ids.js';
import { majorityOf } from '../../../rules/quorums.js';
import { type Digest, formatDigest } from '../../../store/state/digest.js';

/**
 * Digests are kept for at most this many log indexes. A replica that lags further behind misses a comparison and takes part in a
 * later one.
 */
const POSITIONS_MAX = 8;

export type DigestVerdict =
  /** There is nothing to compare, or the majority agrees with this replica. `outvoted` lists the voters that differ. */
  | { readonly kind: 'fine'; readonly outvoted: readonly { replica: ReplicaId; index: LogIndex }[] }
  /** A majority of the voters agrees on a different digest. */
  | { readonly kind: 'wrong'; readonly index: LogIndex; readonly own: string; readonly majority: string }
  /** Another voter has a different digest, and no digest has a majority. */
  | { readonly kind: 'disputed'; readonly index: LogIndex; readonly with: readonly ReplicaId[] };

export class DigestTally {
  /** The digests by log index, then by replica. */
  readonly #digests = new Map<LogIndex, Map<ReplicaId, string>>();

  constructor(private readonly own: ReplicaId) {}

  add(replica: ReplicaId, index: LogIndex, digest: Digest): void {
    if (!this.#digests.has(index) && this.#digests.size >= POSITIONS_MAX) {
      const oldest = Math.min(...this.#digests.keys());
      if (index < oldest) return;
      this.#digests.delete(oldest);
    }
    const position = this.#digests.getOrInsert(index, new Map());
    position.set(replica, formatDigest(digest));
  }

  /** Judges by the latest index that allows a verdict. @param voters the current voters. Digests of removed replicas do not count. */
  verdict(voters: readonly ReplicaId[]): DigestVerdict {
    const majority = majorityOf(voters.length);
    for (const index of [...this.#digests.keys()].sort((a, b) => b - a)) {
      const position = this.#digests.get(index) ?? new Map<ReplicaId, string>();
      const own = position.get(this.own);
      if (own === undefined) continue;
      const counts = new Map<string, number>();
      const differ: ReplicaId[] = [];
      for (const voter of voters) {
        const digest = position.get(voter);
        if (digest === undefined) continue;
        counts.set(digest, (counts.get(digest) ?? 0) + 1);
        if (digest !== own) differ.push(voter);
      }
      const [winner] = [...counts].find(([, count]) => count >= majority) ?? [];
      if (winner === own) return { kind: 'fine', outvoted: differ.map((replica) => ({ replica, index })) };
      if (winner !== undefined) return { kind: 'wrong', index, own, majority: winner };
      if (differ.length > 0) return { kind: 'disputed', index, with: differ };
    }
    return { kind: 'fine', outvoted: [] };
  }
}
