/** What one group owes of one kind, on its way to followers: each order as soon as its last change could be answered, and again for
 *  as long as it owes. It keeps what is in hand, and how far it has looked; the machine keeps the rest. */
import type { Clock } from '../../../env/env.js';
import type { LogIndex } from '../../../raft/ids.js';
import type { BucketId, RowKey } from '../../../store/bucket.js';
import {
  listOwed,
  type OwedOrder,
  owedOrder,
  owedOrders,
  runsToList,
} from '../../../store/tickets/owed-reads.js';
import type { TicketMachine } from '../../../store/tickets/ticket-machine.js';
import type { TicketReplica } from '../commands/proposals.js';
import { haltIfUnreadable } from '../replica/unreadable.js';
import type { Follower, Followers, Kind } from './followers.js';

/** Without a result for so long, an order is given away again. */
export const AGAIN_MS = 60_000;
/** A follower whose stream broke may be back by then, still busy with what it had. */
const LOST_MS = 1_000;
/** Orders that a group gives away before others have their turn. */
const TURN = 64;
/** The runs whose older orders are listed in one turn. There are few, so that sales go on. */
const LISTED_RUNS_MAX = 2;

const WIRE: Readonly<Record<Kind, number>> = { money: 1, messages: 2 };

/** Why a turn ended. */
export type Rest = 'nothing to do' | 'no room' | 'turn over';

interface Given {
  readonly run: BucketId;
  readonly key: RowKey;
  readonly follower: Follower;
  readonly takeBack: () => void;
  /** Monotonic. */
  untilMs: number;
  /** Since it was given. */
  hasChanged: boolean;
}

interface Returned {
  readonly run: BucketId;
  readonly key: RowKey;
  readonly tried?: Follower;
}

export class HandOut {
  #machine: TicketMachine | undefined;
  /** Up to this change, all that owe were given away once. */
  #after = 0;
  /** As of the last pass over those that were tried and still owe. */
  #afterThen = 0;
  #pass: { at: number; readonly until: number } | undefined;
  #nextPassMs: number;
  readonly #given = new Map<string, Given>();
  #returned: Returned[] = [];
  #isListing = false;
  /** When the listing of each run began, oldest first. */
  readonly #listedMs = new Map<BucketId, number>();

  constructor(
    readonly kind: Kind,
    readonly replica: TicketReplica,
    private readonly followers: Followers,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    /** There may be more to give away. */
    private readonly stirred: (handOut: HandOut) => void,
  ) {
    this.#nextPassMs = clock.monotonicMs() + AGAIN_MS;
  }

  /** Gives away what it can, up to a turn's share. */
  advance(): Rest {
    try {
      return this.#advance();
    } catch (error) {
      if (!haltIfUnreadable(this.replica, error)) throw error;
      return 'nothing to do';
    }
  }

  #advance(): Rest {
    const { replica, kind, followers } = this;
    if (!replica.isCurrentLeader || replica.divergence !== undefined) {
      this.end();
      return 'nothing to do';
    }
    if (this.#machine !== replica.machine) this.#beginAnew(replica.machine);
    const { answerable } = replica.raft;
    for (let left = TURN; left > 0; left -= 1) {
      if (!followers.hasRoom(kind)) return 'no room';
      if (!this.#giveReturned(answerable) && !this.#giveFresh(answerable)) {
        this.#list();
        const rest = this.#tryAgain(answerable);
        return rest === 'nothing to do' && this.#returned.length > 0 ? 'no room' : rest;
      }
    }
    return 'turn over';
  }

  /** About every second. */
  sweep(): void {
    const nowMs = this.clock.monotonicMs();
    for (const [name, { run, key, follower, untilMs, takeBack }] of this.#given) {
      if (untilMs > nowMs) continue;
      takeBack();
      this.#given.delete(name);
      this.#returned.push({ run, key, tried: follower });
    }
    if (this.#returned.length > 0 || nowMs >= this.#nextPassMs || this.#pass !== undefined)
      this.stirred(this);
  }

  /** This node leads the group no more, or is about to forget it. */
  end(): void {
    for (const { takeBack } of this.#given.values()) takeBack();
    this.#given.clear();
    this.#returned = [];
    this.#machine = undefined;
  }

  #beginAnew(machine: TicketMachine): void {
    this.#machine = machine;
    this.#after = 0;
    this.#afterThen = 0;
    this.#pass = undefined;
    this.#listedMs.clear();
  }

  /** One that only somebody else shall have, who has no room now, holds up no other. */
  #giveReturned(answerable: LogIndex): boolean {
    for (const [at, returned] of this.#returned.entries()) {
      const owed = this.#machine && owedOrder(this.#machine, this.kind, returned);
      const isDue = owed !== undefined && owed.index <= answerable; // else it owes no more, or is fresh soon
      if (isDue && !this.#give(owed, returned.tried)) continue;
      this.#returned.splice(at, 1);
      return true;
    }
    return false;
  }

  #giveFresh(answerable: LogIndex): boolean {
    for (;;) {
      const owed = this.#next(this.#after);
      if (owed === undefined || owed.index > answerable) return false;
      this.#after = owed.number;
      const given = this.#given.get(nameOf(owed));
      if (given === undefined) {
        this.#give(owed);
        return true;
      }
      given.hasChanged = true;
    }
  }

  /** Those that were tried and still owe, one after the other, with room that nothing fresh needs. */
  #tryAgain(answerable: LogIndex): Rest {
    const nowMs = this.clock.monotonicMs();
    if (this.#pass === undefined) {
      if (nowMs < this.#nextPassMs) return 'nothing to do';
      this.#nextPassMs = nowMs + AGAIN_MS;
      this.#pass = { at: 0, until: this.#afterThen };
      this.#afterThen = this.#after;
    }
    const pass = this.#pass;
    for (let left = TURN; left > 0; left -= 1) {
      const owed = this.#next(pass.at);
      if (owed === undefined || owed.number > pass.until) {
        this.#pass = undefined;
        return 'nothing to do';
      }
      if (!this.followers.hasRoomToTryAgain(this.kind)) return 'no room';
      pass.at = owed.number;
      if (owed.index <= answerable && !this.#given.has(nameOf(owed))) this.#give(owed);
    }
    return 'turn over';
  }

  #next(after: number): OwedOrder | undefined {
    return this.#machine && owedOrders(this.#machine, this.kind, after, 1)[0];
  }

  /** @returns whether somebody took it */
  #give(owed: OwedOrder, tried?: Follower): boolean {
    const name = nameOf(owed);
    const follower = this.followers.choose(this.kind, name, tried);
    if (follower === undefined) return false;
    const { run, key, buyer, order, sinceMs } = owed;
    const again = tried !== undefined || sinceMs <= this.followers.goneMs;
    const takeBack = follower.give(
      { kind: WIRE[this.kind], buyer, order, sinceMs, again },
      { done: () => this.#done(name), lost: (orderly) => this.#lost(name, orderly) },
    );
    const untilMs = this.clock.monotonicMs() + AGAIN_MS;
    this.#given.set(name, { run, key, follower, takeBack, untilMs, hasChanged: false });
    return true;
  }

  /** What has come to owe something else meanwhile is given away at once; the rest has been tried. */
  #done(name: string): void {
    const given = this.#given.get(name);
    this.#given.delete(name);
    if (given?.hasChanged !== true) return;
    this.#returned.push({ run: given.run, key: given.key });
    this.stirred(this);
  }

  #lost(name: string, orderly: boolean): void {
    const given = this.#given.get(name);
    if (given === undefined) return;
    if (!orderly) {
      given.untilMs = this.clock.monotonicMs() + LOST_MS;
      return;
    }
    this.#given.delete(name);
    this.#returned.push({ run: given.run, key: given.key });
    this.stirred(this);
  }

  /**
   * Queues orders from before a restart, or from a queue that was evicted. They all count as fresh, so a run is not listed from its
   * beginning more often than other orders are retried.
   */
  #list(): void {
    const machine = this.#machine;
    if (this.#isListing || machine === undefined) return;
    const nowMs = this.clock.monotonicMs();
    for (const [run, ms] of this.#listedMs) {
      if (ms + AGAIN_MS > nowMs) break;
      this.#listedMs.delete(run);
    }
    const runs: BucketId[] = [];
    for (const { run, isBegun } of runsToList(machine, this.kind)) {
      if (!isBegun && this.#listedMs.has(run)) continue;
      if (!isBegun) this.#listedMs.set(run, nowMs);
      if (runs.push(run) === LISTED_RUNS_MAX) break;
    }
    if (runs.length > 0) void this.#listRuns(machine, runs);
  }

  async #listRuns(machine: TicketMachine, runs: readonly BucketId[]): Promise<void> {
    const { replica } = this;
    this.#isListing = true;
    try {
      await replica.load(machine.state.missingRuns(runs, 'orders'));
      if (machine === replica.machine) for (const run of runs) listOwed(machine, run);
      this.stirred(this);
    } catch (error) {
      // Any other error means that the replica has closed or was split, and its next machine begins again.
      haltIfUnreadable(replica, error);
    } finally {
      this.#isListing = false;
    }
  }
}

const nameOf = ({ run, key }: OwedOrder): string => `${run}\0${key}`;
