/**
 * On the leader of group 0, writes the reports of group leaders to the log. Dropping a report is harmless, because its sender
 * repeats it until the change appears in the state of group 0.
 */

import { describe } from '../../../env/describe.js';
import { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import { adopted } from '../../../shard/after-recovery.js';
import { afterReport, REPORTS_PER_ENTRY_MAX } from '../../../shard/group-report.js';
import { reportChangesIntent } from '../../../shard/intent-commands.js';
import { ackQuorumToKeep } from '../../../shard/kept-ack-quorum.js';
import { redrawing } from '../../../shard/redraw.js';
import type { PlacementNode, PlacementReplica } from './placement-proposals.js';
import { proposePlacement } from './placement-proposals.js';

const ENTRY_MS = 10_000;

export class ReportEntries {
  /** The latest report of each group that has not been proposed yet. */
  readonly #waiting = new Map<GroupId, pb.GroupReport>();
  /** The latest reports whose range group 0 cannot take from one report alone. */
  readonly #unplaced = new Map<GroupId, pb.GroupReport>();
  #proposing = false;

  constructor(private readonly node: PlacementNode) {}

  /** Queues reports from any node. They are ignored unless this node leads group 0. */
  take(reports: readonly pb.GroupReport[]): void {
    const { placement } = this.node;
    if (placement === undefined || !placement.isCurrentLeader || !placement.machine.bootstrapped) return;
    for (const report of reports) {
      const waiting = this.#waiting.get(report.group);
      const older =
        waiting !== undefined &&
        ((waiting.epoch?.confVersion ?? 0) > (report.epoch?.confVersion ?? 0) ||
          (waiting.epoch?.rangeVersion ?? 0) > (report.epoch?.rangeVersion ?? 0) ||
          waiting.leaderTerm > report.leaderTerm);
      if (!older) this.#waiting.set(report.group, report);
    }
    if (!this.#proposing) void this.#propose(placement);
  }

  async #propose(first: PlacementReplica): Promise<void> {
    const { env } = this.node;
    this.#proposing = true;
    let placement: PlacementReplica | undefined = first;
    while (placement?.isCurrentLeader === true) {
      const reports = this.#takeUpdates(placement);
      const reportGroups = reports.length > 0 ? { reports } : this.#takeRedrawing(placement);
      if (reportGroups === undefined) break;
      const deadlineMs = env.clock.monotonicMs() + ENTRY_MS;
      try {
        await proposePlacement(placement, this.node, '', { reportGroups }, deadlineMs);
      } catch (error) {
        env.log.debug({ error: describe(error) }, 'failed to record group reports');
        this.#waiting.clear();
      }
      ({ placement } = this.node);
    }
    if (placement?.isCurrentLeader !== true) {
      this.#waiting.clear();
      this.#unplaced.clear();
    }
    this.#proposing = false;
  }

  /** Dequeues one entry's worth of reports, and returns those that would change the state of group 0. */
  #takeUpdates({ machine, meta }: PlacementReplica): pb.GroupReport.$Properties[] {
    const { view, defaultAckQuorum } = machine;
    const reports: pb.GroupReport.$Properties[] = [];
    for (const report of [...this.#waiting.values()].slice(0, REPORTS_PER_ENTRY_MAX)) {
      this.#waiting.delete(report.group);
      const held = view.group(report.group);
      const changes =
        held === undefined
          ? meta.recoveryEpoch > 0 && adopted(report, view, 0, 0) !== undefined
          : afterReport(held, report, view, 0) !== undefined || reportChangesIntent(held, report);
      const kept = ackQuorumToKeep(held, report, defaultAckQuorum);
      const entered = kept > 0 ? { ...report, keptAckQuorum: kept } : report;
      if (changes) reports.push(entered);
      if (changes || !report.range) this.#unplaced.delete(report.group);
      else if ((held?.epoch.rangeVersion ?? 0) < (report.epoch?.rangeVersion ?? 0))
        this.#unplaced.set(report.group, new pb.GroupReport(entered));
    }
    return reports;
  }

  #takeRedrawing({ machine }: PlacementReplica): pb.ReportGroups | undefined {
    const reports = redrawing([...this.#unplaced.values()], machine.view).slice(0, REPORTS_PER_ENTRY_MAX);
    for (const { group } of reports) this.#unplaced.delete(group);
    return reports.length > 0 ? { reports, redraw: true } : undefined;
  }
}
