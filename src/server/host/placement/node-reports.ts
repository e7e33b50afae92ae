/** What a node tells those who carry group 0: how it is, how the groups are that it leads, and where their logs have gone beyond
 *  what placement shows. All are told, not only the one that leads, so that the next leader of group 0 knows the cluster when
 *  it is elected. Frames may be lost: what changed goes at once, and everything again after a while. */
import type { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import type { GroupId, ReplicaId } from '../../../raft/ids.js';
import {
  isNews,
  type LeaderReport,
  REPORTS_PER_ENTRY_MAX,
  reportToWire,
} from '../../../shard/group-report.js';
import type { PeerTransport } from '../../peer-transport.js';
import { carriersOf } from '../carriers.js';
import type { Proposals } from '../commands/proposals.js';
import type { GroupChanges } from '../membership/group-changes.js';
import { CAUGHT_UP_ENTRIES } from '../replica/caught-up.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { lastSplitOf } from '../replica/split-order.js';
import { nodeReport, type ReportedNode } from './node-health.js';
import type { PlacementHearing, Said } from './placement-hearing.js';
import type { StepAnswer } from './step-orders.js';

export interface ReportingNode extends ReportedNode {
  readonly roster: { tickets(group: GroupId): Proposals | undefined };
  readonly changes: GroupChanges;
  readonly orders: { answer(group: GroupId): StepAnswer | undefined };
  /** Where this node itself carries group 0. */
  readonly hearing: PlacementHearing;
}

const LOOK_MS = 1_000;
const WHOLE_MS = 5_000;
const FIGURES_PER_FRAME = 2_000;
/** A rate follows what is seen with this weight a look, and is not news below this change. */
const RATE_WEIGHT = 0.2;
const RATE_NEWS = 0.1;

interface Known {
  readonly figures: pb.GroupFigures.$Properties;
  readonly key: string;
  readonly commands: Rate;
  readonly keyReads: Rate;
}

interface Rate {
  /** The counter at the last regular look. */
  readonly count: number;
  readonly perSecond: number;
  /** As last reported: it follows `perSecond` in steps, so that small changes are not news. */
  readonly shown: number;
}

interface News {
  readonly figures: pb.GroupFigures.$Properties[];
  readonly reports: pb.GroupReport.$Properties[];
}

export class NodeReports {
  readonly #known = new Map<GroupId, Known>();
  readonly #changed = new Set<GroupId>();
  #nextLookMs = 0;
  #nextWholeMs = 0;
  #lookedMs: number | undefined;
  #told = '';

  constructor(
    private readonly node: ReportingNode,
    private readonly peers: Pick<PeerTransport, 'send'>,
  ) {}

  /** Something of the group changed that placement waits for: it hears of it at the next tick. */
  changed(group: GroupId): void {
    this.#changed.add(group);
  }

  tick(nowMs: number): void {
    const due = nowMs >= this.#nextLookMs;
    if (!due && this.#changed.size === 0) return;
    const listeners = carriersOf(this.node, PLACEMENT_GROUP);
    const told = listeners.join(' ');
    const whole = nowMs >= this.#nextWholeMs || told !== this.#told;
    this.#told = told;
    const { figures, reports } = this.#look(nowMs, due || whole, whole);
    this.#changed.clear();
    if (whole) this.#nextWholeMs = nowMs + WHOLE_MS;
    if (due || whole) {
      this.#nextLookMs = nowMs + LOOK_MS;
      this.#tell(listeners, { nodeReport: nodeReport(this.node) }); // its coming says that the node lives
    }
    if (reports.length > 0) this.#tell(listeners, { reports });
    for (let at = 0; at < figures.length; at += FIGURES_PER_FRAME)
      this.#tell(listeners, { figures: figures.slice(at, at + FIGURES_PER_FRAME) });
  }

  #tell(listeners: readonly string[], said: Said): void {
    this.node.hearing.take(this.node.config.nodeId, said);
    for (const node of listeners) this.peers.send(node, said);
  }

  /** @param regular looks at every group led here, not only at those that changed
   *  @returns what is to be told */
  #look(nowMs: number, regular: boolean, whole: boolean): News {
    const elapsedMs = nowMs - (this.#lookedMs ?? nowMs);
    if (regular) this.#lookedMs = nowMs;
    const figures: pb.GroupFigures.$Properties[] = [];
    const reports: pb.GroupReport.$Properties[] = [];
    const led = new Set<GroupId>();
    for (const replica of this.node.host.replicas()) {
      if (!replica.isCurrentLeader) continue;
      const { group } = replica;
      led.add(group);
      const known = this.#known.get(group);
      const asked = this.#changed.has(group);
      if (!asked && !regular) continue;
      const report = reports.length < REPORTS_PER_ENTRY_MAX ? this.#newsOf(replica) : undefined;
      if (report !== undefined) reports.push(report);
      // Nothing changes in its sleep.
      if (
        known !== undefined &&
        replica.asleep &&
        !asked &&
        known.commands.perSecond + known.keyReads.perSecond === 0
      ) {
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

  /** A group's own log is the truth, and placement follows it: this is told until it comes back through the log of group 0. */
  #newsOf(replica: HostedReplica): pb.GroupReport.$Properties | undefined {
    const { view, changes } = this.node;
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
      preferred: changes.wish(replica),
      wanted: changes.wanted(replica, held?.wantedReplicas ?? 0),
      range: meta.range,
      born: lastSplitOf(meta),
      splitKey: changes.splitWish(replica),
    };
    return held === undefined || isNews(held, led) ? reportToWire(led, held) : undefined;
  }

  #measure(replica: HostedReplica, known: Known | undefined, elapsedMs: number): Known {
    const { group, id, term, meta } = replica;
    const proposals = this.node.roster.tickets(group);
    const commands = rateOf(known?.commands, proposals?.commandsTaken ?? 0, elapsedMs);
    const keyReads = rateOf(known?.keyReads, proposals?.load.keyReads ?? 0, elapsedMs);
    const answer = this.node.orders.answer(group);
    const splitKey = proposals?.load.splitKey();
    const figures: pb.GroupFigures.$Properties = {
      group,
      leaderReplicaId: id,
      leaderTerm: term,
      confVersion: meta.epoch.confVersion,
      joint: meta.configuration.votersOutgoing.length > 0,
      notCaughtUp: behind(replica),
      commandsPerSecond: commands.shown,
      ...(keyReads.shown === 0 ? {} : { keyReadsPerSecond: keyReads.shown }),
      ...(splitKey !== undefined && this.node.changes.canSplitAt(group, splitKey) ? { splitKey } : {}),
      ...(answer === undefined ? {} : { step: { ...answer } }),
    };
    return { figures, key: keyOf(figures), commands, keyReads };
  }
}

function rateOf(last: Rate | undefined, count: number, elapsedMs: number): Rate {
  if (last === undefined) return { count, perSecond: 0, shown: 0 };
  if (elapsedMs === 0) return last;
  const seen = (Math.max(0, count - last.count) * 1_000) / elapsedMs;
  const perSecond = last.perSecond + (seen - last.perSecond) * RATE_WEIGHT;
  if (perSecond < 0.1) return { count, perSecond: 0, shown: 0 };
  const hasMoved = Math.abs(perSecond - last.shown) > Math.max(1, last.shown) * RATE_NEWS;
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
