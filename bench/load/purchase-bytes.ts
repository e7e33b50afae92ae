/**
 * Builds purchases in the wire format of a command stream, at a tenth of the cost of encoding them. One purchase is encoded for
 * each leg, and only its numbers are overwritten. A generator can thus offer many times the rate that a cluster can sell.
 */
import type { Epoch, RunKey } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { CLASS, LEGS, wanted } from '../cluster/trains.js';

/** Sequence numbers start here so that all have the same length: four bytes as a varint, and ten bytes as decimal digits. */
export const FIRST_SEQUENCE = 2 ** 21;
const DIGITS = 10;
const PLACE = '9876543210';
const LIFE_MS = 10 * 60_000;

interface Template {
  readonly bytes: Buffer;
  readonly sequenceAt: number;
  /** The offsets in `bytes` of the digits in the request id and in the passenger id. */
  readonly digitsAt: readonly number[];
}

export interface Routed {
  readonly group: number;
  readonly epoch: Epoch;
}

function template(caller: string, run: RunKey, routed: Routed, leg: number): Template {
  const command = pb.Command.encode({
    requestId: `${caller}-${PLACE}`,
    notAfterMs: Date.now() + LIFE_MS,
    purchase: {
      run,
      fromStop: leg,
      toStop: leg + 1,
      fromStation: `S${leg}`,
      toStation: `S${leg + 1}`,
      class: CLASS,
      passengers: [{ passengerId: `${caller}-${PLACE}` }],
    },
  }).finish();
  const commands = [{ sequence: FIRST_SEQUENCE, routed, command }];
  const bytes = Buffer.from(pb.CommandBatch.encode({ commands }).finish());
  const sequence = Buffer.from([0x80, 0x80, 0x80, 0x01]);
  const first = bytes.indexOf(PLACE);
  return { bytes, sequenceAt: bytes.indexOf(sequence), digitsAt: [first, bytes.indexOf(PLACE, first + 1)] };
}

let room = Buffer.alloc(0);

export class PurchaseBytes {
  private readonly templates: readonly Template[];

  constructor(caller: string, run: RunKey, routed: Routed) {
    this.templates = Array.from({ length: LEGS }, (_, n) => template(caller, run, routed, wanted(n, 1).leg));
  }

  /**
   * Builds a batch message, which is the concatenation of its encoded purchases.
   * @param from The number of the first purchase, counted from 0.
   * @returns A buffer that the next call overwrites.
   */
  batch(from: number, count: number): Buffer {
    const { templates } = this;
    let length = 0;
    for (let i = 0; i < count; i += 1) length += templates[(from + i) % LEGS]!.bytes.length;
    if (room.length < length) room = Buffer.allocUnsafe(2 * length);
    const batch = room.subarray(0, length);
    for (let i = 0, at = 0; i < count; i += 1) {
      const { bytes, sequenceAt, digitsAt } = templates[(from + i) % LEGS]!;
      batch.set(bytes, at);
      writeVarint(batch, at + sequenceAt, FIRST_SEQUENCE + from + i);
      for (const place of digitsAt) writeDigits(batch, at + place, from + i);
      at += bytes.length;
    }
    return batch;
  }
}

function writeVarint(into: Buffer, at: number, value: number): void {
  into[at] = (value & 0x7f) | 0x80;
  into[at + 1] = ((value >>> 7) & 0x7f) | 0x80;
  into[at + 2] = ((value >>> 14) & 0x7f) | 0x80;
  into[at + 3] = value >>> 21;
}

function writeDigits(into: Buffer, at: number, value: number): void {
  let left = value | 0;
  for (let i = at + DIGITS - 1; i >= at; i -= 1) {
    into[i] = 0x30 + (left % 10);
    left = (left / 10) | 0;
  }
}
