/** The formats of the choices that a passenger can make in a purchase: a particular seat, and a kind of passenger such as `child`. */
import type { pb } from '../../proto/index.js';

/** The most passengers of one order. The state machine enforces it, so changing it requires a new entry format. */
export const PASSENGERS_MAX = 5;

const SEAT_NAME = /^(0|[1-9]\d{0,4})-([1-9]\d{0,2})([A-Z])$/;

/** A kind of passenger is an identifier. It is ASCII, so that every replica validates it alike. */
export const PASSENGER_KIND = /^[a-z][a-z0-9-]{0,31}$/;
export const PASSENGER_KIND_SHAPE = '1 to 32 lower-case ASCII letters, digits or hyphens, such as child';

/** The name of a seat within its train, such as `3-12A` for seat 12A of coach 3. Each seat has exactly one name. */
export const seatName = (coach: number, label: string): string => `${coach}-${label}`;

export function parseSeatName(name: string): { coach: number; row: number; letter: string } | undefined {
  const [, coach, row, letter] = SEAT_NAME.exec(name) ?? [];
  return letter === undefined ? undefined : { coach: Number(coach), row: Number(row), letter };
}

export const hasChoice = ({ seat, kind }: pb.Passenger): boolean => !!(seat || kind);

/**
 * Whether a purchase asks for particular seats or names a kind of passenger. Nodes and services support these choices only from
 * the cluster level `lifeCycle` on (see versions.ts).
 */
export const hasChoices = ({ passengers }: pb.Purchase): boolean => passengers.some(hasChoice);
