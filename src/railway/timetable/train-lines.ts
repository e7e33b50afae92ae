/**
 * Spreads trains over a fixed number of lines by a hash of their numbers (`--line-by train:N`). It suits feeds that have a route for
 * each train, which would otherwise need a Raft group for each train.
 *
 * A train's line depends only on its number and on N, so a later version of the feed puts the train on the same line even if all
 * route and trip ids have changed. For that reason the hash and the line ids must never change.
 */
import { createHash } from 'node:crypto';
import { numbersOf } from '../../rules/trains/train-names.js';
import { TimetableError } from './finding.js';

export const TRAIN_LINES_MAX = 1_000;

export class TrainLines {
  constructor(readonly count: number) {}

  /**
   * @returns undefined if `lineBy` is another way of grouping
   * @throws TimetableError if the number of lines is missing or out of range
   */
  static parse(lineBy: string): TrainLines | undefined {
    if (!lineBy.startsWith('train:')) return undefined;
    const count = Number(/^train:(\d+)$/.exec(lineBy)?.[1]);
    if (count >= 1 && count <= TRAIN_LINES_MAX) return new TrainLines(count);
    throw new TimetableError(
      `cannot group lines by ${lineBy}: give a number of lines from 1 to ${TRAIN_LINES_MAX}, as in train:16`,
    );
  }

  /** Returns the grouping that produced a line id, or undefined if the line was grouped in another way. */
  static of(line: string): TrainLines | undefined {
    const count = /^trains-\d+-of-(\d+)$/.exec(line)?.[1];
    return count === undefined ? undefined : new TrainLines(Number(count));
  }

  /** The value of --line-by that selects this grouping. */
  get lineBy(): string {
    return `train:${this.count}`;
  }

  all(): string[] {
    return Array.from({ length: this.count }, (_, at) => this.#line(at));
  }

  /**
   * Returns the id of the line that a train is assigned to. Only the first number of a name such as C2909/C2912 is hashed, so a
   * train stays on its line when it gets a second number or a suffix.
   */
  lineOf(train: string): string {
    const [number = ''] = numbersOf(train);
    return this.#line(createHash('sha256').update(number).digest().readUInt32BE() % this.count);
  }

  #line(at: number): string {
    return `trains-${String(at + 1).padStart(String(this.count).length, '0')}-of-${this.count}`;
  }
}
