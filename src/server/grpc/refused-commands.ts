/**
 * Rejects the commands of a batch that exceed the caller's capacity, without fully decoding them. Under overload most commands
 * are rejected, so a rejection must cost far less than a sale.
 */
import { bodyAmong, fieldOf, settles } from '../../edge/admission/command-kind.js';
import { Fields } from '../../proto/fields.js';
import { pb } from '../../proto/index.js';

/** Protobuf field numbers in CommandBatch, SequencedCommand and Routed. */
const FIELD = { commands: 1, sequence: 1, routed: 2, command: 3, buyer: 4 } as const;
const PURCHASE_FIELD = fieldOf('purchase');

/** Counts the commands in an encoded CommandBatch without decoding them. */
export function countCommands(message: Buffer): number {
  let count = 0;
  for (const fields = new Fields(message); fields.next();) if (fields.number === FIELD.commands) count += 1;
  return count;
}

export interface Refusing {
  /** An encoded CommandBatch with the accepted commands. */
  readonly taken: Buffer;
  /** The sequence numbers of the rejected commands. */
  readonly refused: readonly number[];
  /** The rejected commands that may have to be written to the audit log: all except the purchases that a caller makes for itself. */
  readonly unusual: readonly { readonly buyer: string; readonly command: Uint8Array }[];
}

/**
 * Splits a batch into accepted and rejected commands. A malformed message is accepted whole, so that the decoder reports the
 * error.
 * @param room The most sales to accept. Commands that complete or release an existing order, such as a confirmation or a refund,
 *   do not count as sales and are never rejected (see `settles`).
 */
export function refuseBeyond(room: number, message: Buffer): Refusing {
  const taken: { readonly from: number; to: number }[] = [];
  const refused: number[] = [];
  const unusual: Refusing['unusual'][number][] = [];
  const fields = new Fields(message);
  const peek = new CommandPeek(message);
  let start = 0;
  let left = room;
  for (; fields.next(); start = fields.to) {
    if (fields.number !== FIELD.commands) continue;
    const { sequence, buyer, from, to, body } = peek.at(fields);
    const isSale = !settles(body);
    if (isSale && left === 0) {
      refused.push(sequence);
      if (buyer !== '' || body !== PURCHASE_FIELD)
        unusual.push({ buyer, command: message.subarray(from, to) });
      continue;
    }
    if (isSale) left -= 1;
    const last = taken.at(-1);
    if (last?.to === start) last.to = fields.to;
    else taken.push({ from: start, to: fields.to });
  }
  if (fields.isMalformed) return { taken: message, refused: [], unusual: [] };
  return { taken: Buffer.concat(taken.map(({ from, to }) => message.subarray(from, to))), refused, unusual };
}

/**
 * Encodes an OutcomeBatch with the same failure for each sequence number. It encodes one outcome with the largest sequence
 * number, copies it, and overwrites only the sequence number in each copy. All copies can have the same length, because protobuf
 * allows the varint of a smaller number to be padded.
 */
export function refusalsOf(sequences: readonly number[], failure: pb.Failure.$Properties): Buffer {
  const largest = sequences.reduce((most, sequence) => Math.max(most, sequence), 1);
  const one = pb.OutcomeBatch.encode({
    outcomes: [{ sequence: Math.min(largest, 2 ** 63), failure }],
  }).finish();
  const field = new Fields(one);
  field.next(); // the outcome
  field.over(field.from, field.to).next(); // its sequence
  const message = Buffer.allocUnsafe(one.length * sequences.length).fill(one);
  let start = 0;
  for (const sequence of sequences) {
    let left = sequence < 2 ** 64 ? sequence : 0; // a uint64 near 2^64 rounds up to 2^64, which the codec also writes as 0
    const last = start + field.to - 1;
    for (let at = start + field.from; at < last; at += 1, left = Math.floor(left / 128))
      message[at] = left | 0x80;
    message[last] = left;
    start += one.length;
  }
  return message;
}

/** Reads the few fields of an encoded SequencedCommand that admission needs. One instance is reused for a whole batch. */
class CommandPeek {
  sequence = 0;
  buyer = '';
  /** The encoded command occupies the bytes [from, to) of the message. */
  from = 0;
  to = 0;
  /** The number of the oneof field that gives the command's kind. */
  body = 0;
  readonly #outer: Fields;
  readonly #inner: Fields;

  constructor(private readonly message: Buffer) {
    this.#outer = new Fields(message);
    this.#inner = new Fields(message);
  }

  at({ from, to }: Fields): this {
    this.sequence = 0;
    this.buyer = '';
    this.from = 0;
    this.to = 0;
    for (const fields = this.#outer.over(from, to); fields.next();) {
      if (fields.number === FIELD.sequence) this.sequence = fields.value;
      else if (fields.number === FIELD.routed) this.buyer = this.#buyerIn(fields);
      else if (fields.number === FIELD.command) {
        this.from = fields.from;
        this.to = fields.to;
      }
    }
    this.body = bodyAmong(this.#inner.over(this.from, this.to));
    return this;
  }

  #buyerIn({ from, to }: Fields): string {
    for (const fields = this.#inner.over(from, to); fields.next();)
      if (fields.number === FIELD.buyer) return this.message.toString('utf8', fields.from, fields.to);
    return '';
  }
}
