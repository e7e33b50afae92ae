/** Rows that come to a replica here whole. The leader only says that there is a snapshot; the receiver pulls it into a place of
 *  its own beside what it has, on which it goes on voting and acknowledging. Once all of it is here the replica stops for as
 *  long as its own disk takes to put it in place, and its core starts anew. The core never sees an install: it wakes up behind
 *  one. */

import { describe } from '../../../env/describe.js';
import { fail } from '../../../env/invariant.js';
import { RailkvError } from '../../../proto/errors.js';
import type { KeyRange } from '../../../proto/range-map.js';
import type { GroupId, LogIndex, ReplicaId, Term } from '../../../raft/ids.js';
import type { Message } from '../../../raft/message.js';
import type { NodeStore, Refusal } from '../../../store/node-store.js';
import type { Staged } from '../../../store/staging.js';
import type { PeerTransport } from '../../peer-transport.js';
import { carriersOf } from '../carriers.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { type Chunk, SnapshotPull } from './snapshot-pull.js';

const RETRY_MS = 1_000;
const INSTALLS_AT_ONCE = 4;
const BEGIN_ATTEMPTS_MAX = 10;
/** A new replica whose keys are still owned here is looked at again after so long, whether they are or not. */
const BLOCKED_MS = 10_000;
/** Room is looked for after so much more of a snapshot. */
const ROOM_BYTES = 16 << 20;
/** One for which there was no room is begun again after so long. */
const NO_ROOM_MS = 10_000;

export interface InstallingNode extends NodeView {
  /** Ends and opens replicas. */
  readonly roster: {
    close(replica: HostedReplica, why: RailkvError): Promise<void>;
    open(group: GroupId): HostedReplica;
  };
}

interface Wanted {
  readonly group: GroupId;
  readonly replicaId: ReplicaId;
  readonly minIndex: LogIndex;
}

export class SnapshotInstalls {
  /** Groups whose rows are coming, or are waited for. */
  readonly #groups = new Set<GroupId>();
  /** Those of them that wait for their next attempt: they hold nothing, and take nobody's place. */
  readonly #waiting = new Set<GroupId>();
  /** Attempts under way, and how to end their pulls. */
  readonly #attempts = new Set<Promise<unknown>>();
  readonly #pulls = new Set<SnapshotPull>();
  /** Groups for whose snapshot there was no room, and until when they are let be; monotonic ms. */
  readonly #noRoom = new Map<GroupId, number>();
  /** New replicas that wait until others here let go of their keys: a split is not applied yet, or a stale one not gone. */
  readonly #blocked = new Map<GroupId, { readonly range: KeyRange; readonly sinceMs: number }>();
  #stopped = false;
  /** Since the start. */
  installed = 0;

  constructor(
    private readonly node: InstallingNode,
    private readonly store: NodeStore,
    private readonly transport: Pick<PeerTransport, 'pullSnapshot'>,
  ) {}

  get groups(): ReadonlySet<GroupId> {
    return this.#groups;
  }

  isInstalling(group: GroupId): boolean {
    return this.#groups.has(group);
  }

  /** Nothing of it is under way until its next attempt. */
  isWaiting(group: GroupId): boolean {
    return this.#waiting.has(group);
  }

  /** Each that is under way needs room: also those that waited begin again only in place of others. */
  get #isFull(): boolean {
    return this.#groups.size - this.#waiting.size >= INSTALLS_AT_ONCE;
  }

  // --- a replica that is too far behind ---

  /** @returns whether the offer is taken over; when not, the core answers it. */
  offered(replica: HostedReplica, message: Message, fromNode: string): boolean {
    if (this.#groups.has(replica.group)) return true;
    const { snapshot } = message;
    const { raft } = replica;
    if (snapshot === undefined || message.term < raft.term || snapshot.index <= raft.commit) return false;
    if (holds(replica, snapshot)) return false;
    if (this.#isFull || this.#lacksRoom(replica.group)) return true; // it is offered again
    void this.#takeOver(replica, message, fromNode);
    return true;
  }

  async #takeOver(replica: HostedReplica, message: Message, fromNode: string): Promise<void> {
    const { group } = replica;
    this.#groups.add(group);
    try {
      await this.#attempt(group, this.#replace(replica, message, fromNode));
    } catch (error) {
      this.node.env.log.warn({ group, error: describe(error) }, 'snapshot not taken');
    }
    this.#groups.delete(group);
  }

  async #replace(replica: HostedReplica, message: Message, fromNode: string): Promise<void> {
    const { group, id, raft } = replica;
    const minIndex = message.snapshot?.index ?? 0;
    const tellCore = this.#keep(message, group, fromNode);
    const staged = await this.#stage(fromNode, { group, replicaId: id, minIndex }, true);
    if (this.#stopped || replica.closed) return;
    if (
      staged === undefined ||
      staged.meta.applied.index <= raft.commit ||
      holds(replica, staged.meta.applied)
    ) {
      tellCore(replica); // it caught up by itself, or the core says so
      return;
    }
    const { applied, range } = staged.meta;
    if (applied.index < minIndex) fail(`snapshot ${applied.index} of group ${group} is below ${minIndex}`);
    const groups = this.store.overlapping(group, range);
    if (groups.length > 0) throw new Overlapping(groups, range);
    const { roster } = this.node;
    await roster.close(replica, new RailkvError('NO_LEADER', 'its state is being replaced by a snapshot'));
    // Entries may have become durable since.
    const reopened = holds(replica, applied) ? roster.open(group) : await this.#install(staged, true);
    tellCore(reopened);
  }

  /** @returns how to give the offer to a core later. That takes it for a word of its leader, and then refuses votes for an election
   *  timeout: so it is dropped if its sender has gone meanwhile. One that is heard again offers again. */
  #keep(offer: Message, group: GroupId, fromNode: string): (replica: HostedReplica) => void {
    const { liveness } = this.node;
    const incarnation = liveness.incarnation(fromNode);
    return (replica) => {
      if (liveness.isAway(fromNode, group) || liveness.incarnation(fromNode) !== incarnation) return;
      replica.receive(offer, liveness.sentAfterMs(fromNode));
    };
  }

  // --- a replica without rows ---

  /** Gets a replica that has a log and never had rows its first ones, from whoever carries the group, however long it takes.
   *  @returns whether it was removed meanwhile, as a member says or this node's own disk: what was begun of it has to go */
  repair(group: GroupId, replicaId: ReplicaId): Promise<boolean> {
    return this.#bring({ group, replicaId, minIndex: 1 }, [], Number.POSITIVE_INFINITY);
  }

  /** A replica that never was here: `fromNode`, whose leader spoke to it, has its rows. Given up after some attempts, since
   *  the leader goes on speaking while it wants the replica.
   *  @returns as `repair` */
  async begin(group: GroupId, replicaId: ReplicaId, fromNode: string): Promise<boolean> {
    if (this.#isFull || this.#lacksRoom(group) || this.#isBlocked(group)) return false; // it is spoken to again
    return this.#bring({ group, replicaId, minIndex: 0 }, [fromNode], BEGIN_ATTEMPTS_MAX);
  }

  async #bring(wanted: Wanted, first: readonly string[], attemptsMax: number): Promise<boolean> {
    const { group } = wanted;
    if (this.#groups.has(group) || this.#stopped) return false;
    this.#groups.add(group);
    try {
      return await this.#tryInTurn(wanted, first, attemptsMax);
    } finally {
      this.#groups.delete(group);
      this.#waiting.delete(group);
    }
  }

  async #tryInTurn(wanted: Wanted, first: readonly string[], attemptsMax: number): Promise<boolean> {
    const { group, replicaId } = wanted;
    const { env, host } = this.node;
    for (let attempts = 0; ; ) {
      if (replicaId < this.store.leastReplica(group)) return true; // removed here, or given up, while it waited
      if (host.get(group) !== undefined) return false; // a split brought it meanwhile
      this.#waiting.add(group);
      const sources = [...first, ...carriersOf(this.node, group)];
      const source = sources[attempts % sources.length];
      if (source !== undefined && !this.#isFull) {
        this.#waiting.delete(group);
        const end = await this.#tryFrom(source, wanted);
        if (end !== 'again') return end === 'removed';
        this.#waiting.add(group);
        attempts += 1;
        if (attempts === attemptsMax) return false;
      }
      await new Promise<void>((resolve) => env.clock.after(RETRY_MS, resolve));
      if (this.#stopped) return false;
    }
  }

  async #tryFrom(source: string, wanted: Wanted): Promise<'ended' | 'removed' | 'again'> {
    const { group, minIndex } = wanted;
    const { env } = this.node;
    try {
      await this.#attempt(group, this.#first(source, wanted));
      return 'ended';
    } catch (error) {
      env.log.warn({ group, peer: source, error: describe(error) }, 'snapshot not pulled');
      if (error instanceof RailkvError && error.reason === 'REPLICA_REMOVED') return 'removed';
      if (error instanceof RefusedForGood) return 'ended';
      if (!(error instanceof Overlapping) || minIndex > 0) return 'again';
      // What holds the keys of a new one may need this place to catch up.
      this.#blocked.set(group, { range: error.range, sinceMs: env.clock.monotonicMs() });
      return 'ended';
    }
  }

  async #first(source: string, wanted: Wanted): Promise<void> {
    const { group } = wanted;
    const staged = await this.#stage(source, wanted, false);
    if (this.#stopped) return;
    if (staged !== undefined) await this.#install(staged, false);
    else if (this.node.host.get(group) === undefined) this.node.roster.open(group);
  }

  /** Whether a replica here still owns keys of it, as when it last was refused. It need not be pulled to learn that; but not
   *  for ever: a split may have taken from it what is owned here, and its newest snapshot ends before those keys. */
  #isBlocked(group: GroupId): boolean {
    const blocked = this.#blocked.get(group);
    if (blocked === undefined) return false;
    const { range, sinceMs } = blocked;
    const since = this.node.env.clock.monotonicMs() - sinceMs;
    if (since < BLOCKED_MS && this.store.overlapping(group, range).length > 0) return true;
    this.#blocked.delete(group);
    return false;
  }

  // --- both ---

  /** Everything an attempt left beside the rows goes with it. */
  async #attempt<T>(group: GroupId, work: Promise<T>): Promise<T> {
    const whole = work.finally(() => this.store.dropStaged(group));
    this.#attempts.add(whole);
    try {
      return await whole;
    } finally {
      this.#attempts.delete(whole);
    }
  }

  /** Pulls all of a snapshot beside what is here. @returns undefined when what is here is as new */
  async #stage(source: string, wanted: Wanted, replaces: boolean): Promise<Staged | undefined> {
    const { group, replicaId } = wanted;
    const chunks = this.transport.pullSnapshot(source, wanted)[Symbol.asyncIterator]();
    const pull = new SnapshotPull(this.node.env.clock, chunks);
    this.#pulls.add(pull);
    try {
      let range: KeyRange | undefined;
      const fitting = this.#fitting(group, pull, (header) => {
        range = rangeOf(header);
      });
      const result = await this.store.stageSnapshot(group, replicaId, fitting, replaces);
      if (result.kind === 'staged') return result.staged;
      if (result.kind === 'exists' && this.store.state.has(group)) return undefined;
      throw refusalOf(result, range);
    } finally {
      this.#pulls.delete(pull);
      pull.end('the snapshot is not pulled any further');
    }
  }

  /** Passes chunks on while there is room for them twice: beside the rows, and in their place.
   *  @param begins hears the first */
  async *#fitting(
    group: GroupId,
    pull: SnapshotPull,
    begins: (header: Chunk) => void,
  ): AsyncGenerator<Chunk, void> {
    const { env, config } = this.node;
    const { lowDiskBytes } = config.limits;
    let bytes = 0;
    let lookAt = 0;
    for (;;) {
      const next = await pull.next();
      if (next.done === true) return;
      const chunk = next.value;
      if (chunk.header) begins(chunk);
      for (const row of chunk.rows ?? []) bytes += (row.key?.length ?? 0) + (row.value?.length ?? 0);
      if (bytes >= lookAt || chunk.footer) {
        lookAt = bytes + ROOM_BYTES;
        const free = await this.store.freeBytes();
        if (free !== undefined && free < lowDiskBytes + bytes) {
          this.#noRoom.set(group, env.clock.monotonicMs() + NO_ROOM_MS);
          throw new NoRoom(free, lowDiskBytes + bytes);
        }
      }
      yield chunk;
    }
  }

  #lacksRoom(group: GroupId): boolean {
    const untilMs = this.#noRoom.get(group);
    if (untilMs === undefined) return false;
    if (this.node.env.clock.monotonicMs() < untilMs) return true;
    this.#noRoom.delete(group);
    return false;
  }

  /** @param replaces whether a state that is here may be replaced: it is stopped */
  async #install(staged: Staged, replaces: boolean): Promise<HostedReplica> {
    const { env, host, roster } = this.node;
    const { group, range } = staged.meta;
    const result = await this.store.installStaged(staged, replaces);
    if (result.kind === 'installed') {
      this.installed += 1;
      env.log.info({ group, index: result.meta.applied.index }, 'snapshot installed');
      return roster.open(group);
    }
    if (result.kind === 'exists' && this.store.state.has(group)) return host.get(group) ?? roster.open(group); // it is as new
    if (result.kind === 'overlap' && replaces) roster.open(group); // all is as it was
    throw refusalOf(result, range);
  }

  /** Nothing is pulled any more; what is being put in place gets there. */
  async stop(): Promise<void> {
    this.#stopped = true;
    for (const pull of this.#pulls) pull.end('the node is shutting down');
    await Promise.allSettled(this.#attempts);
  }
}

/** Where the log holds the last entry of a snapshot, nothing is to be replaced (Raft, figure 13, step 6): entries behind it
 *  may be acknowledged, and would be lost. The core only learns what is committed. */
function holds(replica: HostedReplica, { index, term }: { index: LogIndex; term: Term }): boolean {
  return replica.log.term(index) === term;
}

/** The replica was removed here, or followed by a newer one. */
class RefusedForGood extends Error {
  constructor() {
    super('the store takes no snapshot of a replica that was removed');
  }
}

class NoRoom extends Error {
  constructor(free: number, wanted: number) {
    super(
      `${free} bytes are free where ${wanted} are wanted for a snapshot beside the rows that it replaces: free room on the disk`,
    );
  }
}

/** Others here own keys of it. */
class Overlapping extends Error {
  constructor(
    groups: readonly GroupId[],
    readonly range: KeyRange,
  ) {
    super(
      `its keys are still owned by ${groups.length === 0 ? 'a split under way' : `group ${groups.join(', ')}`} here`,
    );
  }
}

const rangeOf = ({ header }: Chunk): KeyRange => ({
  start: Uint8Array.from(header?.range?.start ?? []),
  end: Uint8Array.from(header?.range?.end ?? []),
});

function refusalOf(refusal: Refusal, range: KeyRange | undefined): Error {
  if (refusal.kind === 'tombstoned') return new RefusedForGood();
  if (refusal.kind === 'overlap' && range !== undefined) return new Overlapping(refusal.groups, range);
  return new Error(`the store refused the snapshot: ${refusal.kind}`);
}
