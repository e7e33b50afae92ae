/**
 * Prepares a node's replicas for a sale that is about to open: it loads the runs into the cache, and wakes the groups. It only reads,
 * so no replicated state depends on it.
 *
 * The index of a line has the first and last opening of each run, and the state machine reports later changes. A run's own row is read
 * only if it lies between the two, or if the run was published below cluster level 29.
 */
import { describe } from '../../../env/describe.js';
import type { Timer } from '../../../env/env.js';
import { DAY_MS } from '../../../rules/dates.js';
import type { RoomSettings } from '../../../rules/orders/rooms.js';
import type { BucketId } from '../../../store/state/bucket.js';
import type { RowCache } from '../../../store/state/row-cache.js';
import { runBucket } from '../../../store/tickets/buckets.js';
import type { RunDate } from '../../../store/tickets/runs/line-index.js';
import type { SaleTimes } from '../../../store/tickets/runs/sale-times.js';
import type { TicketState } from '../../../store/tickets/ticket-state.js';
import type { TicketReplica } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';
import { haltIfUnreadable } from '../replica/unreadable.js';
import { type BackgroundPace, BUSY_SLOWDOWN } from '../state/background-pace.js';
import type { ReplicaRegistry } from './replica-registry.js';

/** How long before an opening its runs are loaded, and its groups are woken. */
const LOAD_AHEAD_MS = 30_000;
const WAKE_AHEAD_MS = 3_000;
/** The most runs that one step loads, and the most whose sale times it reads. Either takes a few milliseconds. */
const STEP_RUNS_MAX = 50;
const PAUSE_MS = { working: 100, idle: 1_000 } as const;
/** The part of the cache that may be loaded within `LOAD_AHEAD_MS`, so that the runs that are selling now stay in memory. */
const CACHE_FRACTION = 0.5;
/** A train that left its origin this long ago is assumed to have no opening left at any stop. */
const DEPARTED_MS = 3 * DAY_MS;

/** The coming openings of one state machine's runs. All times are milliseconds since the epoch. */
class GroupOpenings {
  /** The runs whose sale times have not been read yet. */
  readonly unread: Iterator<[BucketId, RunDate]>;
  readonly toLoad = new Set<BucketId>();
  /** The openings whose runs have been added to `toLoad`. */
  readonly imminent = new Set<number>();
  /** The next opening of each run, apart from the imminent ones. */
  readonly #later = new Map<BucketId, number>();
  /** A lower bound of the times in `#later`. */
  #earliestMs = Infinity;
  /** The serial numbers of the waiting rooms whose runs have been added to `toLoad`. */
  #rooms: readonly number[] = [];

  constructor(
    private readonly state: TicketState,
    wallMs: () => number,
  ) {
    const nowMs = wallMs();
    const isKnown = ({ firstOpeningMs }: RunDate): boolean => (firstOpeningMs ?? 0) > nowMs;
    for (const [bucket, run] of this.#runs((_, each) => isKnown(each)))
      this.note(bucket, { opensMs: [run.firstOpeningMs!] }, nowMs);
    this.unread = this.#runs(
      (_, run) => !isKnown(run) && (run.lastOpeningMs || run.dayStartMs + DEPARTED_MS) > wallMs(),
    );
    state.onSaleTimes = ({ bucket, sale }) => this.note(bucket, sale, wallMs());
  }

  get nextMs(): number {
    return Math.min(this.#earliestMs, ...this.imminent);
  }

  /** Records the run's first opening after `afterMs`. Each stop may have its own. */
  note(bucket: BucketId, sale: Pick<SaleTimes, 'opensMs'> | undefined, afterMs: number): void {
    const opensMs = Math.min(...(sale?.opensMs ?? []).filter((ms) => ms > afterMs));
    if (opensMs === Infinity) this.#later.delete(bucket);
    else this.#later.set(bucket, opensMs);
    this.#earliestMs = Math.min(this.#earliestMs, opensMs);
  }

  /** @param rooms The waiting rooms that open within `LOAD_AHEAD_MS`. */
  advance(nowMs: number, rooms: readonly RoomSettings[]): void {
    for (const { serial, line, date, opensMs } of rooms) {
      if (this.#rooms.includes(serial)) continue;
      for (const [bucket] of this.#runs((name, run) => run.date === date && (line ?? name) === name))
        this.#expect(bucket, opensMs);
    }
    this.#rooms = rooms.map(({ serial }) => serial);
    if (this.#earliestMs <= nowMs + LOAD_AHEAD_MS) {
      this.#earliestMs = Infinity;
      for (const [bucket, opensMs] of this.#later) {
        if (opensMs > nowMs + LOAD_AHEAD_MS) this.#earliestMs = Math.min(this.#earliestMs, opensMs);
        else if (this.#later.delete(bucket)) this.#expect(bucket, opensMs);
      }
    }
    for (const opensMs of this.imminent) if (opensMs < nowMs) this.imminent.delete(opensMs);
  }

  #expect(bucket: BucketId, opensMs: number): void {
    this.toLoad.add(bucket);
    this.imminent.add(opensMs);
  }

  *#runs(isWanted: (line: string, run: RunDate) => boolean): Generator<[BucketId, RunDate]> {
    const { state } = this;
    for (const line of state.groupLines.names)
      for (const { name, dates } of state.line(line).trains.values())
        for (const run of dates.values()) {
          if (!isWanted(line, run)) continue;
          const bucket = runBucket(line, name, run.date);
          if (state.owns(bucket)) yield [bucket, run];
        }
  }
}

export class Preloader {
  /** When the next waiting room or sale of a local run opens, in milliseconds since the epoch. Undefined if none is known. */
  nextOpeningMs: number | undefined;
  /** A split or a snapshot replaces a replica's state machine, whose sale times are then read again. */
  readonly #groups = new WeakMap<TicketState, GroupOpenings>();
  #timer: Timer | undefined;
  #readsLeft = 0;
  #loadsLeft = 0;
  #bytesLeft = 0;
  #bytesRenewMs = Number.NEGATIVE_INFINITY;
  #isLoadingIndexes = false;

  constructor(
    private readonly node: Pick<NodeView, 'env' | 'host' | 'view'>,
    private readonly registry: Pick<ReplicaRegistry, 'tickets'>,
    private readonly cache: Pick<RowCache, 'bytesMax' | 'targetBytes' | 'resize'>,
    private readonly background: Pick<BackgroundPace, 'isBusy'>,
  ) {}

  start(): void {
    this.#step();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #step(): void {
    const { env, host, view } = this.node;
    const nowMs = env.clock.wallMs();
    this.#readsLeft = STEP_RUNS_MAX;
    this.#loadsLeft = STEP_RUNS_MAX;
    if (env.clock.monotonicMs() >= this.#bytesRenewMs) {
      this.#bytesRenewMs = env.clock.monotonicMs() + LOAD_AHEAD_MS;
      this.#bytesLeft = this.cache.bytesMax * CACHE_FRACTION;
    }
    const rooms = view.rooms.filter(({ opensMs }) => opensMs > nowMs);
    const imminent = rooms.filter(({ opensMs }) => opensMs <= nowMs + LOAD_AHEAD_MS);
    let nextMs = Math.min(...rooms.map(({ opensMs }) => opensMs));
    for (const { group } of host.replicas()) {
      const replica = this.registry.tickets(group)?.replica;
      if (replica === undefined || replica.closed) continue;
      try {
        nextMs = Math.min(nextMs, this.#prepare(replica, nowMs, imminent));
      } catch (error) {
        if (!haltIfUnreadable(replica, error))
          env.log.warn({ group, error: describe(error) }, 'preloading a run failed');
      }
    }
    const loadedBytes = this.cache.bytesMax * CACHE_FRACTION - this.#bytesLeft;
    this.cache.resize(Math.max(this.cache.targetBytes, loadedBytes / CACHE_FRACTION));
    this.nextOpeningMs = nextMs === Infinity ? undefined : nextMs;
    const isWorking = this.#readsLeft === 0 || this.#loadsLeft === 0 || this.#isLoadingIndexes;
    // Loads do not give way, because the sale that is about to open would have to make them itself.
    const workingMs = PAUSE_MS.working * (this.background.isBusy && this.#loadsLeft > 0 ? BUSY_SLOWDOWN : 1);
    this.#timer = env.clock.after(isWorking ? workingMs : PAUSE_MS.idle, () => this.#step());
  }

  /** @returns The time of the group's next opening, or Infinity. */
  #prepare(replica: TicketReplica, nowMs: number, rooms: readonly RoomSettings[]): number {
    const openings = this.#openingsOf(replica);
    if (openings === undefined) return Infinity;
    const { state } = replica.machine;
    for (; this.#readsLeft > 0; this.#readsLeft -= 1) {
      const next = openings.unread.next();
      if (next.done === true) break;
      const [bucket] = next.value;
      openings.note(bucket, state.runs.saleTimesOf(bucket), nowMs);
    }
    openings.advance(nowMs, rooms);
    for (const bucket of openings.toLoad) {
      if (this.#loadsLeft === 0) break;
      this.#loadsLeft -= 1;
      openings.toLoad.delete(bucket);
      if (!state.owns(bucket)) continue; // a split in progress has moved the run
      // A run without a valid index stays on disk, because rebuilding the index reads all its rows.
      if (this.#bytesLeft > 0) this.#bytesLeft -= state.runs.open(bucket, 'orders')?.shrink() ?? 0;
      openings.note(bucket, state.runs.saleTimesOf(bucket), nowMs + LOAD_AHEAD_MS);
    }
    const { nextMs } = openings;
    if (replica.isLeader && nextMs <= nowMs + WAKE_AHEAD_MS) replica.activate();
    return nextMs;
  }

  /** @returns undefined until the indexes of the group's lines are loaded. One group loads them at a time. */
  #openingsOf(replica: TicketReplica): GroupOpenings | undefined {
    const { state } = replica.machine;
    const known = this.#groups.get(state);
    if (known !== undefined) return known;
    const missing = state.missingResident();
    if (missing.length === 0) {
      const openings = new GroupOpenings(state, () => this.node.env.clock.wallMs());
      this.#groups.set(state, openings);
      return openings;
    }
    if (this.#isLoadingIndexes) return undefined;
    this.#isLoadingIndexes = true;
    const done = (): void => {
      this.#isLoadingIndexes = false;
    };
    replica.load(missing).then(done, done); // a load that finds corrupt rows halts the replica by itself
    return undefined;
  }
}
