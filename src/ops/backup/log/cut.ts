/**
 * The rules of a consistent cut, which is one log index for each group such that the cut contains the cause of each of its entries.
 * Two passes ask all nodes for the positions of their replicas. A group's mark is its leader's last index in the first pass.
 *
 * - C1. The second pass begins after the last response that is used from the first (passes.ts).
 * - C2. In the second pass, the same replica leads in the same term, and has committed nothing beyond the mark.
 * - C3. In the second pass, enough voters to prevent an election are in no later term.
 * - C4. The entry that is eventually committed at the mark has the marked term.
 * - C5. The groups and their range versions at the marks are those of group 0's table at its mark.
 *
 * ../README.md explains why they suffice. Each check returns the reason why it fails, or undefined.
 */
import type { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { Quorum } from '../../../raft/quorum.js';
import { decodeConfiguration } from '../../../store/state/group-meta.js';

/** A committed position in a group's log. It is plain JSON. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
  /** The log's chained checksum. */
  readonly checksum: number;
  readonly recoveryEpoch: number;
  /** The group's range version at this index. It is absent if a split came too close to determine it. */
  readonly rangeVersion?: number;
}

export type Positions = ReadonlyMap<number, LogPosition>;

interface Marked {
  readonly node: string;
  readonly mark: pb.ReplicaMark;
}

type Row = Pick<pb.TableRow, 'rangeVersion' | 'plainKeys'>;
type Table = ReadonlyMap<number, Row>;

/** The responses of one pass. */
export class Pass {
  readonly nodes = new Set<string>();
  /** All groups including group 0, from the most advanced replica of group 0. It is empty if none has responded. */
  table: Table = new Map();
  readonly #replicas = new Map<number, Marked[]>();

  add(node: string, response: pb.MarkResponse): void {
    this.nodes.add(node);
    for (const mark of response.replicas) {
      const others = this.replicasOf(mark.group);
      // A replica from before a recovery belongs to an abandoned history.
      const newer = mark.recoveryEpoch - (others[0]?.mark.recoveryEpoch ?? 0);
      if (newer < 0) continue;
      const all = [...(newer > 0 ? [] : others), { node, mark }];
      this.#replicas.set(mark.group, all);
      if (
        mark.group === PLACEMENT_GROUP &&
        response.table.length > 0 &&
        all.every((each) => each.mark.applied <= mark.applied)
      )
        this.table = new Map<number, Row>([
          [PLACEMENT_GROUP, { rangeVersion: mark.rangeVersion, plainKeys: false }],
          ...response.table.map((row) => [row.group, row] as const),
        ]);
    }
  }

  replicasOf(group: number): readonly Marked[] {
    return this.#replicas.get(group) ?? [];
  }

  /** The leader of the latest term. */
  leaderOf(group: number): pb.ReplicaMark | undefined {
    let leader: pb.ReplicaMark | undefined;
    for (const { mark } of this.replicasOf(group))
      if (mark.leads && mark.term > (leader?.term ?? 0)) leader = mark;
    return leader;
  }

  /** The highest commit index, or 0 if no replica has responded. */
  commitOf(group: number): number {
    return Math.max(0, ...this.replicasOf(group).map(({ mark }) => mark.commit));
  }

  /** Whether the group has a leader, and no later one can have been elected before this pass began. */
  isConfirmed(group: number): boolean {
    const leader = this.leaderOf(group);
    if (leader === undefined) return false;
    const replicas = this.replicasOf(group);
    const quorum = new Quorum(decodeConfiguration(leader.leads), (id) => ({
      id,
      match: 0,
      readAck: 0,
    }));
    return quorum.confirmedBy((id) =>
      replicas.some(({ mark }) => mark.replicaId === id && mark.term <= leader.term),
    );
  }
}

/** Checks that every group of the table has a confirmed leader, which for the second pass is C3. */
export function whyUnconfirmed(table: Table, pass: Pass): string | undefined {
  if (table.size === 0) return 'no replica of group 0 responds';
  for (const group of table.keys())
    if (!pass.isConfirmed(group)) return `group ${group} has no reachable leader with a quorum`;
  return undefined;
}

/** Checks C2. */
export function whyMoved(first: Pass, second: Pass): string | undefined {
  for (const group of first.table.keys()) {
    const [marked, now] = [first.leaderOf(group), second.leaderOf(group)];
    if (marked === undefined || now?.replicaId !== marked.replicaId || now.term !== marked.term)
      return `group ${group} changed its leader during the cut`;
    if (now.commit > marked.lastIndex) return `group ${group} commits faster than the nodes respond to a cut`;
  }
  return undefined;
}

/** Checks C4, after the logs have been read up to the marks. */
export function whyNotCommitted(first: Pass, positions: Positions): string | undefined {
  for (const group of first.table.keys()) {
    const [marked, position] = [first.leaderOf(group), positions.get(group)];
    if (marked === undefined || position?.index !== marked.lastIndex)
      return `the log of group ${group} could not be read up to its mark`;
    if (position.term !== marked.term) return `a new leader of group ${group} replaced the marked entry`;
  }
  return undefined;
}

/** Checks C5. Positions that fail it cannot be restored at all, because a key would belong to no group or to two. */
export function whyRangesDiffer(table: Table, positions: Positions): string | undefined {
  for (const group of new Set([...table.keys(), ...positions.keys()])) {
    const version = positions.get(group)?.rangeVersion;
    if (version === undefined || version !== table.get(group)?.rangeVersion)
      return group === PLACEMENT_GROUP
        ? 'groups are being created'
        : `group ${group} is being created or split`;
  }
  return undefined;
}
