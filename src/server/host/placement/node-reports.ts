/**
 * Sends this node's reports to the nodes that host group 0: its health, the statistics of the groups that it leads, and changes
 * to those groups that group 0 has not recorded yet.
 *
 * Every replica of group 0 receives the reports, so that a new leader of group 0 knows the cluster as soon as it is elected.
 * Changes are sent immediately, and everything is repeated periodically because frames may be lost.
 */

import { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import type { GroupId, ReplicaId } from '../../../raft/ids.js';
import {
  hasChanges,
  type LeaderReport,
  REPORTS_PER_ENTRY_MAX,
  reportToWire,
} from '../../../shard/group-report.js';
import type { PeerTransport } from '../../peer-transport.js';
import type { Proposals } from '../commands/proposals.js';
import { nodesHosting } from '../hosting-nodes.js';
import type { GroupChanges } from '../membership/group-changes.js';
import { laggingVoters } from '../membership/leader-view.js';
import { CAUGHT_UP_ENTRIES } from '../replica/caught-up.js';
import { lastSplitOf, unadoptedRequestOf } from '../replica/host-row.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import type { GroupSizes } from './group-sizes.js';
import { nodeReport, type ReportedNode } from './node-health.js';
import type { ReceivedReports } from './received-reports.js';
import type { StepAnswer } from './step-orders.js';

export interface ReportingNode extends ReportedNode {
  readonly registry: { tickets(group: GroupId): Proposals | undefined };
  readonly sizes: Pick<GroupSizes, 'oversizeOf'>;
}

const SAMPLE_MS = 1_000;
const FULL_REPORT_MS = 5_000;
const FIGURES_PER_FRAME = 2_000;
/**
 * `RATE_WEIGHT` is the weight of a new sample in a rate's moving average. The rate is reported again only if it has changed by
 * more than the fraction `RATE_CHANGE_MIN`.
 */
const RATE_WEIGHT = 0.2;
const RATE_CHANGE_MIN = 0.1;

interface Known {
  readonly figures: pb.GroupFigures.$Properties;
  readonly key: string;
  readonly commands: Rate;
  readonly keyReads: Rate;
}

interface Rate {
  /** The counter's value at the last regular sample. */
  readonly count: number;
  readonly perSecond: number;
  /** The rate that was last reported. It follows `perSecond` in steps, so that small changes cause no reports. */
  readonly shown: number;
}

interface Updates {
  readonly figures: pb.GroupFigures.$Properties[];
  readonly reports: pb.GroupReport.$Properties[];
}

export class NodeReports {
  readonly #known = new Map<GroupId, Known>();
  readonly #changed = new Set<GroupId>();
  #nextSampleMs = 0;
  #nextFullReportMs = 0;
  #sampledMs: number | undefined;
  #recipients = '';
  /** The peers that were unreachable at the last regular sample. */
  #unreachable = '';

  constructor(
    private readonly node: ReportingNode,
    private readonly peers: Pick<PeerTransport, 'send'>,
    private readonly changes: GroupChanges,
    private readonly orders: { answer(group: GroupId): StepAnswer | undefined },
    /** Receives the reports locally, in case this node hosts group 0 itself. */
    private readonly receivedReports: ReceivedReports,
  ) {}

  /** Schedules a report on the group for the next tick, because the placement driver may be waiting for this change. */
  changed(group: GroupId): void {
    this.#changed.add(group);
  }

  /** Sends an administrator's request to the leader of group 0. */
  request(request: pb.GroupRequest): void {
    this.#send(nodesHosting(this.node, PLACEMENT_GROUP), { requests: [request] });
  }

  tick(nowMs: number): void {
    const due = nowMs >= this.#nextSampleMs;
    if (!due && this.#changed.size === 0) return;
    const listeners = nodesHosting(this.node, PLACEMENT_GROUP);
    const recipients = listeners.join(' ');
    const whole = nowMs >= this.#nextFullReportMs || recipients !== this.#recipients;
    this.#recipients = recipients;
    const { figures, reports } = this.#collect(nowMs, due || whole, whole);
    this.#changed.clear();
    if (whole) this.#nextFullReportMs = nowMs + FULL_REPORT_MS;
    if (due || whole) {
      this.#nextSampleMs = nowMs + SAMPLE_MS;
      this.#send(listeners, { nodeReport: nodeReport(this.node) }); // also shows the placement driver that this node is up
    }
    if (reports.length > 0) this.#send(listeners, { reports });
    for (let at = 0; at < figures.length; at += FIGURES_PER_FRAME)
      this.#send(listeners, { figures: figures.slice(at, at + FIGURES_PER_FRAME) });
  }

  #send(listeners: readonly string[], frame: pb.PeerFrame.$Properties): void {
    this.receivedReports.take(this.node.config.nodeId, new pb.PeerFrame(frame));
    for (const node of listeners) this.peers.send(node, frame);
  }

  /**
   * Collects the statistics and group reports to send.
   * @param regular sample every group that this node leads, not only the changed ones
   * @param whole include unchanged statistics too
   */
  #collect(nowMs: number, regular: boolean, whole: boolean): Updates {
    const elapsedMs = nowMs - (this.#sampledMs ?? nowMs);
    if (regular) this.#sampledMs = nowMs;
    const figures: pb.GroupFigures.$Properties[] = [];
    const reports: pb.GroupReport.$Properties[] = [];
    const led = new Set<GroupId>();
    const unreachable = regular
      ? this.node.liveness
          .view()
          .flatMap(({ nodeId, heard }) => (heard ? [] : [nodeId]))
          .join()
      : this.#unreachable;
    const peersChanged = unreachable !== this.#unreachable;
    this.#unreachable = unreachable;
    for (const replica of this.node.host.replicas()) {
      if (!replica.isCurrentLeader) continue;
      const { group } = replica;
      led.add(group);
      const known = this.#known.get(group);
      const asked = this.#changed.has(group);
      if (!asked && !regular) continue;
      const report = reports.length < REPORTS_PER_ENTRY_MAX ? this.#newsOf(replica) : undefined;
      if (report !== undefined) reports.push(report);
      if (known !== undefined && !asked && !peersChanged && isSettled(replica, known)) {
        if (whole) figures.push(known.figures);
        continue;
      }
      const now = this.#measure(replica, known, regular ? elapsedMs : 0);
      this.#known.set(group, now);
      if (whole || now.key !== known?.key) figures.push(now.figures);
    }
    if (regular) for (const group of this.#known.keys()) if (!led.has(group)) this.#known.delete(group);
    return { figures, reports };
  }

  /**
   * Returns a report if the group's own state, which is authoritative, is ahead of its record in group 0. The report is repeated
   * until this node sees the change in the state of group 0.
   */
  #newsOf(replica: HostedReplica): pb.GroupReport.$Properties | undefined {
    const { view } = this.node;
    if (view.revision === 0) return undefined;
    const { group, meta, id, term } = replica;
    const held = view.group(group);
    const led: LeaderReport = {
      group,
      epoch: meta.epoch,
      replicas: meta.members,
      ackQuorum: meta.configuration.ackQuorum,
      leader: id,
      term,
      migrate: held?.intent === undefined,
      direct: unadoptedRequestOf(meta, view),
      range: meta.range,
      born: lastSplitOf(meta),
      splitKey: this.changes.requestedSplitKey(replica),
    };
    return held === undefined || hasChanges(held, led) ? reportToWire(led, held) : undefined;
  }

  #measure(replica: HostedReplica, known: Known | undefined, elapsedMs: number): Known {
    const { group, id, term, meta } = replica;
    const proposals = this.node.registry.tickets(group);
    const commands = rateOf(known?.commands, proposals?.commandsTaken ?? 0, elapsedMs);
    const keyReads = rateOf(known?.keyReads, proposals?.load.keyReads ?? 0, elapsedMs);
    const answer = this.orders.answer(group);
    const oversize = this.node.sizes.oversizeOf(replica);
    const splitKey = oversize?.splitKey ?? proposals?.load.splitKey();
    const figures: pb.GroupFigures.$Properties = {
      group,
      leaderReplicaId: id,
      leaderTerm: term,
      confVersion: meta.epoch.confVersion,
      joint: meta.configuration.votersOutgoing.length > 0,
      notCaughtUp: behind(replica),
      lagging: laggingVoters(this.node, replica),
      unreachable: meta.members.flatMap(({ replica, node }) =>
        this.node.liveness.isReachable(node) ? [] : [replica],
      ),
      commandsPerSecond: commands.shown,
      ...(keyReads.shown === 0 ? {} : { keyReadsPerSecond: keyReads.shown }),
      ...(splitKey !== undefined && this.changes.canSplitAt(group, splitKey) ? { splitKey } : {}),
      ...(oversize && { oversizedBytes: oversize.bytes }),
      ...(answer === undefined ? {} : { step: { ...answer } }),
    };
    return { figures, key: keyOf(figures), commands, keyReads };
  }
}

/**
 * Whether a group's statistics can now change only with its peers. Being quiesced is not enough, because a follower can catch up
 * between the last sample and the quiescence.
 */
function isSettled({ asleep, term, meta }: HostedReplica, { figures, commands, keyReads }: Known): boolean {
  return (
    asleep &&
    commands.perSecond + keyReads.perSecond === 0 &&
    figures.leaderTerm === term &&
    figures.confVersion === meta.epoch.confVersion &&
    (figures.notCaughtUp ?? []).every((id) => figures.unreachable?.includes(id))
  );
}

function rateOf(last: Rate | undefined, count: number, elapsedMs: number): Rate {
  if (last === undefined) return { count, perSecond: 0, shown: 0 };
  if (elapsedMs === 0) return last;
  const seen = (Math.max(0, count - last.count) * 1_000) / elapsedMs;
  const perSecond = last.perSecond + (seen - last.perSecond) * RATE_WEIGHT;
  if (perSecond < 0.1) return { count, perSecond: 0, shown: 0 };
  const hasMoved = Math.abs(perSecond - last.shown) > Math.max(1, last.shown) * RATE_CHANGE_MIN;
  return { count, perSecond, shown: hasMoved ? perSecond : last.shown };
}

function keyOf({ splitKey, ...figures }: pb.GroupFigures.$Properties): string {
  return `${JSON.stringify(figures)} ${splitKey ? Buffer.from(splitKey).toString('hex') : ''}`;
}

function behind(replica: HostedReplica): ReplicaId[] {
  const { lastIndex } = replica.raft;
  const progress = new Map(replica.raft.progress.map((each) => [each.id, each]));
  return [...replica.members.keys()].filter((id) => {
    const held = progress.get(id);
    if (id === replica.id) return false;
    return held === undefined || held.state !== 'replicate' || lastIndex - held.match > CAUGHT_UP_ENTRIES;
  });
}
