/**
 * A cache of encoded query responses, so that a popular query is computed and encoded once.
 *
 * A cached response is used only if it was computed at the replica's current applied index, so the cache never adds staleness.
 * Entries are keyed by the state machine object. A split, a snapshot install or the removal of a replica therefore drops them
 * all.
 */
import type { pb } from '../../proto/index.js';
import type { LogIndex } from '../../raft/ids.js';
import type { PreparedAnswer, Question } from '../../store/tickets/reads/question.js';
import type { TicketMachine } from '../../store/tickets/ticket-machine.js';
import { type PreparedRead, type ReadingCore, type RoutedRead, readTickets } from './reads.js';

interface Kept {
  readonly answer: EncodedAnswer;
  /** Only for a query about a railway line: the query's plan, which is reused until the line's `timetable` changes. */
  readonly prepared?: PreparedAnswer;
  readonly timetable?: object;
}

type Generation = WeakMap<object, Map<string, Kept>>;

/** An entry's memory use is estimated as WEIGHT times its encoded size, plus WEIGHT_MIN bytes for its objects. */
const WEIGHT = 4;
const WEIGHT_MIN = 1_024;
const CHARACTER_BYTES = 2;

export class ResponseCache {
  /**
   * The cache approximates LRU with two generations of half the budget each. A hit moves the entry to the young generation. When
   * the young generation is full, it replaces the old one, which is dropped.
   */
  #young: Generation = new WeakMap();
  #old: Generation = new WeakMap();
  #youngBytes = 0;

  constructor(private readonly bytesMax: number) {}

  /**
   * Returns the encoded response to a query, from the cache if possible.
   * @param response The codec of the response message.
   * @throws RailkvError Any error of `readTickets`.
   */
  async respond(
    core: ReadingCore,
    request: RoutedRead,
    deadlineMs: number,
    question: Question,
    response: DatedResponse,
  ): Promise<Buffer> {
    const { value, asOf } = await readTickets(core, request, deadlineMs, ({ machine }, index) =>
      this.prepareRead(machine, index, question),
    );
    return value.withAsOf(asOf, response);
  }

  /** @param index The last log index that the state machine has applied. */
  prepareRead(machine: TicketMachine, index: LogIndex, question: Question): PreparedRead<EncodedAnswer> {
    const { state } = machine;
    const kept = this.#find(machine, question.name);
    if (kept?.answer.index === index) return { missing: () => NONE, read: () => kept.answer };
    let timetable = kept?.timetable;
    let prepared = kept?.prepared;
    return {
      missing: () => {
        question.check();
        const missing = state.missingOfLine(question.line);
        if (missing.length > 0) return missing;
        const line = state.line(question.line);
        if (prepared === undefined || timetable !== line.timetable) prepared = question.prepare(line);
        timetable = line.timetable;
        return state.missingRuns(prepared.runs, 'seats');
      },
      read: () => {
        if (prepared === undefined || timetable === undefined) throw new Error('read before it was loaded');
        const answer = new EncodedAnswer(
          index,
          prepared.encode(prepared.runs.map((run) => state.runs.get(run))),
        );
        this.#keep(machine, question.name, { timetable, prepared, answer });
        return answer;
      },
    };
  }

  /**
   * Returns a cached response, or encodes and caches a new one. It is for a state machine that keeps all of its data in memory,
   * so that nothing has to be loaded from disk first.
   */
  whole(machine: object, index: LogIndex, name: string, encode: () => Buffer): Buffer {
    const kept = this.#find(machine, name);
    if (kept?.answer.index === index) return kept.answer.encoded;
    const encoded = encode();
    this.#keep(machine, name, { answer: new EncodedAnswer(index, encoded) });
    return encoded;
  }

  #find(machine: object, name: string): Kept | undefined {
    const young = this.#young.get(machine)?.get(name);
    if (young !== undefined) return young;
    const old = this.#old.get(machine)?.get(name);
    if (old !== undefined) this.#keep(machine, name, old);
    return old;
  }

  #keep(machine: object, name: string, kept: Kept): void {
    let answers = this.#young.get(machine);
    const bytes = weightOf(name, kept);
    if (bytes > this.bytesMax / 2) return;
    this.#youngBytes += bytes - weightOf(name, answers?.get(name));
    if (this.#youngBytes > this.bytesMax / 2) {
      this.#old = this.#young;
      this.#young = new WeakMap();
      this.#youngBytes = bytes;
      answers = undefined;
    }
    if (answers === undefined) {
      answers = new Map();
      this.#young.set(machine, answers);
    }
    answers.set(name, kept);
  }
}

/** Estimates an entry's memory use. The cache key (`name`) is included, because clients control its length. */
const weightOf = (name: string, kept: Kept | undefined): number =>
  kept === undefined ? 0 : WEIGHT_MIN + CHARACTER_BYTES * name.length + WEIGHT * kept.answer.encoded.length;

const NONE = [] as const;

/** The codec of a response message that has an `asOf` field. */
interface DatedResponse {
  encode(message: { readonly asOf: pb.AsOf.$Properties }): { finish(): Uint8Array };
}

/** A response at one log index. It is fully encoded except for the `asOf` field, whose age changes between requests. */
export class EncodedAnswer {
  /**
   * The last response that was built with its `asOf` field. A request whose `asOf` has the same age in milliseconds reuses these
   * bytes.
   */
  #lastAsOf: { readonly ageMs: number; readonly bytes: Buffer } | undefined;

  constructor(
    readonly index: LogIndex,
    readonly encoded: Buffer,
  ) {}

  withAsOf(asOf: pb.AsOf.$Properties, response: DatedResponse): Buffer {
    const ageMs = asOf.ageMs ?? 0;
    if (this.#lastAsOf?.ageMs !== ageMs)
      this.#lastAsOf = { ageMs, bytes: Buffer.concat([this.encoded, response.encode({ asOf }).finish()]) };
    return this.#lastAsOf.bytes;
  }
}
