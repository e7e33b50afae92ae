/** Appends segments to one series. It keeps no state that the target lacks, so another process can continue the series. */
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '../../../env/env.js';
import type { Positions, Round } from '../log/log-tail.js';
import type { BackupStore, Retry } from './backup-store.js';
import { encodeSegment, hashOf, readSegment, type SegmentHeader, segmentName } from './segments.js';

const SEGMENTS_PER_KEYFRAME = 60;

export interface WriterParts {
  readonly store: BackupStore;
  readonly clock: Clock;
  readonly retry: Retry;
}

export class SegmentWriter {
  /** The positions up to which the entries are durable. */
  positions: Positions;

  /** @param last The header of the newest durable segment, whose hash is `hash`. */
  private constructor(
    private readonly parts: WriterParts,
    public last: SegmentHeader,
    private hash: string,
    private keyframe: Positions,
  ) {
    this.positions = new Map([...keyframe, ...last.positions]);
  }

  static async begin(parts: WriterParts, number: number, positions: Positions): Promise<SegmentWriter> {
    const header = {
      number,
      series: number,
      previous: '',
      writtenMs: parts.clock.wallMs(),
      keyframe: number,
      positions: [...positions],
    };
    return new SegmentWriter(parts, header, await write(parts, header, []), positions);
  }

  /** @throws UnreadableObject */
  static async resume(parts: WriterParts, number: number): Promise<SegmentWriter> {
    const { header, hash } = await readSegment(parts.store, number);
    const keyframe = await readSegment(parts.store, header.keyframe);
    return new SegmentWriter(parts, header, hash, new Map(keyframe.header.positions));
  }

  /**
   * @param round The round that these entries complete, if they do.
   * @param needsKeyframe Makes the segment and its successors independent of the earlier ones.
   */
  async append(logs: readonly Uint8Array[], round?: Round, needsKeyframe = false): Promise<void> {
    const { last } = this;
    const number = last.number + 1;
    const positions = round?.positions ?? this.positions;
    const isKeyframe = needsKeyframe || number - last.keyframe >= SEGMENTS_PER_KEYFRAME;
    const point = round?.point && {
      number,
      exact: round.point === 'exact',
      beganMs: round.beganMs,
      endedMs: round.endedMs,
    };
    const header: SegmentHeader = {
      number,
      series: last.series,
      previous: this.hash,
      writtenMs: this.parts.clock.wallMs(),
      keyframe: isKeyframe ? number : last.keyframe,
      positions: [...positions].filter(
        ([group, position]) => isKeyframe || !isDeepStrictEqual(position, this.keyframe.get(group)),
      ),
      point,
      lastExact: point?.exact ? point : last.lastExact,
    };
    this.hash = await write(this.parts, header, logs);
    this.last = header;
    this.positions = positions;
    if (isKeyframe) this.keyframe = positions;
  }
}

async function write(
  { store, retry }: WriterParts,
  header: SegmentHeader,
  logs: readonly Uint8Array[],
): Promise<string> {
  const bytes = encodeSegment(header, logs);
  await store.create(segmentName(header.number), bytes, retry);
  return hashOf(bytes);
}
