/**
 * Checks that only durable entries are counted. AcksAreDurable: the entries that a replica acknowledges, or that a leader counts
 * for it, are on its disk. AnsweredIsDurable: an entry that a leader may answer, or has answered, is on the disks of an ack
 * quorum.
 */
import type { GroupId, LogIndex, Term } from '../../../src/raft/ids.js';
import type { HostedReplica } from '../../../src/server/host/replica/hosted-replica.js';
import type { Checker, SimEvent, Stepped, World } from '../world.js';
import { type DurableLogs, holds } from './durable-logs.js';
import { onLostDisks } from './lost-disks.js';

export class AcksAreDurable implements Checker {
  readonly name = 'AcksAreDurable';
  readonly #counted = new Map<string, { readonly term: Term; readonly matches: Map<number, LogIndex> }>();
  #world: World | undefined;

  constructor(private readonly logs: DurableLogs) {}

  begin(world: World): void {
    this.#world = world;
  }

  see(event: SimEvent): void {
    if (event.kind !== 'sent') return;
    const { type, reject, index } = event.message;
    if (type !== 'appResp' || reject) return;
    const last = this.logs.of(event.from, event.group)?.last ?? 0;
    if (index > last)
      this.#world?.fail(
        this.name,
        `group ${event.group}: node ${event.from} acknowledged entry ${index}, its disk holds up to ${last}`,
      );
  }

  step(changed: readonly Stepped[]): void {
    for (const { node, replica } of changed) if (replica.isLeader) this.#counts(node, replica);
  }

  /** Checks the match indexes that a leader counts. The leader's own log is no exception: it counts only after its fsync. */
  #counts(node: string, replica: HostedReplica): void {
    const { term } = replica.raft;
    const key = `${node}/${replica.group}`;
    let counted = this.#counted.get(key);
    if (counted?.term !== term) {
      counted = { term, matches: new Map() };
      this.#counted.set(key, counted);
    }
    for (const { id, match } of replica.raft.progress) {
      if (counted.matches.get(id) === match) continue;
      counted.matches.set(id, match);
      const holder = replica.members.get(id)?.node;
      const log = holder === undefined ? undefined : this.logs.of(holder, replica.group);
      if (holder === undefined || log === undefined || log.replica !== id) continue;
      // A later leader may have replaced the entries while their acknowledgement was on its way.
      if (log.hardState.term > term) continue;
      if (match > log.last && this.#world?.node(holder).lost !== true)
        this.#world?.fail(
          this.name,
          `group ${replica.group}: leader ${replica.id} counts entry ${match} for replica ${id}, whose disk holds up to ${log.last}`,
        );
    }
  }
}

export class AnsweredIsDurable implements Checker {
  readonly name = 'AnsweredIsDurable';
  readonly #answerable = new Map<string, { readonly term: Term; index: LogIndex }>();
  /** For each group, the highest index that any leader may have acknowledged to a client. */
  readonly #answered = new Map<GroupId, LogIndex>();
  /** For each node and group, the leader's term at the last check, if the configuration was joint then. */
  readonly #jointIn = new Map<string, Term | undefined>();
  #world: World | undefined;

  constructor(private readonly logs: DurableLogs) {}

  begin(world: World): void {
    this.#world = world;
  }

  step(changed: readonly Stepped[]): void {
    for (const { node, replica } of changed) {
      if (!replica.isLeader) continue;
      const { answerable, term } = replica.raft;
      const key = `${node}/${replica.group}`;
      this.#left(key, replica);
      this.#note(replica);
      const known = this.#answerable.get(key);
      if (known !== undefined && known.term === term && known.index >= answerable) continue;
      this.#answerable.set(key, { term, index: answerable });
      if (answerable > 1) this.#copies(replica, answerable);
    }
  }

  /**
   * Records the highest index that may have been acknowledged. A node acknowledges only applied entries, so the configuration in
   * effect at the applied index decides.
   */
  #note({ group, raft }: HostedReplica): void {
    const answered = Math.min(raft.answerable, raft.appliedIndex);
    if (answered > (this.#answered.get(group) ?? 0)) this.#answered.set(group, answered);
  }

  /**
   * When a leader leaves a joint configuration, an ack quorum of the remaining voters must have every acknowledged entry. Only
   * a change within one term counts, because a new leader may still have a configuration from before those acknowledgements.
   */
  #left(key: string, replica: HostedReplica): void {
    const { configuration, term } = replica.raft;
    const joint = configuration.votersOutgoing.length > 0;
    const hasLeft = !joint && this.#jointIn.get(key) === term;
    this.#jointIn.set(key, joint ? term : undefined);
    const answered = this.#answered.get(replica.group) ?? 0;
    if (hasLeft && answered > 1) this.#copies(replica, answered);
  }

  #copies(replica: HostedReplica, index: LogIndex): void {
    const { voters, ackQuorum } = replica.raft.configuration;
    const lost = onLostDisks(this.#world, replica, voters);
    const copies = copiesOf(this.logs, replica.group, index, (id) => voters.includes(id) && !lost.has(id));
    if (copies + lost.size < ackQuorum)
      this.#world?.fail(
        this.name,
        `group ${replica.group}: leader ${replica.id} may answer entry ${index} with ${copies} copies on disks, not ${ackQuorum}`,
      );
  }

  /** Checks each successful response to a client. Disks that have been lost count as holding the entry, because they may have. */
  see(event: SimEvent): void {
    if (event.kind !== 'return' || event.outcome !== 'ok') return;
    const position = positionIn(event.detail);
    if (position === undefined) return;
    const world = this.#world;
    const lost = world?.nodes.filter((node) => node.lost).length ?? 0;
    const ackQuorum = world?.ackQuorum ?? 1;
    const copies = copiesOf(this.logs, position.group, position.index, () => true);
    if (copies + lost < ackQuorum)
      world?.fail(
        this.name,
        `group ${position.group}: client ${event.client} was answered at ${position.index}, which is on ${copies} disks, not ${ackQuorum}`,
      );
  }
}

/** Counts the disks that hold the committed entry at `index`. */
export function copiesOf(
  logs: DurableLogs,
  group: GroupId,
  index: LogIndex,
  counts: (replica: number) => boolean,
): number {
  const committed = logs.committedTermAt(group, index) ?? 0;
  let copies = 0;
  for (const log of logs.logs(group)) if (counts(log.replica) && holds(log, index, committed)) copies += 1;
  return copies;
}

/** Returns the log position of an acknowledged command, from the detail that the workload recorded. */
function positionIn(detail: unknown): { group: GroupId; index: LogIndex } | undefined {
  if (typeof detail !== 'object' || detail === null || !('position' in detail)) return undefined;
  const { position } = detail as { position?: { group: GroupId; index: LogIndex } };
  return position;
}
