/**
 * Stores the latest reports from all nodes and group leaders on a node that hosts group 0. Together with the replicated state of
 * group 0, they are the placement driver's input. They are kept only in memory, because the senders repeat them. Reports that
 * change a group's descriptor, and administrators' requests, are passed on to be written to the log of group 0.
 */
import { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import type { PlacementNode } from './placement-proposals.js';
import { ReportEntries } from './report-entries.js';
import { RequestEntries } from './request-entries.js';

export interface ReceivedNodeReport {
  readonly report: pb.NodeReport;
  readonly atMs: number;
}

export interface ReceivedGroupStats {
  /** The node of the leader that sent the statistics. */
  readonly node: string;
  readonly figures: pb.GroupFigures;
  readonly atMs: number;
}

export class ReceivedReports {
  readonly #nodes = new Map<string, ReceivedNodeReport>();
  readonly #groups = new Map<GroupId, ReceivedGroupStats>();
  /** The groups with new statistics since the last call of `takeChangedGroups`. */
  #changedGroups = new Set<GroupId>();

  readonly #entries: ReportEntries;
  readonly #requests: RequestEntries;

  constructor(private readonly core: PlacementNode) {
    this.#entries = new ReportEntries(core);
    this.#requests = new RequestEntries(core);
  }

  take(fromNode: string, { nodeReport, figures: groupFigures, reports, requests }: pb.PeerFrame): void {
    const atMs = this.core.env.clock.monotonicMs();
    if (nodeReport) this.#nodes.set(fromNode, { report: nodeReport, atMs });
    if (reports.length > 0) this.#entries.take(reports);
    for (const request of requests) this.#requests.take(request);
    for (const figures of groupFigures) {
      const group = figures.group;
      const held = this.#groups.get(group);
      if (held !== undefined && held.figures.leaderTerm > figures.leaderTerm) continue;
      const splitKey = figures.splitKey.length ? Uint8Array.from(figures.splitKey) : null; // copied, to not retain the frame
      this.#groups.set(group, {
        node: fromNode,
        figures: new pb.GroupFigures({ ...figures, splitKey }),
        atMs,
      });
      this.#changedGroups.add(group);
    }
  }

  node(id: string): ReceivedNodeReport | undefined {
    return this.#nodes.get(id);
  }

  group(id: GroupId): ReceivedGroupStats | undefined {
    return this.#groups.get(id);
  }

  takeChangedGroups(): ReadonlySet<GroupId> {
    const changedGroups = this.#changedGroups;
    this.#changedGroups = new Set();
    return changedGroups;
  }
}
