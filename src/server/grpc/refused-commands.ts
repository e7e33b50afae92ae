/** What there is no room for in a message of commands. Under overload most are refused, and each shall cost far less than a sale: nothing
 *  of it is decoded but its number. */
import { bodyAmong, settles } from '../../edge/admission/command-kind.js';
import { COMMAND_ROLES } from '../../edge/identity/permissions.js';
import { Fields } from '../../proto/fields.js';
import { pb } from '../../proto/index.js';

/** Of CommandBatch, SequencedCommand and Routed. */
const FIELD = { commands: 1, sequence: 1, routed: 2, command: 3, buyer: 4 } as const;

/** @returns how many commands are in the message, without a look into them */
export function countCommands(message: Buffer): number {
  let count = 0;
  for (const fields = new Fields(message); fields.next(); ) if (fields.number === FIELD.commands) count += 1;
  return count;
}

export interface Refusing {
  /** The message of those that are taken. */
  readonly taken: Buffer;
  /** Sequences of the others. */
  readonly refused: readonly number[];
  /** Those of them that are not a caller's purchase for itself: the audit log may want them. */
  readonly unusual: readonly { readonly buyer: string; readonly command: Uint8Array }[];
}

/** Bytes that are no message are taken: whoever decodes them says so.
 *  @param room for so many sales; what settles is never refused */
export function refuseBeyond(room: number, message: Buffer): Refusing {
  const taken: { readonly from: number; to: number }[] = [];
  const refused: number[] = [];
  const unusual: Refusing['unusual'][number][] = [];
  const fields = new Fields(message);
  const glance = new Glance(message);
  let start = 0;
  let left = room;
  for (; fields.next(); start = fields.to) {
    if (fields.number !== FIELD.commands) continue;
    const { sequence, buyer, from, to, body } = glance.at(fields);
    const isSale = !settles(body);
    if (isSale && left === 0) {
      refused.push(sequence);
      if (buyer !== '' || body !== COMMAND_ROLES.purchase.field)
        unusual.push({ buyer, command: message.subarray(from, to) });
      continue;
    }
    if (isSale) left -= 1;
    const last = taken.at(-1);
    if (last?.to === start) last.to = fields.to;
    else taken.push({ from: start, to: fields.to });
  }
  if (fields.isBroken) return { taken: message, refused: [], unusual: [] };
  return { taken: Buffer.concat(taken.map(({ from, to }) => message.subarray(from, to))), refused, unusual };
}

/** An OutcomeBatch that tells each of them the same. One outcome is encoded and repeated, and only its number is written anew: protobuf
 *  lets a small number take as many bytes as the largest. */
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
    let left = sequence < 2 ** 64 ? sequence : 0; // the largest are rounded to it, and wrap as in the codec
    const last = start + field.to - 1;
    for (let at = start + field.from; at < last; at += 1, left = Math.floor(left / 128))
      message[at] = left | 0x80;
    message[last] = left;
    start += one.length;
  }
  return message;
}

/** What has to be known of a SequencedCommand, for one after the other of a message. */
class Glance {
  sequence = 0;
  buyer = '';
  /** Its command stands at [from, to). */
  from = 0;
  to = 0;
  /** The field that says which kind it is. */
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
    for (const fields = this.#outer.over(from, to); fields.next(); ) {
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
    for (const fields = this.#inner.over(from, to); fields.next(); )
      if (fields.number === FIELD.buyer) return this.message.toString('utf8', fields.from, fields.to);
    return '';
  }
}
