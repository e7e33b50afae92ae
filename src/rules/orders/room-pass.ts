/**
 * A buyer who joins a waiting room (a virtual queue for a busy sale) gets a pass. This file parses passes and computes the
 * buyer's place in the queue. A pass has the form `ROOM.SERIAL.NUMBER.LOT.SIGNATURE`. NUMBER is the sequence number of the join,
 * and LOT is a hash of the buyer's name.
 *
 * Only the order services have the key for `signPass` and `verifyPass`. The other functions do not check the signature.
 */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { pb } from '../../proto/index.js';
import { type RoomSettings, roomSettingsFromWire } from './rooms.js';

const PASS_SHAPE = /^([\w-]{1,32})\.([1-9]\d{0,15})\.([1-9]\d{0,14})\.([\w-]{16})\.[\w-]{22}$/;
const POLL_MS_MIN = 1_000;
export const POLL_MS_MAX = 30_000;
/** After the lottery, this many buyers a second are expected to ask for their place. */
const ANNOUNCED_PER_SECOND = 500;

/**
 * Each second the admission rate grows by this share, and at least by 1. The growth is slow for the sake of fairness. A person learns
 * of their turn a few seconds later than a script, and the scripts that are admitted in those seconds overtake that person. With a
 * growth of 2 %, the share of the last three seconds in all admissions so far falls towards 6 % as the queue advances.
 */
export const RATE_GROWTH = 0.02;

/**
 * Returns the time between the lottery and the first admission, in which the buyers in the lottery learn their places. If they all asked
 * at the opening, most responses would be late, and scripts that compute their own place would order first. It is 0 for a small crowd.
 */
export const announcementMs = (buyers: number): number =>
  Math.min(POLL_MS_MAX, 1_000 * Math.floor(buyers / ANNOUNCED_PER_SECOND));

/** The public state of a waiting room. */
export interface Room extends RoomSettings {
  /** The seed of the lottery that orders the buyers who joined before the room opened. Absent until the room has opened. */
  readonly seed?: string;
  /** Passes with a number up to this one took part in the lottery. */
  readonly drawn: number;
  /** The highest pass number that was given out. */
  readonly joined: number;
  /** Buyers whose place in the queue is at most this number may order. The number never decreases. */
  readonly serving: number;
  /** The number of places that are not admitted yet. */
  readonly waiting: number;
  /** The number of buyers that are admitted per second at present. */
  readonly rate: number;
  /** How long ago the order service read this state, in milliseconds. */
  readonly ageMs: number;
}

/** The state of a pass in the queue of its room, with its place and estimated wait. Durations are in milliseconds. */
export type PassStanding =
  /** The pass is malformed or belongs to another room, so the buyer must join again. */
  | { readonly state: 'invalid' }
  /** The room has not opened, so the buyer has no place yet. */
  | { readonly state: 'early'; readonly pollMs: number }
  | {
      readonly state: 'waiting';
      /** The buyer's place, from 1. */
      readonly place: number;
      /** The number of places that are admitted before the buyer. */
      readonly ahead: number;
      /** The estimated wait at the present admission rate. Absent while the room is paused. */
      readonly waitMs?: number;
      /** When to read the room again, so that the turn is not missed even if the rate rises. */
      readonly pollMs: number;
    }
  /** The buyer may order. */
  | { readonly state: 'admitted'; readonly place: number };

export interface PassFields {
  readonly room: string;
  readonly serial: number;
  readonly number: number;
  readonly lot: string;
}

export function parsePass(pass: string): PassFields | undefined {
  const [, room, serial, number, lot] = PASS_SHAPE.exec(pass) ?? [];
  if (room === undefined || lot === undefined) return undefined;
  return { room, serial: Number(serial), number: Number(number), lot };
}

const lotOf = (buyer: string): string => createHash('sha256').update(buyer).digest('base64url').slice(0, 16);

/** Whether the pass was issued to this buyer. It does not check the signature. */
export const isPassOf = (pass: string, buyer: string): boolean => parsePass(pass)?.lot === lotOf(buyer);

/** Returns the first 132 bits of an HMAC, as text. */
export const keyedHash = (secret: string, text: string): string =>
  createHmac('sha256', secret).update(text).digest('base64url').slice(0, 22);

export function signPass(
  secret: string,
  { id, serial }: RoomSettings,
  buyer: string,
  number: number,
): string {
  const fields = `${id}.${serial}.${number}.${lotOf(buyer)}`;
  return `${fields}.${keyedHash(secret, `${fields} ${buyer}`)}`;
}

/** Returns the fields of a pass, or undefined unless it was signed for this room and this buyer. */
export function verifyPass(
  secret: string,
  room: RoomSettings,
  buyer: string,
  pass: string,
): PassFields | undefined {
  const fields = parsePass(pass);
  if (fields === undefined) return undefined;
  const [given, signed] = [Buffer.from(pass), Buffer.from(signPass(secret, room, buyer, fields.number))];
  return given.length === signed.length && timingSafeEqual(given, signed) ? fields : undefined;
}

/**
 * Returns the place of a pass in the queue, or undefined before the lottery. A pass that was issued before the lottery gets a
 * place that depends only on the seed and the buyer, so joining several times does not improve the buyer's chances. A later pass
 * has its own number as its place, which is behind all places from the lottery.
 */
export function placeOf(
  { seed, drawn }: { readonly seed?: string | undefined; readonly drawn: number },
  { number, lot }: PassFields,
): number | undefined {
  if (seed === undefined) return undefined;
  if (number > drawn) return number;
  const fraction = createHash('sha256').update(`${seed}.${lot}`).digest().readUIntBE(0, 6) / 2 ** 48;
  return 1 + Math.floor(fraction * drawn);
}

/**
 * Returns the place and the estimated wait of a pass. It needs only the public state of the room, and makes no call.
 * @param nowMs The current time in milliseconds since the epoch.
 */
export function passStanding(room: Room, pass: string, nowMs: number): PassStanding {
  const fields = parsePass(pass);
  if (fields?.room !== room.id || fields.serial !== room.serial) return { state: 'invalid' };
  const place = placeOf(room, fields);
  if (place === undefined) {
    // The buyer's hash chooses a moment within the announcement, so that the crowd's requests are spread evenly.
    const share = Buffer.from(fields.lot, 'base64url').readUInt16BE() / 2 ** 16;
    const spreadMs = announcementMs(room.joined);
    const leftMs = room.opensMs + share * spreadMs - nowMs;
    // If the lottery is late, the polls back off, because the whole crowd would otherwise ask every second.
    return { state: 'early', pollMs: pollMsWithin(leftMs < 0 ? Math.min(-leftMs, spreadMs) : leftMs) };
  }
  const distance = place - room.serving;
  if (distance <= 0) return { state: 'admitted', place };
  return {
    state: 'waiting',
    place,
    ahead: distance - 1,
    ...(!room.paused && { waitMs: Math.ceil((1_000 * distance) / room.rate) }),
    pollMs: pollMsWithin(soonestTurnMs(room, distance)),
  };
}

/** Returns the least time in which the room can admit `distance` more places, if its rate grows without interruption. */
export function soonestTurnMs({ rate, rateMax }: Room, distance: number): number {
  // Below 1 / RATE_GROWTH the rate grows by 1 a second, which is faster than the formula assumes, so it starts from there.
  const growingS = Math.log1p((distance * RATE_GROWTH) / Math.max(rate, 1 / RATE_GROWTH)) / RATE_GROWTH;
  return 1_000 * Math.max(growingS, distance / rateMax);
}

const pollMsWithin = (soonestMs: number): number =>
  Math.round(Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, soonestMs)));

export function roomFromWire(wire: pb.Room.$Properties): Room {
  const [joined, serving] = [wire.joined ?? 0, wire.serving ?? 0];
  return {
    ...roomSettingsFromWire(wire.settings ?? {}),
    ...(wire.seed && { seed: wire.seed }),
    drawn: wire.drawn ?? 0,
    joined,
    serving,
    waiting: Math.max(0, joined - serving),
    rate: wire.rate ?? 0,
    ageMs: wire.ageMs ?? 0,
  };
}
