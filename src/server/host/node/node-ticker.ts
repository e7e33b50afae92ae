/**
 * The node's periodic timer. It ticks the groups, sends heartbeats to all peers, and runs less urgent tasks once a second. It
 * only decides when things happen. The work itself is in the parts that it calls.
 */

import type { Timer } from '../../../env/env.js';
import type { pb } from '../../../proto/index.js';
import { leaveJointWithoutLostNodes } from '../membership/leave-joint.js';
import { AdaptiveTimeout } from '../peers/adaptive-timeout.js';
import { heartbeatFields } from '../peers/node-condition.js';
import { deposeWithout, replaceLeadersOn, wakeGroupsOf } from '../replica/waking.js';
import { BUSY_SLOWDOWN } from '../state/background-pace.js';
import type { NodeComponents } from './node-components.js';

const SWEEP_MS = 1_000;
const SPREAD_MS = 15_000;
/** The interval while leaders return in a cluster with preferred zones, where one node may have to take all of them back. */
const SPREAD_TO_ZONE_MS = 1_000;

export class NodeTicker {
  #timer: Timer | undefined;
  #nextTickMs = 0;
  #nextHeartbeatMs = 0;
  #nextSweepMs = 0;
  #nextSpreadMs: number;
  #sequence = 0;
  #sweeps = 0;
  readonly #diskTimeout: AdaptiveTimeout;

  constructor(private readonly core: NodeComponents) {
    const { tickMs, electionTicks } = core.config.limits;
    this.#diskTimeout = new AdaptiveTimeout(tickMs * electionTicks);
    this.#nextSpreadMs = core.env.clock.monotonicMs() + SPREAD_MS;
  }

  start(): void {
    this.#nextTickMs = this.core.env.clock.monotonicMs();
    this.#tick();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #tick(): void {
    const {
      config,
      env,
      liveness,
      host,
      deadlines,
      digests,
      changes,
      reports,
      orders,
      driving,
      leadershipLog,
    } = this.core;
    const nowMs = env.clock.monotonicMs();
    const { tickMs } = config.limits;
    this.core.background.tick(nowMs - this.#nextTickMs);
    // Ticks that were missed are not made up. A burst of ticks would time out peers whose messages have not been read yet.
    this.#nextTickMs = Math.max(this.#nextTickMs + tickMs, nowMs + tickMs / 2);
    this.#timer = env.clock.after(this.#nextTickMs - nowMs, () => this.#tick());
    this.core.disk.tick(nowMs);
    this.core.ownCondition.tick(nowMs);
    if (nowMs >= this.#nextHeartbeatMs) this.#heartbeat(nowMs);
    for (const node of liveness.sweep()) {
      env.log.warn({ peer: node }, 'peer is silent');
      wakeGroupsOf(host.replicas(), node);
    }
    for (const node of liveness.newLongOutages()) replaceLeadersOn(host.replicas(), node, liveness);
    deposeWithout(host.replicas(), liveness.longSilentPeers());
    deadlines.tick(host.awake);
    this.#diskTimeout.recordDelay(host.log.stalledMs, nowMs);
    host.tick(this.#diskTimeout.factor);
    this.core.groupUpgrades.tick();
    this.core.keySweeps.tick();
    this.core.cache.tick();
    this.core.checkpoints.limitDirtyRows();
    this.core.checkpointGate.wakeAll();
    leadershipLog.flush();
    digests.tick();
    changes.tick();
    orders.tick();
    reports.tick(nowMs);
    driving.tick(nowMs);
    if (nowMs < this.#nextSweepMs) return;
    this.#nextSweepMs = nowMs + SWEEP_MS;
    this.#sweep(nowMs);
  }

  #heartbeat(nowMs: number): void {
    const { config, env, store, view, damaged, neighbours, transport, liveness, placement, condition } =
      this.core;
    this.#nextHeartbeatMs = nowMs + config.limits.peerHeartbeatMs;
    // Followers assume that a message that arrives after this heartbeat was also created after it: see freshness.ts.
    this.core.host.frames.send();
    this.#sequence += 1;
    const leadsPlacement = placement?.isCurrentLeader === true && placement.divergence === undefined;
    if (leadsPlacement) liveness.notePlacementLeader();
    const heartbeat: pb.NodeHeartbeat.$Properties = {
      incarnation: store.incarnation,
      wallClockMs: Math.floor(env.clock.wallMs()),
      sequence: this.#sequence,
      placementRevision: view.revision,
      damagedGroups: [...damaged.keys()],
      sentMs: Math.max(1, Math.floor(nowMs)),
      quick: liveness.hasQuickPeer(),
      ...heartbeatFields(condition),
      leadsPlacement,
    };
    for (const node of neighbours.peers)
      transport.send(node, {
        heartbeat: { ...heartbeat, ...liveness.echoTo(node), ...this.core.oldCopies.heartbeatTo(node) },
      });
  }

  #sweep(nowMs: number): void {
    const { store, condition, digests, membership, checkpoints, leadership, disk, outbox } = this.core;
    void store.peerBootIds.flush();
    digests.sweep();
    outbox.sweep();
    membership.queryMembership(nowMs);
    leaveJointWithoutLostNodes(this.core.host.replicas(), this.core.view);
    this.core.requests.sweep();
    this.core.floor.sweep();
    this.core.groupUpgrades.sweep();
    this.core.keySweeps.findGroups();
    this.core.sizes.sweep();
    this.core.logReaders.sweep(nowMs);
    if (disk.mayCompact) checkpoints.sweep();
    this.#sweeps += 1;
    this.core.compactions.sweep(nowMs);
    if (disk.full || this.core.compactions.isRunning) checkpoints.abandonScrub();
    else if (!this.core.background.isBusy || this.#sweeps % BUSY_SLOWDOWN === 0) checkpoints.scrubStep();
    if (condition.lowOnDisk || this.core.floor.yieldsLeadership || condition.can.leads !== 'well')
      leadership.shed();
    else if (nowMs >= this.#nextSpreadMs) {
      const isUrgent = leadership.spread() && this.core.view.leaderZones.size > 0;
      this.#nextSpreadMs = nowMs + (isUrgent ? SPREAD_TO_ZONE_MS : SPREAD_MS);
    }
    leadership.bypassBrokenLinks();
    this.core.cachePressure.sample(nowMs);
    this.#reclaim(nowMs);
  }

  #reclaim(nowMs: number): void {
    const { disk, store, checkpoints } = this.core;
    const guard = {
      pieceBytes: disk.pieceBytes,
      async mayStep(): Promise<boolean> {
        // A disk that is low may fill up before the next sweep would end the scrubber's pass.
        if (disk.low) await checkpoints.releaseScrub();
        return await disk.mayStep();
      },
    };
    if (!disk.full) store.reclaim(nowMs, guard);
    else if (disk.mayCompact)
      store.reclaimAll(nowMs, store.log.submittedBytes + checkpoints.completed, guard);
  }
}
