/** Encodes an inventory as a row: one bit for each seat and segment, lowest segment first, with each seat padded to whole bytes. */
import { pb } from '../../../proto/index.js';
import { damage } from '../damage.js';
import { SegmentBits } from './segment-bits.js';

export function encodeTaken(bits: SegmentBits, seats: number, segments: number): Uint8Array {
  const bytes = (segments + 7) >> 3;
  const taken = new Uint8Array(seats * bytes);
  for (let seat = 0; seat < seats; seat += 1) {
    if (bits.isClear(seat, 0, segments)) continue; // fast path, such as for a newly published run
    for (let byte = 0; byte < bytes; byte += 1)
      taken[seat * bytes + byte] = bits.words[seat * bits.width + (byte >> 2)]! >>> (8 * (byte & 3));
  }
  return pb.InventoryRow.encode({ seats, segments, taken }).finish();
}

/** @throws StoreError DAMAGED if the row has another number of seats or segments */
export function decodeTaken(row: Uint8Array, seats: number, segments: number): SegmentBits {
  const { seats: rowSeats, segments: rowSegments, taken } = pb.InventoryRow.decode(row);
  const bytes = (segments + 7) >> 3;
  if (rowSeats !== seats || rowSegments !== segments || taken?.length !== seats * bytes)
    throw damage('an inventory row does not have the shape of its class');
  const bits = new SegmentBits(seats, segments);
  for (let seat = 0; seat < seats; seat += 1)
    for (let byte = 0; byte < bytes; byte += 1)
      bits.words[seat * bits.width + (byte >> 2)]! |= taken[seat * bytes + byte]! << (8 * (byte & 3));
  return bits;
}
