/**
 * The segments of a backup's log. A segment has the new entries of all groups, and usually ends at a restore point, whose number is that of
 * the segment. A *series* is a sequence of segments between which no entry is missing.
 *
 * A segment is a sequence of frames, each with its length in four bytes: the header as JSON, and then `GroupLog` messages.
 */
import { createHash } from 'node:crypto';
import { pb } from '../../../proto/index.js';
import type { LogPosition, Positions } from '../log/log-tail.js';
import { asFault, type BackupStore, CONCURRENCY, numbered } from './backup-store.js';
import { UnreadableObject } from './encryption.js';

export const LOG_FOLDER = 'log/';
const LENGTH_BYTES = 4;

export interface Point {
  readonly number: number;
  readonly exact: boolean;
  /** The wall clock of the backup process before and after the cut. */
  readonly beganMs: number;
  readonly endedMs: number;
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
}

export interface Segment {
  readonly header: SegmentHeader;
  readonly hash: string;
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
  const bytes = await store.read(segmentName(number));
  const frames: Buffer[] = [];
  for (let at = 0; at < bytes.length; ) {
    const start = at + LENGTH_BYTES;
    at = start + bytes.readUInt32BE(at);
    frames.push(bytes.subarray(start, at));
  }
  return {
    header: JSON.parse(String(frames[0])) as SegmentHeader,
    hash: hashOf(bytes),
    logs: frames.slice(1),
  };
}

export async function positionsAt(store: BackupStore, header: SegmentHeader): Promise<Positions> {
  const keyframe = await readSegment(store, header.keyframe);
  return new Map([...keyframe.header.positions, ...header.positions]);
}

/** Returns the highest number of a segment, or `from` if there is no higher one. */
export async function lastSegment(store: BackupStore, from: number): Promise<number> {
  let last = from;
  for await (const number of store.numbers(LOG_FOLDER, from)) last = Math.max(last, number);
  return last;
}

/** Checks with a listing that the segments `first` to `last` exist. */
export async function hasSegments(store: BackupStore, first: number, last: number): Promise<boolean> {
  let count = 0;
  for await (const number of store.numbers(LOG_FOLDER, first)) if (number <= last) count += 1;
  return count > last - first;
}

/** Reads the segments `first` to `last` in order, several ahead, and checks their chain of hashes. It continues after a fault. */
export async function* readSegments(
  store: BackupStore,
  first: number,
  last: number,
): AsyncGenerator<Segment | UnreadableObject> {
  const ahead: Promise<Segment | UnreadableObject>[] = [];
  let previous: string | undefined;
  for (let number = first; number <= last; number += 1) {
    while (ahead.length < CONCURRENCY && number + ahead.length <= last) {
      const read = readSegment(store, number + ahead.length).catch(asFault);
      read.catch(() => {}); // The reader may end before it awaits this segment.
      ahead.push(read);
    }
    let segment = await ahead.shift()!;
    if (
      'header' in segment &&
      segment.header.series !== number &&
      segment.header.previous !== (previous ?? segment.header.previous)
    )
      segment = new UnreadableObject(
        store.pathOf(segmentName(number)),
        'does not continue the segment before it',
      );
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
