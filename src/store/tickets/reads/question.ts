/**
 * The interface of a query about a line whose response can be cached. The part that depends on the timetable is prepared once and
 * stays valid until the timetable changes. The seat counts are checked again after each applied entry.
 */
import type { BucketId } from '../../state/bucket.js';
import type { LineIndex } from '../runs/line-index.js';
import type { Run } from '../runs/run.js';

export interface Question {
  /** The cache key, which is equal exactly for equal queries. */
  readonly name: string;
  readonly line: string;
  /** @throws RailkvError INVALID_REQUEST */
  check(): void;
  prepare(index: LineIndex): PreparedAnswer;
}

export interface PreparedAnswer {
  /** The runs whose seats the response reports. */
  readonly runs: readonly BucketId[];
  /**
   * @param runs the open runs for the buckets in `runs`, in the same order
   * @returns the current response, without `asOf`. It may be the same buffer as before if nothing has changed.
   * @throws RailkvError if the requested object does not exist
   */
  encode(runs: readonly Run[]): Buffer;
}
