/** The result of comparing one etcd-io/raft test file, and which of its differences are intended. */

/**
 * `same`: every step matches. `designed`: the output differs only where the design differs. `leftOut`: the file tests a feature
 * that this core does not have.
 */
export type Verdict = 'same' | 'designed' | 'leftOut';

export interface Expectation {
  readonly verdict: Exclude<Verdict, 'same'>;
  /** The line numbers, in etcd's file, of the commands whose output differs in this core. */
  readonly lines: readonly number[];
  readonly why: string;
}

export interface Comparison {
  readonly name: string;
  readonly steps: number;
  readonly differing: readonly Difference[];
}

export interface Difference {
  readonly line: number;
  readonly command: string;
  readonly expected: string;
  readonly actual: string;
}
