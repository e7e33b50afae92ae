/** Appends segments to one series. It keeps no state that the target lacks, so another process can continue the series. */
import { isDeepStrictEqual } from 'node:util';
import type { Clock, Logger } from '../../../env/env.js';
import type { Positions, Round } from '../log/log-tail.js';
import type { BackupStore, Retry } from './backup-store.js';
import { writeErasures } from './erasure-index.js';
import { addChanges, type Changes, noChanges } from './segment-changes.js';
import {
  encodeSegment,
  hashOf,
  isPause,
  type Point,
  readSegment,
  type Segment,
  type SegmentHeader,
  segmentName,
  type Totals,
} from './segments.js';

const SEGMENTS_PER_KEYFRAME = 60;

export interface WriterParts {
  readonly store: BackupStore;
  readonly clock: Clock;
  readonly retry: Retry;
}

type Stored = Pick<Segment, 'hash' | 'storedBytes'>;

const noTotals = (since: number): Totals => ({
  since,
  resumed: since,
  bytesBefore: 0,
  writes: 0,
  purchases: 0,
  erasures: 0,
});

export class SegmentWriter {
  /** The positions up to which the entries are durable. */
  positions: Positions;

  /** @param last The header of the newest durable segment, which `stored` describes too. */
  private constructor(
    private readonly parts: WriterParts,
    public last: SegmentHeader,
    private stored: Stored,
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
      totals: noTotals(number),
    };
    return new SegmentWriter(parts, header, await write(parts, header, []), positions);
  }

  /** @throws UnreadableObject */
  static async resume(parts: WriterParts, number: number): Promise<SegmentWriter> {
    const { header, hash, storedBytes } = await readSegment(parts.store, number);
    const keyframe = await readSegment(parts.store, header.keyframe);
    return new SegmentWriter(parts, header, { hash, storedBytes }, new Map(keyframe.header.positions));
  }

  /**
   * @param round The round that these entries complete, if they do.
   * @param needsKeyframe Makes the segment and its successors independent of the earlier ones.
   */
  async append(logs: readonly Uint8Array[], round?: Round, needsKeyframe = false): Promise<Changes> {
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
    const changes = addChanges(noChanges(), { logs });
    const header: SegmentHeader = {
      number,
      series: last.series,
      previous: this.stored.hash,
      writtenMs: this.parts.clock.wallMs(),
      keyframe: isKeyframe ? number : last.keyframe,
      positions: [...positions].filter(
        ([group, position]) => isKeyframe || !isDeepStrictEqual(position, this.keyframe.get(group)),
      ),
      point,
      lastExact: point?.exact ? point : last.lastExact,
      totals: this.#nextTotals(changes, point),
    };
    this.stored = await write(this.parts, header, logs);
    this.last = header;
    this.positions = positions;
    if (isKeyframe) this.keyframe = positions;
    // The index follows its segment, so that a process that is refused writes none.
    if (changes.erased.size > 0)
      await writeErasures(this.parts.store, number, changes.erased, this.parts.retry);
    return changes;
  }

  /**
   * Deletes this writer's last segment if the next segment has the hash of a different predecessor. This writer has then replaced a
   * lost segment. The periodic check could miss that loss, because it compares only sizes.
   * @throws UnreadableObject
   */
  async withdrawIfForked(store: BackupStore, log: Logger): Promise<void> {
    const { number } = this.last;
    const { header: next } = await readSegment(store, number + 1);
    if (next.series === next.number || next.previous === this.stored.hash) return;
    if ((await readSegment(store, number)).hash !== this.stored.hash) return;
    const path = store.pathOf(segmentName(number));
    await store.target.delete([path]);
    log.warn({ path }, 'deleted a segment that had replaced a lost one: run railkv backup base');
  }

  #nextTotals({ writes, purchases, erased }: Changes, point: Point | undefined): Totals {
    const { number, lastExact, totals } = this.last;
    const before = totals ?? noTotals(number + 1);
    return {
      since: before.since,
      resumed: isPause(lastExact, point) ? number + 1 : before.resumed,
      bytesBefore: totals === undefined ? 0 : totals.bytesBefore + this.stored.storedBytes,
      writes: before.writes + writes,
      purchases: before.purchases + purchases,
      erasures: before.erasures + Number(erased.size > 0),
    };
  }
}

async function write(
  { store, retry }: WriterParts,
  header: SegmentHeader,
  logs: readonly Uint8Array[],
): Promise<Stored> {
  const bytes = encodeSegment(header, logs);
  return { hash: hashOf(bytes), storedBytes: await store.create(segmentName(header.number), bytes, retry) };
}
