/**
 * The seats of one class of a run, ordered by coach number, row, and letter as the coach lists them. Internally a seat is its
 * position in that order. Callers name it by its coach and label, such as 3-23B.
 *
 * An amendment never changes a position, because orders store them. A seat is identified by its coach number and label: one that the
 * amended train still has keeps its position, a new one gets the next position, and a missing one is marked as removed.
 */
import type { pb } from '../../../proto/index.js';
import { parseSeatName, seatName } from '../../../rules/orders/passenger-choices.js';
import { lettersBeforeAisle } from '../../../rules/trains/aisles.js';

export type SeatKind = 'window' | 'aisle';
export const WINDOW = 1;
export const AISLE = 2;

/** @returns the row and the position of the letter, or undefined if the coach has no such seat */
export function parseSeat(
  label: string,
  rows: number,
  letters: string,
): { row: number; place: number } | undefined {
  const match = /^([1-9]\d{0,2})([A-Z])$/.exec(label);
  if (match === null) return undefined;
  const row = Number(match[1]);
  const place = letters.indexOf(match[2] ?? '');
  return row <= rows && place >= 0 ? { row, place } : undefined;
}

interface Seat {
  readonly coach: number;
  readonly row: number;
  readonly letter: string;
  readonly kind: number;
  readonly side: number;
  readonly isRemoved: boolean;
}

function seatsOf(coaches: readonly pb.Coach[]): Seat[] {
  const seats: Seat[] = [];
  const ordered = [...coaches].sort((a, b) => a.number - b.number);
  for (const { number, rows, letters, missing, windows, aisles } of ordered) {
    const gone = new Set(missing);
    const beforeAisle = lettersBeforeAisle(letters, aisles);
    for (let row = 1; row <= rows; row += 1) {
      let side = 0;
      for (const letter of letters) {
        const kind = (windows.includes(letter) ? WINDOW : 0) | (aisles.includes(letter) ? AISLE : 0);
        if (!gone.has(`${row}${letter}`))
          seats.push({ coach: number, row, letter, kind, side, isRemoved: false });
        if (beforeAisle.has(letter)) side += 1;
      }
    }
  }
  return seats;
}

function widestSideOf(seats: readonly Seat[]): number {
  let [widest, first] = [0, 0];
  for (const [at, { coach, row, side }] of seats.entries()) {
    const start = seats[first]!;
    if (coach !== start.coach || row !== start.row || side !== start.side) first = at;
    widest = Math.max(widest, at - first + 1);
  }
  return widest;
}

export class SeatLayout {
  /** The number of positions, including those of removed seats. */
  readonly count: number;
  /** The number of seats that the train has. */
  readonly published: number;
  /** Per seat: coach number, row (from 1), and bits WINDOW and AISLE. */
  readonly coach: Uint16Array;
  readonly row: Uint16Array;
  readonly kind: Uint8Array;
  /** Per seat: the number of aisles between it and the first letter of its row. */
  readonly side: Uint8Array;
  /** The most seats of one row that no aisle divides. */
  readonly widestSide: number;
  /** The seats that the train has, by coach, row and letter. Positions differ from that order after an amendment has added seats. */
  readonly inTrainOrder: Uint32Array;
  /** The index of each seat in `inTrainOrder`. */
  readonly rank: Uint32Array;
  readonly #letter: string;
  readonly #removed: Uint8Array;
  /** A bit set of seats for each kind, built on first use. */
  readonly #kinds: (Int32Array | undefined)[] = [];

  /**
   * @param coaches the coaches of the class, in any order
   * @param earlier the layout of the class before an amendment, whose positions are kept
   */
  constructor(coaches: readonly pb.Coach[], earlier?: SeatLayout) {
    const present = seatsOf(coaches);
    const seats = earlier === undefined ? present : earlier.#mergedWith(present);
    this.count = seats.length;
    this.published = present.length;
    this.coach = Uint16Array.from(seats, ({ coach }) => coach);
    this.row = Uint16Array.from(seats, ({ row }) => row);
    this.kind = Uint8Array.from(seats, ({ kind }) => kind);
    this.side = Uint8Array.from(seats, ({ side }) => side);
    this.widestSide = widestSideOf(present);
    this.#letter = seats.map(({ letter }) => letter).join('');
    this.#removed = Uint8Array.from(seats, ({ isRemoved }) => Number(isRemoved));
    const positions = new Map(seats.map((seat, position) => [seat, position]));
    this.inTrainOrder = Uint32Array.from(present, (seat) => positions.get(seat)!);
    this.rank = new Uint32Array(seats.length);
    for (const [rank, position] of this.inTrainOrder.entries()) this.rank[position] = rank;
  }

  #mergedWith(present: readonly Seat[]): Seat[] {
    const before = Array.from(this.coach, (coach, at): Seat => {
      return {
        coach,
        row: this.row[at]!,
        letter: this.#letter[at]!,
        kind: this.kind[at]!,
        side: 0,
        isRemoved: true,
      };
    });
    // Setting an existing key keeps its place in the Map, so existing seats keep their positions and new seats go to the end.
    const byName = new Map(
      [...before, ...present].map((seat) => [`${seat.coach} ${seat.row}${seat.letter}`, seat]),
    );
    return [...byName.values()];
  }

  /** Whether an amendment has removed the seat. */
  isRemoved(seat: number): boolean {
    return this.#removed[seat] === 1;
  }

  kindOf(seat: number): SeatKind | undefined {
    const kind = this.kind[seat]!;
    return kind & WINDOW ? 'window' : kind & AISLE ? 'aisle' : undefined;
  }

  /** The label of a seat, such as 23B. */
  label(seat: number): string {
    return `${this.row[seat]}${this.#letter[seat]}`;
  }

  /** The name of a seat within its train, such as 3-23B. */
  name(seat: number): string {
    return seatName(this.coach[seat]!, this.label(seat));
  }

  /** The position of the seat with this name, or undefined if the class does not have it or an amendment has removed it. */
  find(name: string): number | undefined {
    const { coach = -1, row, letter } = parseSeatName(name) ?? {};
    for (let seat = this.coach.indexOf(coach); seat >= 0; seat = this.coach.indexOf(coach, seat + 1))
      if (this.row[seat] === row && this.#letter[seat] === letter)
        return this.isRemoved(seat) ? undefined : seat;
    return undefined;
  }

  /** The bit set of the seats that have all the flags in `kind` (WINDOW, AISLE). */
  ofKind(kind: number): Int32Array {
    let seats = this.#kinds[kind];
    if (seats === undefined) {
      seats = new Int32Array((this.count + 31) >>> 5);
      for (const [seat, has] of this.kind.entries())
        if ((has & kind) === kind) seats[seat >>> 5]! |= 1 << (seat & 31);
      this.#kinds[kind] = seats;
    }
    return seats;
  }

  /** A score for how far apart two seats are, used only for comparisons. Coaches weigh most, then rows, then places. */
  distance(a: number, b: number): number {
    const coaches = Math.abs(this.coach[a]! - this.coach[b]!);
    const rows = coaches > 0 ? 0 : Math.abs(this.row[a]! - this.row[b]!);
    return coaches * 4_294_967_296 + rows * 65_536 + Math.abs(a - b);
  }
}
