/**
 * Determines this node's condition at every tick, and logs each fault when it begins and ends. This is the only place that judges
 * the node's own disk, clock and speed.
 */
import { hasFault, type StatedCondition } from '../../../rules/cluster/node-condition.js';
import {
  type Capabilities,
  capabilitiesOf,
  HEALTHY,
  type NodeFaultReason,
} from '../../../rules/cluster/node-faults.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { NodeView } from '../node-view.js';
import type { NodeCondition } from '../peers/node-condition.js';
import type { DiskSpace } from './disk-space.js';
import { SyncProbe } from './sync-probe.js';

/** A disk is slow if a sync takes this long, and `SLOW_FACTOR` times as long as at some peer. A peer's time may be a tick too low. */
const SLOW_SYNC_MS = 300;
const SLOW_FACTOR = 3;
const SLOWER_MS = 6_000;
/** A slow disk counts as slow for this long after it has recovered, so that leaderships do not swing back and forth. */
const RECOVERED_MS = 20_000;
/** A peer that has just started connects to the nodes one after another, so a broken link counts only after this time. */
const BROKEN_LINK_MS = 4_000;
/** After a pause of all nodes, each seems slower than its peers until new heartbeats arrive, so only a lasting slowness is logged. */
const SLOW_LOGGED_MS = 2_000;

const canForward = ({ stopping, can }: NodeCondition): boolean => !stopping && can.forwards !== 'badly';

export class OwnCondition {
  readonly #probe: SyncProbe;
  /** When each present fault began, on the monotonic clock. */
  readonly #since = new Map<NodeFaultReason, number>();
  /** The present faults whose beginning was logged. */
  readonly #logged = new Set<NodeFaultReason>();
  /** When the disk was last about as fast as those of its peers. */
  #keptUpMs = 0;
  #slowUntilMs = Number.NEGATIVE_INFINITY;
  /** When this node last reached as many nodes as each peer that can forward calls. */
  #connectedMs = Number.NEGATIVE_INFINITY;
  #can = HEALTHY;
  #stated: Omit<StatedCondition, 'shouldLead'> = {
    canAcknowledge: true,
    faults: [],
    syncMs: 0,
    unreachable: [],
    clockDiffers: [],
    clockAgrees: [],
  };

  constructor(
    private readonly node: Pick<NodeView, 'config' | 'env' | 'liveness' | 'stopping' | 'floor'>,
    private readonly store: Pick<NodeStore, 'log' | 'probe'>,
    private readonly disk: Pick<DiskSpace, 'low' | 'full' | 'exhausted'>,
    private readonly neighbours: { readonly peers: readonly string[] },
  ) {
    this.#probe = new SyncProbe(node.env, node.config.limits.tickMs, store.probe);
  }

  get current(): NodeCondition {
    // Peers give no leadership to a node that is stopping.
    const stopping = this.node.stopping || this.node.floor.yieldsLeadership;
    const stated = {
      ...this.#stated,
      shouldLead: this.#can.leads === 'well' && !this.disk.low && !stopping,
    };
    return { lowOnDisk: this.disk.low, stopping, can: this.#can, stated };
  }

  /** For the path of a command, on which `current` would allocate. */
  get can(): Capabilities {
    return this.#can;
  }

  tick(nowMs: number): void {
    const { liveness } = this.node;
    this.#probe.tick(nowMs, this.store.log.stalledMs);
    const { syncMs, isLogStalled, hangs } = this.#probe;
    if (syncMs < SLOW_SYNC_MS || !this.#hasFasterPeer(syncMs)) this.#keptUpMs = nowMs;
    // When all disks slow down together, the nodes notice it at different moments, so the difference must last.
    else if (isLogStalled || nowMs - this.#keptUpMs >= SLOWER_MS) this.#slowUntilMs = nowMs + RECOVERED_MS;
    this.#note('disk-hung', hangs, nowMs);
    this.#note('disk-slow', !hangs && nowMs < this.#slowUntilMs, nowMs);
    this.#note('disk-exhausted', this.disk.exhausted, nowMs);
    this.#note('disk-full', this.disk.full, nowMs);
    this.#note('clock', liveness.clocks.isOwnSuspect(), nowMs);
    this.#note('node-slow', liveness.isSlowAlone(), nowMs);
    const { peers } = this.neighbours;
    const unreachable = peers.filter((peer) => !liveness.isInContact(peer));
    const faults = [...this.#since].map(([reason, sinceMs]) => ({
      reason,
      forMs: Math.round(nowMs - sinceMs),
    }));
    this.#can = capabilitiesOf({ faults });
    this.#stated = {
      canAcknowledge: this.#can.acknowledges !== 'nothing',
      faults,
      syncMs,
      unreachable,
      clockDiffers: peers.filter((peer) => liveness.clocks.disagrees(peer)),
      clockAgrees: peers.filter((peer) => liveness.clocks.agrees(peer)),
    };
    const reachesMore = (peer: NodeCondition): boolean =>
      (peer.stated?.unreachable.length ?? peers.length) < unreachable.length;
    if (unreachable.length === 0 || !this.#reachablePeers().filter(canForward).some(reachesMore))
      this.#connectedMs = nowMs;
  }

  /**
   * Whether a caller that cannot route by itself should use another node: this one does not forward well or cannot reach every
   * leader, and a reachable peer is better off.
   */
  get hasBetterPeer(): boolean {
    const missed = this.#stated.unreachable.length;
    if (missed > 0 && this.node.env.clock.monotonicMs() - this.#connectedMs > BROKEN_LINK_MS) return true;
    const own = this.current;
    // If the fit peers cannot reach each other, only this node can forward to all leaders.
    const isBetter = ({ can, stopping, stated }: NodeCondition): boolean =>
      can.forwards === 'well' &&
      !stopping &&
      (!canForward(own) || (stated?.unreachable.length ?? 0) <= missed);
    return own.can.forwards !== 'well' && this.#reachablePeers().some(isBetter);
  }

  #reachablePeers(): NodeCondition[] {
    const { liveness } = this.node;
    return this.neighbours.peers
      .filter((peer) => liveness.isReachable(peer))
      .map((peer) => liveness.conditionOf(peer));
  }

  #hasFasterPeer(syncMs: number): boolean {
    const { tickMs } = this.node.config.limits;
    return this.#reachablePeers().some(
      ({ stated }) =>
        stated && !hasFault(stated, 'disk-hung') && syncMs >= SLOW_FACTOR * (stated.syncMs + tickMs),
    );
  }

  #note(reason: NodeFaultReason, isPresent: boolean, nowMs: number): void {
    const sinceMs = this.#since.get(reason) ?? nowMs;
    if (isPresent) this.#since.set(reason, sinceMs);
    else this.#since.delete(reason);
    // disk-space.ts logs its stages with their figures.
    if (reason === 'disk-full' || reason === 'disk-exhausted' || isPresent === this.#logged.has(reason))
      return;
    const { log } = this.node.env;
    if (!isPresent) {
      this.#logged.delete(reason);
      log.info({ reason }, 'a fault of this node has ended');
    } else if (reason !== 'node-slow' || nowMs - sinceMs >= SLOW_LOGGED_MS) {
      this.#logged.add(reason);
      log.warn({ reason, syncMs: this.#probe.syncMs }, 'this node is unfit to lead');
    }
  }
}
