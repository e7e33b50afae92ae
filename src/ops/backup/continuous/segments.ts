/**
 * The segments of a backup's log. A segment has the new entries of all groups, and usually ends at a restore point, whose number is that of
 * the segment. A *series* is a sequence of segments between which no entry is missing.
 *
 * A segment is a sequence of frames, each with its length in four bytes: the header as JSON, and then `GroupLog` messages.
 */
import { createHash } from 'node:crypto';
import { pb } from '../../../proto/index.js';
import type { LogPosition, Positions } from '../log/log-tail.js';
import { asFault, type BackupStore, CONCURRENCY, numbered, started } from './backup-store.js';
import { UnreadableObject } from './encryption.js';

export const LOG_FOLDER = 'log/';
const LENGTH_BYTES = 4;
/** An idle cluster gets a point this often, which shows that nothing is missing. */
export const IDLE_POINT_MS = 60_000;
/** A time that is further from the point before it is in a gap, because even an idle cluster has points more often. */
export const DISTANCE_MS_MAX = 1.5 * IDLE_POINT_MS;
const BLOCK_SEGMENTS = 256;

export interface Point {
  readonly number: number;
  readonly exact: boolean;
  /** The wall clock of the backup process before and after the cut. */
  readonly beganMs: number;
  readonly endedMs: number;
}

/** Running totals, from which a reader learns about the segments between two headers without reading them. */
export interface Totals {
  /** The first segment that is counted. It belongs to the same series. */
  readonly since: number;
  /** The latest segment whose point ended a pause, or else `since`. */
  readonly resumed: number;
  /** The stored size of the segments before this one. The other totals include this segment. */
  readonly bytesBefore: number;
  readonly writes: number;
  readonly purchases: number;
  /** The number of segments that erase a buyer. */
  readonly erasures: number;
}

export interface SegmentHeader {
  readonly number: number;
  /** The number of the first segment of the series. */
  readonly series: number;
  /** The hash of the previous segment of the series, or empty. */
  readonly previous: string;
  readonly writtenMs: number;
  /** The number of the latest segment that lists the positions of all groups, which may be this one. */
  readonly keyframe: number;
  /** The positions after the last complete round, where they differ from those of the keyframe. */
  readonly positions: readonly (readonly [group: number, position: LogPosition])[];
  /** Present if the positions are a restore point. */
  readonly point?: Point | undefined;
  /** The newest exact point of the series so far. */
  readonly lastExact?: Point | undefined;
  /** Absent if version 0.5 wrote the segment. */
  readonly totals?: Totals | undefined;
}

export interface Segment {
  readonly header: SegmentHeader;
  readonly hash: string;
  readonly storedBytes: number;
  /** Encoded. The entries of a round that was interrupted appear again in later segments. */
  readonly logs: readonly Uint8Array[];
}

export const segmentName = (number: number): string => LOG_FOLDER + numbered(number);
export const hashOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('base64url');

export function encodeSegment(header: SegmentHeader, logs: readonly Uint8Array[]): Buffer {
  return Buffer.concat(
    [Buffer.from(JSON.stringify(header)), ...logs].flatMap((frame) => {
      const length = Buffer.alloc(LENGTH_BYTES);
      length.writeUInt32BE(frame.length);
      return [length, frame];
    }),
  );
}

/** @throws UnreadableObject */
export async function readSegment(store: BackupStore, number: number): Promise<Segment> {
  const { plain: bytes, storedBytes } = await store.open(segmentName(number));
  const frames: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const start = at + LENGTH_BYTES;
    at = start + bytes.readUInt32BE(at);
    frames.push(bytes.subarray(start, at));
  }
  return {
    header: JSON.parse(String(frames[0])) as SegmentHeader,
    hash: hashOf(bytes),
    storedBytes,
    logs: frames.slice(1),
  };
}

export async function positionsAt(store: BackupStore, header: SegmentHeader): Promise<Positions> {
  const keyframe = await readSegment(store, header.keyframe);
  return new Map([...keyframe.header.positions, ...header.positions]);
}

/** Returns the highest number of a segment, or `from` if there is no higher one. */
export const lastSegment = (store: BackupStore, from: number): Promise<number> =>
  store.highest(LOG_FOLDER, from);

/** Whether `point` is exact, and some times between it and the exact point before it cannot be restored. */
export const isPause = (lastExact: Point | undefined, point: Point | undefined): boolean =>
  lastExact !== undefined && point?.exact === true && point.endedMs - lastExact.endedMs > DISTANCE_MS_MAX;

/** A reader that goes backwards takes segments without totals in blocks, so that it can read ahead. */
export const blockStart = (number: number): number => number - (number % BLOCK_SEGMENTS);

export const brokenChain = (store: BackupStore, number: number): UnreadableObject =>
  new UnreadableObject(store.pathOf(segmentName(number)), 'does not continue the segment before it');

/** Reads the segments `first` to `last` in order, several ahead, and checks their chain of hashes. It continues after a fault. */
export async function* readSegments(
  store: BackupStore,
  first: number,
  last: number,
): AsyncGenerator<Segment | UnreadableObject> {
  const ahead: Promise<Segment | UnreadableObject>[] = [];
  let previous: string | undefined;
  for (let number = first; number <= last; number += 1) {
    while (ahead.length < CONCURRENCY && number + ahead.length <= last)
      ahead.push(started(readSegment(store, number + ahead.length).catch(asFault)));
    let segment = await ahead.shift()!;
    if (
      'header' in segment &&
      segment.header.series !== number &&
      segment.header.previous !== (previous ?? segment.header.previous)
    )
      segment = brokenChain(store, number);
    previous = 'header' in segment ? segment.hash : undefined;
    yield segment;
  }
}

/** @throws UnreadableObject */
export async function* readLogs(
  store: BackupStore,
  first: number,
  last: number,
): AsyncGenerator<pb.GroupLog> {
  for await (const segment of readSegments(store, first, last)) {
    if (segment instanceof UnreadableObject) throw segment;
    for (const log of segment.logs) yield pb.GroupLog.decode(log);
  }
}
