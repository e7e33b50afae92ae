/**
 * Decodes the row of a run. The dates of a train mostly have the same stops, and many trains have the same coaches. These lists are
 * therefore looked up by their encoded bytes and shared, which saves their memory and most of the decoding.
 */
import protobuf from 'protobufjs/minimal.js';
import { pb } from '../../../proto/index.js';
import { toLatin1 } from '../../latin1.js';

/** The protobuf tags of `RunRow.plan`, and of the first three fields of `Publish`. */
const TAG = { plan: 0x0a, run: 0x0a, stops: 0x12, coaches: 0x1a } as const;
/** The encoded size of the lists that are kept for sharing, which is enough for about 5,000 trains. Decoded, they take ten times as much. */
export const SHARED_BYTES_MAX = 2 * 2 ** 20;

const shared = new Map<string, pb.Publish>();
let sharedBytes = 0;

function decodeShared(fields: Uint8Array): pb.Publish {
  const key = toLatin1(fields);
  const known = shared.get(key);
  if (known !== undefined) return known;
  const decoded = pb.Publish.decode(fields);
  Object.freeze(decoded.stops);
  Object.freeze(decoded.coaches);
  if (sharedBytes + key.length > SHARED_BYTES_MAX) {
    shared.clear();
    sharedBytes = 0;
  }
  shared.set(key, decoded);
  sharedBytes += key.length;
  return decoded;
}

/** Returns the consecutive fields with this tag at the reader's position, and moves behind them. */
function takeFields(reader: protobuf.Reader, tag: number): Uint8Array {
  const start = reader.pos;
  while (reader.buf[reader.pos] === tag) reader.skip(reader.skip(1).uint32());
  return reader.buf.subarray(start, reader.pos);
}

function decodePlan(bytes: Uint8Array): pb.Publish {
  const reader = protobuf.Reader.create(bytes);
  const run = takeFields(reader, TAG.run);
  const { stops } = decodeShared(takeFields(reader, TAG.stops));
  const { coaches } = decodeShared(takeFields(reader, TAG.coaches));
  const plan = pb.Publish.decode(Buffer.concat([run, bytes.subarray(reader.pos)]));
  // The encoder writes fields in the order of their numbers, but protobuf allows any order.
  if (plan.stops.length > 0 || plan.coaches.length > 0) return pb.Publish.decode(bytes);
  return Object.assign(plan, { stops, coaches });
}

export function decodeRunRow(value: Uint8Array): pb.RunRow {
  if (value[0] !== TAG.plan) return pb.RunRow.decode(value);
  const reader = protobuf.Reader.create(value);
  const plan = decodePlan(reader.skip(1).bytes());
  return Object.assign(pb.RunRow.decode(value.subarray(reader.pos)), { plan });
}
