/** Encodes an inventory as a row: one bit for each seat and segment, lowest segment first, with each seat padded to whole bytes. */
import { pb } from '../../../proto/index.js';
import { smallBytes } from '../../small-bytes.js';
import { damage } from '../damage.js';
import { SegmentBits } from './segment-bits.js';

export function encodeTaken(bits: SegmentBits, seats: number, segments: number): Uint8Array {
  return pb.InventoryRow.encode({ seats, segments, taken: bytesOf(bits, seats, segments) }).finish();
}

function bytesOf({ words, width }: SegmentBits, seats: number, segments: number): Uint8Array {
  const bytes = (segments + 7) >> 3;
  const taken = smallBytes(seats * bytes);
  for (let byte = 0; byte < bytes; byte += 1)
    for (let seat = 0; seat < seats; seat += 1)
      taken[seat * bytes + byte] = words[seat * width + (byte >> 2)]! >>> (8 * (byte & 3));
  return taken;
}

/** @throws StoreError DAMAGED if the row has another number of seats or segments */
export function decodeTaken(row: Uint8Array, seats: number, segments: number): SegmentBits {
  const { seats: rowSeats, segments: rowSegments, taken } = pb.InventoryRow.decode(row);
  const bytes = (segments + 7) >> 3;
  if (rowSeats !== seats || rowSegments !== segments || taken.length !== seats * bytes)
    throw damage('an inventory row does not have the shape of its class');
  const bits = new SegmentBits(seats, segments);
  const { words, width } = bits;
  for (let byte = 0; byte < bytes; byte += 1)
    for (let seat = 0; seat < seats; seat += 1)
      words[seat * width + (byte >> 2)]! |= taken[seat * bytes + byte]! << (8 * (byte & 3));
  return bits;
}
