/**
 * The seats of one class of a run, ordered by coach number, row, and letter as the coach lists them. Internally a seat is its
 * position in that order. Labels such as 23B are only for display.
 */
import type { pb } from '../../../proto/index.js';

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

export class SeatLayout {
  readonly count: number;
  /** Per seat: coach number, row (from 1), and bits WINDOW and AISLE. */
  readonly coach: Uint16Array;
  readonly row: Uint16Array;
  readonly kind: Uint8Array;
  readonly #letter: string;
  /** A bit set of seats for each kind, built on first use. */
  readonly #kinds: (Int32Array | undefined)[] = [];

  /** @param coaches the coaches of the class, in any order */
  constructor(coaches: readonly pb.Coach.$Properties[]) {
    const coach: number[] = [];
    const row: number[] = [];
    const kind: number[] = [];
    let letter = '';
    const ordered = [...coaches].sort((a, b) => (a.number ?? 0) - (b.number ?? 0));
    for (const { number, rows, letters, missing, windows, aisles } of ordered) {
      const gone = new Set(missing ?? []);
      for (let r = 1; r <= (rows ?? 0); r += 1) {
        for (const place of letters ?? '') {
          if (gone.has(`${r}${place}`)) continue;
          coach.push(number ?? 0);
          row.push(r);
          kind.push((windows?.includes(place) ? WINDOW : 0) | (aisles?.includes(place) ? AISLE : 0));
          letter += place;
        }
      }
    }
    this.count = coach.length;
    this.coach = Uint16Array.from(coach);
    this.row = Uint16Array.from(row);
    this.kind = Uint8Array.from(kind);
    this.#letter = letter;
  }

  /** The label of a seat, such as 23B. */
  label(seat: number): string {
    return `${this.row[seat]}${this.#letter[seat]}`;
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
