/** The changes of train that a timetable states for a station, and their wire form. */
import { pb } from '../../proto/index.js';

/** A change after an arrival at a station. The first one of a station's list that fits two trains applies. */
export interface StationTransfer {
  /** The code of the station from which the next train departs. */
  readonly to: string;
  /** The time that the change needs, in seconds. It is absent if the change is forbidden. */
  readonly neededS?: number;
  /** The trains from which passengers change. An empty list means every train. */
  readonly arriving: readonly TransferTrains[];
  /** The trains to which passengers change. An empty list means every train. */
  readonly departing: readonly TransferTrains[];
  /** The dates of origin of the arriving runs, in days since 1970-01-01. An empty list means every date. */
  readonly days: readonly number[];
  /** How specific the feed's row is. An import sorts the list by it, highest first. */
  readonly rank: number;
}

/** One train of a line, or all of them. */
export interface TransferTrains {
  /** The id of the line. */
  readonly line: string;
  /** The published name of the train, or an empty string for every train. */
  readonly train: string;
}

/** The limit for one station. A lookup of 64 stations then fits into a message of 4 MiB. */
export const TRANSFER_BYTES_MAX = 60 * 1_024;
export const TRANSFER_S_MAX = 86_400;

export const dayNumber = (date: string): number => Date.parse(date) / 86_400_000;

export const transfersToWire = (transfers: readonly StationTransfer[]): pb.StationTransfers.$Properties => ({
  transfers: transfers.map(({ to, neededS, arriving, departing, days, rank }) => ({
    to,
    ...(neededS === undefined ? { forbidden: true } : { neededS }),
    arriving: [...arriving],
    departing: [...departing],
    days: [...days],
    rank,
  })),
});

const trainsFromWire = ({ line, train }: pb.TransferTrains.$Properties): TransferTrains => ({
  line: line ?? '',
  train: train ?? '',
});

export const transfersFromWire = ({ transfers }: pb.StationTransfers.$Properties): StationTransfer[] =>
  (transfers ?? []).map((each) => ({
    to: each.to ?? '',
    ...(!each.forbidden && { neededS: each.neededS ?? 0 }),
    arriving: (each.arriving ?? []).map(trainsFromWire),
    departing: (each.departing ?? []).map(trainsFromWire),
    days: [...(each.days ?? [])],
    rank: each.rank ?? 0,
  }));

export const transferBytes = (transfers: readonly StationTransfer[] = []): number =>
  pb.StationTransfers.encode(transfersToWire(transfers)).finish().length;
