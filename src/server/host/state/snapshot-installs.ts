/**
 * Pulls and installs snapshots, for replicas that are too far behind and for new replicas that have no state yet.
 *
 * The leader's Raft message only offers a snapshot. The receiver pulls the rows into a staging area, and meanwhile keeps voting and
 * acknowledging with its old state, so a long or failed transfer does not reduce the group's availability. When the snapshot is
 * complete, the replica is closed for as long as the local disk needs to install it, and is reopened with a new Raft core. The core
 * therefore never handles an install. It only ever starts from an installed snapshot.
 */

import { describe } from '../../../env/describe.js';
import { fail } from '../../../env/invariant.js';
import { sleep } from '../../../env/sleep.js';
import { RailkvError } from '../../../proto/errors.js';
import type { GroupId, LogIndex, ReplicaId, Term } from '../../../raft/ids.js';
import type { Message } from '../../../raft/message.js';
import type { KeyRange } from '../../../rules/cluster/range-map.js';
import type { NodeStore, Refusal } from '../../../store/node-store.js';
import type { Staged } from '../../../store/snapshot/staging.js';
import type { PeerTransport } from '../../peer-transport.js';
import { nodesHosting } from '../hosting-nodes.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { type Chunk, SnapshotPull } from './snapshot-pull.js';

const RETRY_MS = 1_000;
/** The most concurrent transfers, because each needs disk space for its staged rows. */
const INSTALL_CONCURRENCY = 4;
const BEGIN_ATTEMPTS_MAX = 10;
/**
 * A new replica's snapshot is rejected while another local replica owns some of its keys. After this time, the snapshot is pulled
 * again even if that overlap persists.
 */
const BLOCKED_MS = 10_000;
/** The free disk space is checked each time this many more bytes have arrived. */
const SPACE_CHECK_BYTES = 16 << 20;
/** After a snapshot did not fit on the disk, the group's offers are ignored for this long. */
const NO_SPACE_MS = 10_000;
/** The placement driver is told of such a group for this long, unless the free space grows by the factor `MORE_SPACE`. */
const OVERSIZED_MS = 5 * 60_000;
const MORE_SPACE = 1.1;

export interface InstallingNode extends NodeView {
  readonly disk: { readonly dirtyBytes: number };
  readonly registry: {
    close(replica: HostedReplica, why: RailkvError): Promise<void>;
    open(group: GroupId): HostedReplica;
  };
}

/**
 * How the request for a replica's first snapshot ended.
 * - `removed`: the replica was removed from its group in the meantime, so the caller must delete its local data.
 * - `ended`: the caller has nothing to do. The replica is running, or the request was skipped or abandoned.
 */
export type FirstSnapshotResult = 'ended' | 'removed';

interface SnapshotRequest {
  readonly group: GroupId;
  readonly replicaId: ReplicaId;
  readonly minIndex: LogIndex;
}

/**
 * - `transferring`: an attempt is in progress, and counts against `INSTALL_CONCURRENCY`.
 * - `waiting`: the install is between two attempts, and uses no resources.
 * - `idle`: there is no install. The record remains only for its backoff.
 */
type Phase = 'transferring' | 'waiting' | 'idle';

/**
 * The state of one group's snapshot install. A failed attempt may set `noSpaceUntilMs` or `blocked`, which delay further attempts
 * and are kept after the install has ended. Times are monotonic.
 */
interface Install {
  readonly phase: Phase;
  /** Set if the snapshot did not fit on the disk. */
  readonly noSpaceUntilMs: number | undefined;
  /** Set if another local replica owned keys of the snapshot, because it has not yet applied a split or been deleted. */
  readonly blocked: { readonly range: KeyRange; readonly sinceMs: number } | undefined;
}

export class SnapshotInstalls {
  readonly #installs = new Map<GroupId, Install>();
  /** The number of installs in the phase `transferring`. It is cached, because it is read too often to scan `#installs` each time. */
  #transferring = 0;
  /** The attempts and pulls in progress, which `stop` has to await and abort. */
  readonly #attempts = new Set<Promise<unknown>>();
  readonly #pulls = new Set<SnapshotPull>();
  /** The bytes that each attempt in progress has staged, and will write again when it installs them. */
  readonly #stagedBytes = new Map<GroupId, number>();
  /** The groups whose last snapshot did not fit, with the free space before its transfer. */
  readonly #oversized = new Map<GroupId, { readonly untilMs: number; readonly freeBytes: number }>();
  #stopped = false;
  /** The number of snapshots installed since the process started. */
  installed = 0;

  constructor(
    private readonly node: InstallingNode,
    private readonly store: NodeStore,
    private readonly transport: Pick<PeerTransport, 'pullSnapshot'>,
  ) {}

  /** The groups whose snapshot is being transferred or is waiting for its next attempt. */
  get groups(): ReadonlySet<GroupId> {
    return new Set([...this.#installs.keys()].filter((group) => this.isInstalling(group)));
  }

  /** Returns the groups whose snapshot has recently not fitted on the disk, so that the placement driver chooses another node. */
  oversized(freeBytes: number): Iterable<GroupId> {
    const nowMs = this.node.env.clock.monotonicMs();
    for (const [group, failed] of this.#oversized)
      if (nowMs >= failed.untilMs || freeBytes > MORE_SPACE * failed.freeBytes) this.#oversized.delete(group);
    return this.#oversized.keys();
  }

  isInstalling(group: GroupId): boolean {
    return (this.#installs.get(group)?.phase ?? 'idle') !== 'idle';
  }

  /** True if the group's install is between two attempts, so that it is not using the store. */
  isWaiting(group: GroupId): boolean {
    return this.#installs.get(group)?.phase === 'waiting';
  }

  get #isFull(): boolean {
    return this.#transferring >= INSTALL_CONCURRENCY;
  }

  /** Changes a group's record. A record without an install or a backoff is deleted. */
  #update(group: GroupId, change: Partial<Install>): void {
    const before: Install = this.#installs.get(group) ?? {
      phase: 'idle',
      noSpaceUntilMs: undefined,
      blocked: undefined,
    };
    const after: Install = { ...before, ...change };
    if (before.phase === 'transferring') this.#transferring -= 1;
    if (after.phase === 'transferring') this.#transferring += 1;
    const isEmpty =
      after.phase === 'idle' && after.noSpaceUntilMs === undefined && after.blocked === undefined;
    if (isEmpty) this.#installs.delete(group);
    else this.#installs.set(group, after);
  }

  // --- a replica that is too far behind ---

  /**
   * Handles a leader's offer of a snapshot.
   * @returns false if the replica does not need the snapshot. The caller then passes the message to the Raft core, which responds.
   */
  offered(replica: HostedReplica, message: Message, fromNode: string): boolean {
    if (this.isInstalling(replica.group)) return true;
    const { snapshot } = message;
    const { raft } = replica;
    if (snapshot === undefined || message.term < raft.term || snapshot.index <= raft.commit) return false;
    if (logContains(replica, snapshot)) return false;
    if (this.#isFull || this.#lacksSpace(replica.group)) return true; // the leader repeats its offer
    void this.#acceptOffer(replica, message, fromNode);
    return true;
  }

  async #acceptOffer(replica: HostedReplica, message: Message, fromNode: string): Promise<void> {
    const { group } = replica;
    this.#update(group, { phase: 'transferring' });
    try {
      await this.#attempt(group, this.#replaceState(replica, message, fromNode));
    } catch (error) {
      this.node.env.log.warn({ group, error: describe(error) }, 'snapshot install failed');
    }
    this.#update(group, { phase: 'idle' });
  }

  async #replaceState(replica: HostedReplica, message: Message, fromNode: string): Promise<void> {
    const { group, id, raft } = replica;
    const minIndex = message.snapshot?.index ?? 0;
    const deliverOffer = this.#deferOffer(message, group, fromNode);
    const staged = await this.#stage(fromNode, { group, replicaId: id, minIndex }, true);
    if (this.#stopped || replica.closed) return;
    if (
      staged === undefined ||
      staged.meta.applied.index <= raft.commit ||
      logContains(replica, staged.meta.applied)
    ) {
      deliverOffer(replica); // the replica caught up during the transfer, and the core reports that
      return;
    }
    const { applied, range } = staged.meta;
    if (applied.index < minIndex) fail(`snapshot ${applied.index} of group ${group} is below ${minIndex}`);
    const groups = this.store.overlapping(group, range);
    if (groups.length > 0) throw new RangeOverlapError(groups, range);
    const { registry } = this.node;
    await registry.close(
      replica,
      new RailkvError('NO_LEADER', "the replica's state is being replaced by a snapshot"),
    );
    // Check again, because more entries may have become durable while the replica was closing.
    const reopened = logContains(replica, applied) ? registry.open(group) : await this.#install(staged, true);
    deliverOffer(reopened);
  }

  /**
   * Returns a function that passes the offer to a Raft core after the transfer, so that the core responds to the leader.
   *
   * The core treats the offer as fresh contact with its leader, and rejects votes for an election timeout. The offer is therefore
   * dropped if its sender has become unavailable or has restarted, because it would delay the failover. A leader that returns
   * repeats its offer.
   */
  #deferOffer(offer: Message, group: GroupId, fromNode: string): (replica: HostedReplica) => void {
    const { liveness } = this.node;
    const incarnation = liveness.incarnation(fromNode);
    return (replica) => {
      if (liveness.isUnavailable(fromNode, group) || liveness.incarnation(fromNode) !== incarnation) return;
      replica.receive(offer, liveness.sentAfterMs(fromNode));
    };
  }

  // --- a replica without state ---

  /** Pulls the first snapshot of a replica that has a log but no state, from any node of its group. It retries without limit. */
  repair(group: GroupId, replicaId: ReplicaId): Promise<FirstSnapshotResult> {
    return this.#pullFirstSnapshot({ group, replicaId, minIndex: 1 }, [], Number.POSITIVE_INFINITY);
  }

  /**
   * Pulls the first snapshot of a replica that has never existed on this node. The request may be skipped, or abandoned after a few
   * attempts. That is harmless, because the leader's next message causes another call.
   * @param fromNode the node that contacted the replica, which is tried first
   */
  async begin(group: GroupId, replicaId: ReplicaId, fromNode: string): Promise<FirstSnapshotResult> {
    if (this.#isFull || this.#lacksSpace(group) || this.#isBlocked(group)) return 'ended';
    return this.#pullFirstSnapshot({ group, replicaId, minIndex: 0 }, [fromNode], BEGIN_ATTEMPTS_MAX);
  }

  async #pullFirstSnapshot(
    request: SnapshotRequest,
    preferredSources: readonly string[],
    attemptsMax: number,
  ): Promise<FirstSnapshotResult> {
    const { group } = request;
    if (this.isInstalling(group) || this.#stopped) return 'ended';
    this.#update(group, { phase: 'waiting' });
    try {
      return await this.#trySources(request, preferredSources, attemptsMax);
    } finally {
      this.#update(group, { phase: 'idle' });
    }
  }

  async #trySources(
    request: SnapshotRequest,
    preferredSources: readonly string[],
    attemptsMax: number,
  ): Promise<FirstSnapshotResult> {
    const { group, replicaId } = request;
    const { env, host } = this.node;
    for (let attempts = 0; ;) {
      if (replicaId < this.store.leastReplica(group)) return 'removed'; // a tombstone was written meanwhile
      if (host.get(group) !== undefined) return 'ended'; // a split created the replica meanwhile
      const sources = [...preferredSources, ...nodesHosting(this.node, group)];
      const source = sources[attempts % sources.length];
      if (source !== undefined && !this.#isFull) {
        this.#update(group, { phase: 'transferring' });
        const result = await this.#trySource(source, request);
        if (result !== 'retry') return result;
        this.#update(group, { phase: 'waiting' });
        attempts += 1;
        if (attempts === attemptsMax) return 'ended';
      }
      await sleep(env.clock, RETRY_MS);
      if (this.#stopped) return 'ended';
    }
  }

  async #trySource(source: string, request: SnapshotRequest): Promise<FirstSnapshotResult | 'retry'> {
    const { group, minIndex } = request;
    const { env } = this.node;
    try {
      await this.#attempt(group, this.#installFirstSnapshot(source, request));
      return 'ended';
    } catch (error) {
      env.log.warn({ group, peer: source, error: describe(error) }, 'snapshot pull failed');
      if (error instanceof RailkvError && error.reason === 'REPLICA_REMOVED') return 'removed';
      if (error instanceof TombstonedError) return 'ended';
      if (!(error instanceof RangeOverlapError) || minIndex > 0) return 'retry';
      // Another local replica still owns some of the snapshot's keys. Stop retrying, because the number of concurrent transfers
      // is limited, and that replica may need a snapshot itself before it releases the keys.
      this.#update(group, { blocked: { range: error.range, sinceMs: env.clock.monotonicMs() } });
      return 'ended';
    }
  }

  async #installFirstSnapshot(source: string, request: SnapshotRequest): Promise<void> {
    const { group } = request;
    const staged = await this.#stage(source, request, false);
    if (this.#stopped) return;
    if (staged !== undefined) await this.#install(staged, false);
    else if (this.node.host.get(group) === undefined) this.node.registry.open(group);
  }

  /**
   * True if the group's last snapshot was rejected because another local replica owned some of its keys, and that replica still
   * owns them. Another pull would then be wasted. The block expires after `BLOCKED_MS`, because the group may have split since,
   * so that its newest snapshot does not include those keys.
   */
  #isBlocked(group: GroupId): boolean {
    const blocked = this.#installs.get(group)?.blocked;
    if (blocked === undefined) return false;
    const { range, sinceMs } = blocked;
    const elapsedMs = this.node.env.clock.monotonicMs() - sinceMs;
    if (elapsedMs < BLOCKED_MS && this.store.overlapping(group, range).length > 0) return true;
    this.#update(group, { blocked: undefined });
    return false;
  }

  // --- steps of both kinds of install ---

  /** Awaits an attempt, and deletes its staged rows whether it succeeded or not. */
  async #attempt<T>(group: GroupId, work: Promise<T>): Promise<T> {
    const attempt = work.finally(() => this.store.dropStaged(group));
    this.#attempts.add(attempt);
    try {
      return await attempt;
    } finally {
      this.#attempts.delete(attempt);
      this.#stagedBytes.delete(group);
    }
  }

  /** Pulls a whole snapshot into the staging area. @returns undefined if the store keeps its existing state instead */
  async #stage(source: string, request: SnapshotRequest, replaces: boolean): Promise<Staged | undefined> {
    const { group, replicaId } = request;
    const stream = this.transport.pullSnapshot(source, request)[Symbol.asyncIterator]();
    const pull = new SnapshotPull(this.node.env.clock, stream);
    this.#pulls.add(pull);
    try {
      let range: KeyRange | undefined;
      const chunks = this.#checkSpaceWhilePulling(group, pull, (header) => {
        range = rangeOf(header);
      });
      const result = await this.store.stageSnapshot(group, replicaId, chunks, replaces);
      if (result.kind === 'staged') return result.staged;
      if (result.kind === 'exists' && this.store.state.has(group)) return undefined;
      throw refusalOf(result, range);
    } finally {
      this.#pulls.delete(pull);
      pull.end('the snapshot pull has ended');
    }
  }

  /** Yields the pull's chunks as long as the disk has space to install its staged rows, those of the other pulls, and the replicas' changed rows. */
  async *#checkSpaceWhilePulling(
    group: GroupId,
    pull: SnapshotPull,
    onHeader: (header: Chunk) => void,
  ): AsyncGenerator<Chunk, void> {
    const { env, config } = this.node;
    const total = await this.store.totalBytes();
    const neededBytes = total === undefined ? 0 : this.store.spaceThresholds(total).resumeBytes;
    const leftBytes = Math.max(config.limits.lowDiskBytes, neededBytes);
    let bytes = 0;
    let nextCheckBytes = 0;
    let freeBytes: number | undefined;
    for (;;) {
      const next = await pull.next();
      if (next.done === true) return;
      const chunk = next.value;
      if (chunk.header) onHeader(chunk);
      for (const row of chunk.rows) bytes += row.key.length + row.value.length;
      this.#stagedBytes.set(group, bytes);
      if (bytes >= nextCheckBytes || chunk.footer) {
        nextCheckBytes = bytes + SPACE_CHECK_BYTES;
        const free = await this.store.freeBytes();
        const dueBytes = [...this.#stagedBytes.values()].reduce(
          (sum, each) => sum + each,
          leftBytes + this.node.disk.dirtyBytes,
        );
        freeBytes ??= free;
        if (free !== undefined && free < dueBytes) {
          const nowMs = env.clock.monotonicMs();
          this.#update(group, { noSpaceUntilMs: nowMs + NO_SPACE_MS });
          this.#stagedBytes.delete(group); // The other pulls may fit without this one.
          if (free < leftBytes + bytes)
            this.#oversized.set(group, { untilMs: nowMs + OVERSIZED_MS, freeBytes: freeBytes ?? free });
          throw new NoSpaceError(free, dueBytes);
        }
      }
      yield chunk;
    }
  }

  #lacksSpace(group: GroupId): boolean {
    const untilMs = this.#installs.get(group)?.noSpaceUntilMs;
    if (untilMs === undefined) return false;
    if (this.node.env.clock.monotonicMs() < untilMs) return true;
    this.#update(group, { noSpaceUntilMs: undefined });
    return false;
  }

  /** @param replaces true if existing state may be replaced. Its replica must be closed. */
  async #install(staged: Staged, replaces: boolean): Promise<HostedReplica> {
    const { env, host, registry } = this.node;
    const { group, range } = staged.meta;
    const result = await this.store.installStaged(staged, replaces);
    if (result.kind === 'installed') {
      this.installed += 1;
      this.#oversized.delete(group);
      env.log.info({ group, index: result.meta.applied.index }, 'snapshot installed');
      return registry.open(group);
    }
    // The store kept the state that it already had.
    if (result.kind === 'exists' && this.store.state.has(group))
      return host.get(group) ?? registry.open(group);
    if (result.kind === 'overlap' && replaces) registry.open(group); // nothing was changed, so reopen the old state
    throw refusalOf(result, range);
  }

  /** Aborts the pulls, and waits for the snapshots that are already being installed. */
  async stop(): Promise<void> {
    this.#stopped = true;
    for (const pull of this.#pulls) pull.end('the node is shutting down');
    await Promise.allSettled(this.#attempts);
  }
}

/**
 * True if the log contains a snapshot's last entry. The snapshot must not be installed then (Raft, figure 13, step 6), because that
 * would discard later entries that may have been acknowledged. The core only advances its commit index instead.
 */
function logContains(replica: HostedReplica, { index, term }: { index: LogIndex; term: Term }): boolean {
  return replica.log.term(index) === term;
}

/** The replica was removed from this node, or a newer replica of its group has succeeded it. */
class TombstonedError extends Error {
  constructor() {
    super('the store rejected the snapshot because the replica was removed');
  }
}

class NoSpaceError extends Error {
  constructor(free: number, needed: number) {
    super(`the disk has ${free} bytes free, but the snapshot needs ${needed}: free some disk space`);
  }
}

/** Other groups on this node own keys in the snapshot's range. */
class RangeOverlapError extends Error {
  constructor(
    groups: readonly GroupId[],
    readonly range: KeyRange,
  ) {
    super(
      `the snapshot's keys are still owned by ${groups.length === 0 ? 'a split in progress' : `group ${groups.join(', ')}`} on this node`,
    );
  }
}

const rangeOf = ({ header }: Chunk): KeyRange => ({
  start: Uint8Array.from(header?.range?.start ?? []),
  end: Uint8Array.from(header?.range?.end ?? []),
});

function refusalOf(refusal: Refusal, range: KeyRange | undefined): Error {
  if (refusal.kind === 'tombstoned') return new TombstonedError();
  if (refusal.kind === 'overlap' && range !== undefined) return new RangeOverlapError(refusal.groups, range);
  return new Error(`the store refused the snapshot: ${refusal.kind}`);
}
