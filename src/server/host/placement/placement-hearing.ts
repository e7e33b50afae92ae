/**
 * Stores the latest reports from all nodes and group leaders on a node that hosts group 0. Together with the replicated state of
 * group 0, they are the placement driver's input. They are kept only in memory, because the senders repeat them. Reports that
 * change a group's descriptor are passed on to be written to the log of group 0.
 */
import type { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import type { PlacementNode } from './placement-proposals.js';
import { ReportEntries } from './report-entries.js';

export type Said = Pick<pb.PeerFrame.$Properties, 'nodeReport' | 'figures' | 'reports'>;

export interface HeardNode {
  readonly report: pb.NodeReport.$Properties;
  readonly atMs: number;
}

export interface HeardGroup {
  /** The node of the leader that sent the statistics. */
  readonly node: string;
  readonly figures: pb.GroupFigures.$Properties;
  readonly atMs: number;
}

export class PlacementHearing {
  readonly #nodes = new Map<string, HeardNode>();
  readonly #groups = new Map<GroupId, HeardGroup>();
  /** The groups with new statistics since the last call of `takeNews`. */
  #news = new Set<GroupId>();

  readonly #entries: ReportEntries;

  constructor(private readonly core: PlacementNode) {
    this.#entries = new ReportEntries(core);
  }

  take(fromNode: string, { nodeReport, figures: groupFigures, reports }: Said): void {
    const atMs = this.core.env.clock.monotonicMs();
    if (nodeReport) this.#nodes.set(fromNode, { report: nodeReport, atMs });
    if (reports && reports.length > 0) this.#entries.take(reports);
    for (const figures of groupFigures ?? []) {
      const group = figures.group ?? 0;
      const held = this.#groups.get(group);
      if (held !== undefined && (held.figures.leaderTerm ?? 0) > (figures.leaderTerm ?? 0)) continue;
      const splitKey = figures.splitKey?.length ? Uint8Array.from(figures.splitKey) : null; // copied, to not retain the frame
      this.#groups.set(group, { node: fromNode, figures: { ...figures, splitKey }, atMs });
      this.#news.add(group);
    }
  }

  node(id: string): HeardNode | undefined {
    return this.#nodes.get(id);
  }

  group(id: GroupId): HeardGroup | undefined {
    return this.#groups.get(id);
  }

  get groups(): ReadonlyMap<GroupId, HeardGroup> {
    return this.#groups;
  }

  takeNews(): ReadonlySet<GroupId> {
    const news = this.#news;
    this.#news = new Set();
    return news;
  }
}
