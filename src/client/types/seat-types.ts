/** The SDK's types for seat maps, blocks and quotas. */
import type { AsOf } from '../call-options.js';
import type { Coach, RunKey, SeatBlock } from './ticket-types.js';

/** The coaches of a train, with the seats that are free for one journey. */
export interface SeatMap {
  /** The run: one train on one date of origin. */
  readonly run: RunKey;
  /** The coaches, sorted by number. */
  readonly coaches: readonly CoachSeats[];
  /** How fresh the map is. */
  readonly asOf: AsOf;
}

/** The parameters of `tickets.block`. */
export interface BlockRequest extends Pick<SeatBlock, 'name' | 'class' | 'fromStop' | 'toStop' | 'untilMs'> {
  /** The run: one train on one date of origin. */
  readonly run: RunKey;
  /** The names of 1 to 256 free seats, such as `3-12A`, or the number of free seats that the store chooses. */
  readonly seats: readonly string[] | number;
  /** If true, passengers who board at `fromStop` can buy the seats. */
  readonly quota?: boolean;
}

/** The layout of a coach, with its free seats. */
export interface CoachSeats extends Required<Coach> {
  /** The names of the free seats, such as `3-12A`. Pass one as `Passenger.seat`. */
  readonly free: readonly string[];
}
