/** Reads the logs of many groups up to given indexes, from whichever replicas have them, and checks that they continue the known ones. */
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import type { pb } from '../../../proto/index.js';
import type { LogPosition, Pass, Positions } from './cut.js';

const READ_TIMEOUT_MS = 4_000;

/** The logs cannot be continued from the known positions. The caller starts again with `LogTail.begin`. */
export class LogGap extends Error {
  override readonly name = 'LogGap';
}

export type LogSink = (log: pb.GroupLog) => Promise<void>;

export interface Wanted {
  readonly group: number;
  readonly until: number;
  /** For a group without a position: the index after which to begin. The default is the start of its log. */
  readonly after?: number;
}

interface Task extends Wanted {
  /** The nodes that remain to be tried. */
  readonly nodes: string[];
  isTruncated: boolean;
  /** True if a lagging replica supplied some entries. The next round may then continue from another replica. */
  hasAdvanced: boolean;
}

/** The reads of one round. */
export class LogReading {
  readonly positions: Map<number, LogPosition>;
  readonly #failedNodes = new Set<string>();
  /** The calls of the sink, which run one at a time. After a failure, the later ones fail too. */
  #delivered: Promise<void> = Promise.resolve();

  constructor(
    private readonly client: RailkvClient,
    private readonly nodes: readonly string[],
    private readonly pass: Pass,
    after: Positions,
    private readonly sink: LogSink,
  ) {
    this.positions = new Map(after);
  }

  /**
   * A group whose replicas are unreachable or behind stays before its wanted index.
   * @throws LogGap
   */
  async read(wanted: readonly Wanted[]): Promise<void> {
    let open = wanted.map(
      (each): Task => ({ ...each, nodes: this.#nodesOf(each.group), isTruncated: false, hasAdvanced: false }),
    );
    while (open.length > 0) {
      const byNode = new Map<string, Task[]>();
      for (const task of open) {
        const node = task.nodes.shift();
        if (node === undefined) {
          if (task.isTruncated && !task.hasAdvanced)
            throw new LogGap(`the nodes no longer have the next entries of group ${task.group}`);
        } else if (byNode.has(node)) byNode.get(node)!.push(task);
        else byNode.set(node, [task]);
      }
      // All reads must have ended before an error is thrown, or the sink would be called after the round.
      const results = await Promise.allSettled(
        [...byNode].map(([node, tasks]) => this.#readFrom(node, tasks)),
      );
      open = results.flatMap((result) => {
        if (result.status === 'rejected') throw result.reason;
        return result.value;
      });
    }
  }

  /** The leader comes first, because it applies entries first, and a read would break up the batches in which followers apply them. */
  #nodesOf(group: number): string[] {
    const leader = this.pass.leaderOf(group);
    return [...this.pass.replicasOf(group)]
      .sort(
        (a, b) =>
          Number(b.mark === leader) - Number(a.mark === leader) ||
          b.mark.commit - a.mark.commit ||
          a.mark.replicaId - b.mark.replicaId,
      )
      .map(({ node }) => node);
  }

  /** @returns the tasks that this node could not finish */
  async #readFrom(node: string, tasks: readonly Task[]): Promise<Task[]> {
    const open = new Map(tasks.map((task) => [task.group, task]));
    const unfinished: Task[] = [];
    while (open.size > 0) {
      const response = await this.#call(node, [...open.values()]);
      if (response === undefined) break;
      for (const group of response.truncated) {
        const task = open.get(group)!;
        // A gap costs a new base, so the nodes that the pass did not wait for are asked too.
        if (!task.isTruncated) task.nodes.push(...this.nodes.filter((other) => !this.pass.nodes.has(other)));
        task.isTruncated = true;
        open.delete(group);
        unfinished.push(task);
      }
      let goesOn = response.more;
      for (const log of response.logs) {
        const task = open.get(log.group)!;
        const isCurrent = log.recoveryEpoch >= (this.positions.get(log.group)?.recoveryEpoch ?? 0);
        if (isCurrent && (await this.#take(log)) >= task.until) open.delete(log.group);
        else if (isCurrent && log.entries.length > 0) goesOn = task.hasAdvanced = true;
        else {
          open.delete(log.group);
          unfinished.push(task);
        }
      }
      if (!goesOn) break;
    }
    return [...unfinished, ...open.values()];
  }

  async #call(node: string, tasks: readonly Task[]): Promise<pb.ReadLogResponse | undefined> {
    if (this.#failedNodes.has(node)) return undefined;
    const ranges = tasks.map(({ group, until, after = 0 }) => ({
      group,
      until,
      after: this.positions.get(group)?.index ?? after,
    }));
    try {
      return await this.client.cluster.readLog(node, { ranges }, { timeoutMs: READ_TIMEOUT_MS });
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      this.#failedNodes.add(node);
      return undefined;
    }
  }

  /** @returns the group's new index */
  async #take(log: pb.GroupLog): Promise<number> {
    const { group, entries, checksum, recoveryEpoch, rangeVersion } = log;
    const known = this.positions.get(group);
    if (known !== undefined) {
      checkEpoch(group, known, recoveryEpoch);
      if (log.previousChecksum !== known.checksum || log.previousTerm !== known.term)
        throw new LogGap(
          `the log of group ${group} differs at index ${known.index} from the one that was read before`,
        );
    }
    if (entries.length > 0) {
      this.#delivered = this.#delivered.then(() => this.sink(log));
      await this.#delivered;
    }
    const index = log.firstIndex - 1 + entries.length;
    // Range versions only grow, so one that was seen both before and after the index also holds at the index.
    const isCertain =
      known?.rangeVersion === rangeVersion ||
      this.pass
        .replicasOf(group)
        .some(({ mark }) => mark.applied <= index && mark.rangeVersion === rangeVersion);
    const term = entries.at(-1)?.term ?? log.previousTerm;
    this.positions.set(group, { index, term, checksum, recoveryEpoch, ...(isCertain && { rangeVersion }) });
    return index;
  }
}

/** @throws LogGap if the group was recovered after the known position, because a recovery may have discarded committed entries */
export function checkEpoch(group: number, known: LogPosition, recoveryEpoch: number): void {
  if (recoveryEpoch > known.recoveryEpoch)
    throw new LogGap(`group ${group} was recovered from a lost quorum`);
}
