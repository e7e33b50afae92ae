/** When replicas write what they applied, and how much of their logs they keep. A checkpoint is due by bytes of
 *  log, by bytes of changed rows or by age, a few at once on the node; after it the log is cut, except for what followers
 *  that are a little behind may still need. Nothing here is on the path of an answer. */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import type { GroupId, LogIndex } from '../../../raft/ids.js';
import { StoreError } from '../../../store/store-error.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';

/** Below this a cut of the log is not worth a write, unless little is kept anyway. */
const CUT_ENTRIES_MIN = 128;
export class Checkpoints {
  readonly #running = new Map<HostedReplica, Promise<LogIndex>>();
  /** Last one first. */
  #due: HostedReplica[] = [];
  #scrub: { readonly replica: HostedReplica; readonly steps: AsyncGenerator<unknown, void> } | undefined;
  #scrubbing = false;
  #scrubNext: GroupId = 0;

  /** Where the logs of groups are kept from, for whoever pulls a snapshot of them. */
  readonly #kept = new Set<{ readonly group: GroupId; readonly index: LogIndex }>();

  constructor(private readonly node: Pick<NodeView, 'env' | 'config' | 'host'>) {}

  /** Since the start. */
  made = 0;

  /** About once a second. */
  sweep(): void {
    const nowMs = this.node.env.clock.monotonicMs();
    const due: HostedReplica[] = [];
    for (const replica of this.node.host.replicas()) {
      if (replica.closed) continue;
      if (this.#isDue(replica, nowMs)) due.push(replica);
    }
    due.sort((a, b) => b.logBytesSinceCheckpoint - a.logBytesSinceCheckpoint || a.group - b.group);
    this.#due = due.reverse();
    this.#startDue();
  }

  /**
   * Called at each tick. Evicting a changed run moves its rows from the cache into its group's overlay, and only a checkpoint frees
   * them there. If the overlays of all groups together exceed their limit, the largest ones are written first.
   */
  limitDirtyRows(): void {
    const { cacheBytesMax, checkpointLogBytes } = this.node.config.limits;
    let excess = -Math.max(cacheBytesMax / 2, checkpointLogBytes);
    const dirty: HostedReplica[] = [];
    for (const replica of this.node.host.replicas()) {
      if (replica.state.dirtyBytes === 0 || this.#running.has(replica)) continue;
      excess += replica.state.dirtyBytes;
      dirty.push(replica);
    }
    if (excess <= 0) return;
    dirty.sort((a, b) => b.state.dirtyBytes - a.state.dirtyBytes || a.group - b.group);
    const urgent = new Set<HostedReplica>();
    for (const replica of dirty) {
      if (excess <= 0) break;
      excess -= replica.state.dirtyBytes;
      urgent.add(replica);
    }
    this.#due = [...this.#due.filter((replica) => !urgent.has(replica)), ...[...urgent].reverse()];
    this.#startDue();
  }

  /** The next ones follow as soon as one is finished: hundreds of groups fall due together after an import. */
  #startDue(): void {
    while (this.#running.size < this.node.config.limits.checkpointsAtOnce) {
      const next = this.#due.pop();
      if (next === undefined) return;
      // A split that is ordered writes the replica's state itself, together with the position of its entry.
      if (next.closed || this.#running.has(next) || next.machine.splitOrdered !== undefined) continue;
      if (next.dirtySinceMs !== undefined || next.state.dirtyBytes > 0) void this.ensure(next);
    }
  }

  #isDue(replica: HostedReplica, nowMs: number): boolean {
    if (replica.dirtySinceMs === undefined || this.#running.has(replica)) return false;
    return (
      nowMs - replica.dirtySinceMs >= this.node.config.limits.checkpointAgeMs ||
      replica.logBytesSinceCheckpoint >= this.node.config.limits.checkpointLogBytes ||
      replica.state.dirtyBytes >= this.node.config.limits.checkpointLogBytes
    );
  }

  /** Makes one now, or joins the one under way; several wait their turn in the store.
   *  @returns the index that it covers; when it fails the process ends. */
  ensure(replica: HostedReplica): Promise<LogIndex> {
    const running = this.#running.get(replica);
    if (running !== undefined) return running;
    const made = replica.checkpoint().then((index) => {
      this.#running.delete(replica);
      this.made += 1;
      this.#cut(replica, index);
      this.#startDue();
      return index;
    });
    this.#running.set(replica, made);
    made.catch((error: unknown) => {
      this.#running.delete(replica);
      if (error instanceof StoreError) replica.halt(`its checkpoint failed: ${describe(error)}`);
      else if (!replica.closed)
        endProcess(this.node.env, `the checkpoint of group ${replica.group} failed`, error);
    });
    return made;
  }

  /** A write of the replica's state that takes the place of a checkpoint: none runs before it has ended, and those who ask for
   *  one join it. The write resolves to the index that it covers; when it fails the process ends. */
  async instead(replica: HostedReplica, write: () => Promise<LogIndex>): Promise<void> {
    for (let running = this.#running.get(replica); running; running = this.#running.get(replica))
      await running.catch(() => undefined);
    const made = write().finally(() => this.#running.delete(replica));
    this.#running.set(replica, made);
    await made;
    this.#startDue();
  }

  /** Resolves once no checkpoint of the replica runs. */
  async quiet(replica: HostedReplica): Promise<void> {
    await this.#running.get(replica)?.catch(() => undefined);
  }

  /** Whoever gets a snapshot as of an index goes on with the entries after it. @returns how to let them go */
  keepLogAfter(group: GroupId, index: LogIndex): () => void {
    const kept = { group, index };
    this.#kept.add(kept);
    return () => this.#kept.delete(kept);
  }

  /** What is applied, and no disk would have to replay, goes; kept: what a follower that is a little behind may ask for. */
  #cut(replica: HostedReplica, checkpoint: LogIndex): void {
    if (replica.closed) return;
    const kept = Math.max(0, checkpoint - this.node.config.limits.logKeepEntries);
    let to = kept;
    if (replica.isLeader) {
      // Also for one that is down: it is back within seconds, as a rule, and a snapshot costs as much as the group holds.
      to = Math.max(kept, Math.min(checkpoint, ...replica.raft.progress.map(({ match }) => match)));
    }
    for (const { group, index } of this.#kept) if (group === replica.group) to = Math.min(to, index);
    const worth = Math.min(CUT_ENTRIES_MIN, this.node.config.limits.logKeepEntries);
    if (to - (replica.log.firstIndex() - 1) >= Math.max(1, worth)) replica.compactTo(to);
  }

  /** Reads a little more of what lies on the disk; a row that is wrong halts its replica before anybody needs it. */
  scrubStep(): void {
    if (this.#scrubbing) return;
    if (this.#scrub === undefined || this.#scrub.replica.closed) {
      const next = this.#nextToScrub();
      if (next === undefined) return;
      this.#scrub = { replica: next, steps: next.state.scrub() };
    }
    const { replica, steps } = this.#scrub;
    this.#scrubbing = true;
    steps.next().then(
      ({ done }) => {
        this.#scrubbing = false;
        if (done === true) this.#scrub = undefined;
      },
      (error: unknown) => {
        this.#scrubbing = false;
        this.#scrub = undefined;
        replica.halt(`the scrubber found damage: ${describe(error)}`);
      },
    );
  }

  #nextToScrub(): HostedReplica | undefined {
    const replicas = [...this.node.host.replicas()].filter((replica) => !replica.closed);
    if (replicas.length === 0) return undefined;
    replicas.sort((a, b) => a.group - b.group);
    const next = replicas.find((replica) => replica.group >= this.#scrubNext) ?? replicas[0];
    this.#scrubNext = (next?.group ?? 0) + 1;
    return next;
  }

  async stop(): Promise<void> {
    this.#due = [];
    await this.#scrub?.steps.return().catch(() => undefined);
    await Promise.allSettled([...this.#running.values()]);
  }
}
