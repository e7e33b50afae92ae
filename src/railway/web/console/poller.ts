/**
 * Polls the cluster for the console and its metrics, and keeps the recent history in memory. Pages only read the results, so the nodes
 * get the same calls from one viewer as from a hundred.
 */
import type { RailkvClient } from '../../../client/index.js';
import type { Timer } from '../../../env/env.js';
import { ifAvailable } from '../../../health/placement.js';
import { withoutBuyers } from '../../../health/processes/outbox.js';
import { type Rates, ratesBetween, type Sample, sampleNodes } from '../../../health/rates.js';
import { RoomCheck } from '../../../health/sales/room-openings.js';
import { askStatus, type ClusterStatus, statusOf } from '../../../health/status.js';
import type { Gateway } from '../gateway.js';
import { type Change, changesBetween } from './events.js';
import { type Reading, SharedRead } from './shared-read.js';

/** The pause between two samples of the traffic counters, which are cheap to read. */
const TRAFFIC_MS = 2_000;
/**
 * The pause between two polls of the status: while the cluster is changing, while a viewer has a page open, and otherwise. The
 * cost of a poll grows with the number of groups.
 */
const STATUS_MS = { changing: 1_000, watched: 5_000, unwatched: 7_500 } as const;
/** The console counts as watched for this long after a request. */
const WATCHED_MS = 15_000;
const TICK_MS = 500;
export const HISTORY_MS = 15 * 60_000;
const EVENTS_MAX = 100;

/** The timeout of one call to a node. It is short, because a poll must find out quickly that a node is unresponsive. */
export const CALL = { timeoutMs: 2_000 } as const;

export interface TrafficPoint {
  /** The wall-clock time of the sample. */
  readonly atMs: number;
  /** The rates of all nodes together, or undefined if the cluster did not respond. */
  readonly rates: Rates['all'] | undefined;
  /** True if some node did not respond. */
  readonly isDegraded: boolean;
}

export interface ClusterEvent extends Change {
  /** The wall-clock time of the poll that found the change. */
  readonly atMs: number;
}

export class ClusterPoller {
  readonly #status: SharedRead<ClusterStatus>;
  readonly #traffic: SharedRead<Rates | undefined>;
  readonly #roomCheck = new RoomCheck();
  #history: TrafficPoint[] = [];
  #events: ClusterEvent[] = [];
  #sample: Sample | undefined;
  /** True if the traffic samples show that a node or a leader has changed since the last poll of the status began. */
  #hasChanged = false;
  #watchedAtMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>) {
    this.#status = new SharedRead(gateway.clock, () => this.#readStatus());
    this.#traffic = new SharedRead(gateway.clock, () => this.#readTraffic());
  }

  get status(): Reading<ClusterStatus> {
    return this.#status.latest;
  }

  /** The rates between the last two samples. */
  get traffic(): Reading<Rates | undefined> {
    return this.#traffic.latest;
  }

  /** The samples of the last 15 minutes, oldest first. */
  get history(): readonly TrafficPoint[] {
    return this.#history;
  }

  /** The latest changes, newest first. */
  get events(): readonly ClusterEvent[] {
    return this.#events;
  }

  start(): void {
    this.stop();
    this.#timer = this.gateway.clock.after(TICK_MS, () => this.start());
    this.#poll(this.#traffic, TRAFFIC_MS);
    this.#poll(this.#status, this.#statusPauseMs());
  }

  /** Starts no more polls. A poll in progress ends when the client is closed. */
  stop(): void {
    this.#timer?.cancel();
  }

  /** Records that a page is being viewed, which makes the polls more frequent. The first viewer waits briefly for a fresh status. */
  async watch(): Promise<void> {
    const isFirst = !this.#isWatched();
    this.#watchedAtMs = this.gateway.clock.monotonicMs();
    if (isFirst) await this.#status.refreshBriefly(STATUS_MS.watched);
  }

  #isWatched(): boolean {
    return this.gateway.clock.monotonicMs() - this.#watchedAtMs < WATCHED_MS;
  }

  #statusPauseMs(): number {
    if (!this.#isWatched()) return this.#hasChanged ? STATUS_MS.watched : STATUS_MS.unwatched;
    const status = this.status.value;
    const isMoving = status !== undefined && (ifAvailable(status.placement)?.operators ?? 0) > 0;
    if (!this.#hasChanged && !isMoving) return STATUS_MS.watched;
    // Each group adds a millisecond, so that a large cluster is not polled harder just when it is repairing itself.
    return Math.min(STATUS_MS.watched, STATUS_MS.changing + (status?.view.groups.length ?? 0));
  }

  #poll(read: SharedRead<unknown>, pauseMs: number): void {
    if (read.isRunning) return;
    read
      .refresh(pauseMs)
      .catch((error: unknown) => this.gateway.log.error({ err: error }, 'poll of the cluster failed'));
  }

  async #readStatus(): Promise<ClusterStatus> {
    this.#hasChanged = false;
    const status = await askStatusWithoutBuyers(this.gateway.railkv, this.#roomCheck);
    const { value: before } = this.#status.latest;
    const atMs = this.gateway.clock.wallMs();
    const changes = before === undefined ? [] : changesBetween(before, status);
    this.#events = [...changes.map((change) => ({ ...change, atMs })).reverse(), ...this.#events].slice(
      0,
      EVENTS_MAX,
    );
    return status;
  }

  async #readTraffic(): Promise<Rates | undefined> {
    const before = this.#sample;
    let sample: Sample | undefined;
    try {
      sample = await sampleNodes(this.gateway.railkv);
    } finally {
      if (shapeOf(before) !== shapeOf(sample)) this.#hasChanged = true;
      if (sample === undefined) this.#record(undefined);
      this.#sample = sample;
    }
    if (before === undefined) return undefined;
    const rates = ratesBetween(before, sample);
    this.#record(rates);
    return rates;
  }

  #record(rates: Rates | undefined): void {
    const atMs = this.gateway.clock.wallMs();
    // Points from the future are dropped, so that the history stays in order after the wall clock was set back.
    const kept = this.#history.filter((point) => point.atMs > atMs - HISTORY_MS && point.atMs < atMs);
    this.#history = [...kept, { atMs, rates: rates?.all, isDegraded: rates?.silent.length !== 0 }];
  }
}

/** Summarises which nodes respond and how many groups each leads and hosts. */
const shapeOf = (sample: Sample | undefined): string =>
  [...(sample?.nodes.values() ?? [])]
    .map((node) => `${node.nodeId} ${node.incarnation} ${node.groupsLed} ${node.groupsHosted}`)
    .join();

async function askStatusWithoutBuyers(railkv: RailkvClient, roomCheck: RoomCheck): Promise<ClusterStatus> {
  const { view, placement } = await askStatus(railkv, CALL, { roomCheck });
  return statusOf(withoutBuyers(view), placement);
}
