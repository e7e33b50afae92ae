/**
 * The canonical history of each ticket group: its entries in log order, each decoded once, with the answers of the replica that
 * applied it first. Checkers of commands subscribe to this instead of to every replica.
 */
import { pb } from '../../../src/proto/index.js';
import { entryFormat } from '../../../src/proto/versions.js';
import type { GroupId, LogIndex } from '../../../src/raft/ids.js';
import type { Checker, SimEvent } from '../world.js';

export interface CanonCommand {
  readonly caller: string;
  /** Undefined if the bytes do not decode as a command. The state machine rejects those. */
  readonly command: pb.Command.$Properties | undefined;
  /** The encoded command without `notAfterMs`. A retry with the same request id must have the same body. */
  readonly body: string;
  readonly answer: pb.Answer.$Properties;
}

export interface CanonEntry {
  readonly group: GroupId;
  readonly index: LogIndex;
  readonly format: number;
  /** The group's time at this entry, which can differ from the timestamp in the entry. */
  readonly nowMs: number;
  /** The commands without those that the entry has postponed. If such a command had an effect, the other checkers find it unexplained. */
  readonly commands: readonly CanonCommand[];
  /** The number of rows to which the leader has limited the commands, or 0 for the default. */
  readonly rowsMax?: number;
  /** The node that applied the entry first. While listeners run, its state machine has the state as of this entry. */
  readonly node: string;
  /**
   * Set if the entry splits the group. Runs and plain keys from `key` upward move to `child`, whose log continues from this
   * index.
   */
  readonly split?: { readonly key: Uint8Array; readonly child: GroupId };
}

export interface CanonListener {
  entry(entry: CanonEntry): void;
}

interface GroupHistory {
  highest: LogIndex;
  nowMs: number;
  readonly entries: Map<LogIndex, CanonEntry>;
}

export class Canon implements Checker {
  readonly name = 'Canon';
  readonly #groups = new Map<GroupId, GroupHistory>();

  constructor(private readonly listeners: readonly CanonListener[]) {}

  at(group: GroupId, index: LogIndex): CanonEntry | undefined {
    return this.#groups.get(group)?.entries.get(index);
  }

  highest(group: GroupId): LogIndex {
    return this.#groups.get(group)?.highest ?? 0;
  }

  see(event: SimEvent): void {
    if (event.kind !== 'applied' || event.group === 0) return;
    const { group, index, node } = event;
    let history = this.#groups.get(group);
    if (history === undefined) {
      history = { highest: 0, nowMs: 0, entries: new Map() };
      this.#groups.set(group, history);
    }
    if (index <= history.highest) return;
    history.highest = index;
    const { timeMs, latestMs, rowsMax, commands } = decodeEntry(event.data, event.answers);
    const late = (command: CanonCommand['command']): boolean =>
      (command?.notAfterMs ?? 0) >= timeMs && (command?.notAfterMs ?? 0) < history.nowMs;
    // The group's time is set back if it is ahead of every node's clock and would make a command expire.
    const falls = latestMs > 0 && history.nowMs > latestMs && commands.some(({ command }) => late(command));
    history.nowMs = falls ? timeMs : Math.max(history.nowMs, timeMs);
    const { split } = event;
    const format = entryFormat(event.data);
    const entry: CanonEntry = {
      group,
      index,
      format,
      nowMs: history.nowMs,
      commands: commands.filter((each) => !isPostponed(each)),
      rowsMax,
      node,
      ...(split && { split }),
    };
    if (split !== undefined)
      this.#groups.set(split.child, { highest: index, nowMs: history.nowMs, entries: new Map() });
    history.entries.set(index, entry);
    for (const listener of this.listeners) listener.entry(entry);
  }
}

const isPostponed = ({ answer }: CanonCommand): boolean =>
  answer.refusal?.metadata?.['postponed'] !== undefined;

function decoded(bytes: Uint8Array | null | undefined): pb.Command.$Properties | undefined {
  try {
    return pb.Command.decode(bytes ?? new Uint8Array());
  } catch {
    return undefined;
  }
}

type Sent = Pick<CanonCommand, 'caller' | 'command'>;

/** Converts an entry's columnar batch of purchases back into commands, independently of the product's decoder. */
function purchasesIn(columns: pb.Purchases): Sent[] {
  const people = columns.passengerId.map((passengerId, at) => ({
    passengerId,
    preference: columns.preference[at] ?? '',
  }));
  const fares = people.map((_, at) => columns.fare[at] ?? 0);
  return columns.requestId.map((requestId, at) => {
    const journey = columns.journeys[columns.journey[at] ?? 0];
    const party = columns.party[at] ?? 1;
    const paid = fares.splice(0, party);
    return {
      caller: columns.buyers[columns.buyer[at] ?? 0]?.caller ?? '',
      command: {
        requestId,
        notAfterMs: columns.notAfterMs[at] ?? 0,
        purchase: {
          ...journey,
          passengers: people.splice(0, party),
          holdMs: columns.holdMs[at] ?? 0,
          ...(journey?.currency && { fares: paid }),
        },
      },
    };
  });
}

/** Equal requests have equal bodies. */
function bodyOf(command: pb.Command.$Properties): string {
  return Buffer.from(pb.Command.encode({ ...command, notAfterMs: 0 }).finish()).toString('latin1');
}

export function decodeEntry(
  data: Uint8Array,
  answers: readonly unknown[],
): {
  readonly timeMs: number;
  readonly latestMs: number;
  readonly rowsMax: number;
  readonly commands: readonly CanonCommand[];
} {
  if (data.length === 0) return { timeMs: 0, latestMs: 0, rowsMax: 0, commands: [] };
  const { timeMs, latestMs, rowsMax, commands, purchases } = pb.CommandEntry.decode(new Uint8Array(data));
  const all = purchases ? purchasesIn(purchases) : [];
  for (const [before, { caller, command: bytes, place }] of commands.entries())
    all.splice((place ?? 0) + before, 0, { caller: caller ?? '', command: decoded(bytes) });
  return {
    timeMs,
    latestMs,
    rowsMax,
    commands: all.map(({ caller, command }, at) => ({
      caller,
      command,
      body: command === undefined ? '' : bodyOf(command),
      answer: answers[at] ?? {},
    })),
  };
}
