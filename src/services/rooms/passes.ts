/** Signs and verifies the passes of a waiting room. proto/room-pass.ts describes their format. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { lotOf, type PassFields, parsePass } from '../../proto/room-pass.js';
import type { RoomSettings } from '../../proto/rooms.js';

type Room = Pick<RoomSettings, 'id' | 'serial'>;

/** Returns the first 132 bits of an HMAC, as text. */
export const digest = (secret: string, text: string): string =>
  createHmac('sha256', secret).update(text).digest('base64url').slice(0, 22);

export function signPass(secret: string, { id, serial }: Room, buyer: string, number: number): string {
  const fields = `${id}.${serial}.${number}.${lotOf(buyer)}`;
  return `${fields}.${digest(secret, `${fields} ${buyer}`)}`;
}

/** Returns the fields of a pass, or undefined unless it was signed for this room and this buyer. */
export function verifyPass(secret: string, room: Room, buyer: string, pass: string): PassFields | undefined {
  const fields = parsePass(pass);
  if (fields === undefined) return undefined;
  const [given, signed] = [Buffer.from(pass), Buffer.from(signPass(secret, room, buyer, fields.number))];
  return given.length === signed.length && timingSafeEqual(given, signed) ? fields : undefined;
}
