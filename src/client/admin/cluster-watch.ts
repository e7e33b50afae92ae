/** Probes the nodes continuously, so that a service process or a gateway knows whether it is ready, and which nodes it cannot use. */
import type { Clock, Env, Timer } from '../../env/env.js';
import type { RailkvError } from '../../proto/errors.js';
import type { ClusterApi } from '../api.js';

/** The pause between two rounds of probes. It is shorter while a node fails, so that its return is noticed soon. */
const PAUSE_MS = { calm: 2_000, failing: 500 } as const;
/** A node is lost once its probes have failed for this long, so that a restart or one slow response does not count. */
const LOST_MS = 4_000;
/**
 * Timeouts count only from the last stall of this process, because an overloaded process times out before it reads the responses. It would
 * otherwise refuse all requests although the nodes are healthy. After this long, a node is lost in any case.
 */
const STALLED_LOST_MS = 30_000;
/** This process has stalled if a timer of this length takes twice as long. */
const TICK_MS = 500;

export interface LostNode {
  readonly nodeId: string;
  readonly address: string;
  readonly error: RailkvError;
}

export class ClusterWatch {
  /** The nodes that this process cannot use. */
  lost: readonly LostNode[] = [];
  /** Why this process can use no node, or undefined if it can use one. */
  notReady: string | undefined;
  /** For each failing node, when its first failed probe began, in monotonic milliseconds. */
  #failingSinceMs = new Map<string, number>();
  /** When a round of probes last ended during which this process stalled. */
  #stalledMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(
    private readonly cluster: Pick<ClusterApi, 'probe'>,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {}

  /** Call it once the client has connected. The process counts as ready until the probes show otherwise. */
  start(): void {
    const pauseMs = this.#failingSinceMs.size === 0 ? PAUSE_MS.calm : PAUSE_MS.failing;
    if (!this.#stopped) this.#timer = this.env.clock.after(pauseMs, () => void this.#probe());
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  async #probe(): Promise<void> {
    const { clock, log } = this.env;
    const beganMs = clock.monotonicMs();
    const endStallCheck = beginStallCheck(clock);
    const probes = await this.cluster.probe();
    const nowMs = clock.monotonicMs();
    if (endStallCheck()) this.#stalledMs = nowMs;
    if (this.#stopped) return;
    const failing = probes.flatMap(({ error, ...node }) => (error ? [{ ...node, error }] : []));
    const sinceMs = ({ nodeId }: LostNode): number => this.#failingSinceMs.get(nodeId) ?? beganMs;
    const wasForeign = this.lost.some(isForeign);
    const isLost = (node: LostNode): boolean => {
      if (isForeign(node) || this.lost.some(({ nodeId }) => nodeId === node.nodeId)) return true;
      const isInDoubt = node.error.reason === 'DEADLINE_EXCEEDED' && nowMs - this.#stalledMs < LOST_MS;
      return nowMs - sinceMs(node) >= (isInDoubt ? STALLED_LOST_MS : LOST_MS);
    };
    this.lost = failing.filter(isLost);
    this.#failingSinceMs = new Map(failing.map((node) => [node.nodeId, sinceMs(node)]));
    const notReady = this.lost.length === probes.length ? whyNotReady(this.lost) : undefined;
    if (notReady !== undefined && (this.notReady === undefined || this.lost.some(isForeign) !== wasForeign))
      log.warn({ why: notReady }, 'lost the cluster');
    if (notReady === undefined && this.notReady !== undefined) log.info({}, 'reached the cluster again');
    this.notReady = notReady;
    this.start();
  }
}

/** Returns a function that ends the check, and reports whether this process has stalled since its beginning. */
function beginStallCheck(clock: Clock): () => boolean {
  let tickMs = clock.monotonicMs();
  let hasStalled = false;
  const check = (): boolean => {
    const nowMs = clock.monotonicMs();
    hasStalled ||= nowMs - tickMs > 2 * TICK_MS;
    tickMs = nowMs;
    return hasStalled;
  };
  const tick = (): void => {
    if (!check()) timer = clock.after(TICK_MS, tick);
  };
  let timer = clock.after(TICK_MS, tick);
  return () => {
    timer.cancel();
    return check();
  };
}

export const isForeign = ({ error }: LostNode): boolean => error.reason === 'WRONG_CLUSTER';

function whyNotReady(lost: readonly LostNode[]): string | undefined {
  const foreign = lost.find(isForeign);
  if (foreign === undefined) return lost[0] && `no node can be used: ${lost[0].error.message}`;
  return `another cluster, ${foreign.error.metadata['cluster'] ?? 'whose id is unknown'}, responds at ${foreign.address}: if it is a restored cluster that replaces the old one, restart this process (services need its id in services.clusterId), and otherwise correct the addresses`;
}
