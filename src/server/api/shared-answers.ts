/** Answers that many ask for, computed and encoded once. Each is exactly as of the entry that was applied last, so nobody is told
 *  anything older than this replica is. Kept by machine: a split, a snapshot or a replica that goes ends all of them. */
import type { pb } from '../../proto/index.js';
import type { LogIndex } from '../../raft/ids.js';
import type { PreparedAnswer, Question } from '../../store/tickets/question.js';
import type { TicketMachine } from '../../store/tickets/ticket-machine.js';
import type { NodeCore } from '../host/node/node-core.js';
import { type Look, type RoutedRead, readTickets } from './reads.js';

interface Kept {
  readonly answer: EncodedAnswer;
  /** Of a question about a line, and what it was prepared from. */
  readonly prepared?: PreparedAnswer;
  readonly timetable?: object;
}

type Generation = WeakMap<object, Map<string, Kept>>;

/** What an answer weighs with its parts, in its own size; and its objects. */
const WEIGHT = 4;
const WEIGHT_MIN = 1_024;
const CHARACTER_BYTES = 2;

export class SharedAnswers {
  /** Two generations, each of half the bytes: what is asked for moves to the young one, and the old one goes as a whole. */
  #young: Generation = new WeakMap();
  #old: Generation = new WeakMap();
  #youngBytes = 0;

  constructor(private readonly bytesMax: number) {}

  /** @param response as which it is told  @throws as `readTickets` */
  async tell(
    core: NodeCore,
    request: RoutedRead,
    deadlineMs: number,
    question: Question,
    response: DatedResponse,
  ): Promise<Buffer> {
    const { value, asOf } = await readTickets(core, request, deadlineMs, ({ machine }, index) =>
      this.look(machine, index, question),
    );
    return value.told(asOf, response);
  }

  /** @param index up to which the machine has applied */
  look(machine: TicketMachine, index: LogIndex, question: Question): Look<EncodedAnswer> {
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

  /** Of a machine that holds all there is to tell in memory. */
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

/** Callers choose what stands in a name. */
const weightOf = (name: string, kept: Kept | undefined): number =>
  kept === undefined ? 0 : WEIGHT_MIN + CHARACTER_BYTES * name.length + WEIGHT * kept.answer.encoded.length;

const NONE = [] as const;

/** The codec of a message that says what it is as of. */
interface DatedResponse {
  encode(message: { readonly asOf: pb.AsOf.$Properties }): { finish(): Uint8Array };
}

/** A response as of one position of the log, encoded but for how old it is. */
export class EncodedAnswer {
  /** As it was told last: a thousand who ask in one millisecond are told the same. */
  #told: { readonly ageMs: number; readonly bytes: Buffer } | undefined;

  constructor(
    readonly index: LogIndex,
    readonly encoded: Buffer,
  ) {}

  told(asOf: pb.AsOf.$Properties, response: DatedResponse): Buffer {
    const ageMs = asOf.ageMs ?? 0;
    if (this.#told?.ageMs !== ageMs)
      this.#told = { ageMs, bytes: Buffer.concat([this.encoded, response.encode({ asOf }).finish()]) };
    return this.#told.bytes;
  }
}
