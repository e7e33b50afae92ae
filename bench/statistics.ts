/** Summarises the results of several rounds as their median and spread. */

export interface Spread {
  readonly median: number;
  readonly lowest: number;
  readonly highest: number;
}

/** Returns the median, lowest and highest of `figures`, which need not be sorted. All three are NaN if it is empty. */
export function spreadOf(figures: readonly number[]): Spread {
  const sorted = [...figures].sort((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  const at = (index: number): number => sorted[index] ?? Number.NaN;
  return {
    median: (at(Math.floor(middle)) + at(Math.ceil(middle))) / 2,
    lowest: at(0),
    highest: at(sorted.length - 1),
  };
}

export const median = (figures: readonly number[]): number => spreadOf(figures).median;

/** Returns the ratio of the two medians. Its spread is the lowest and the highest ratio within a single round. */
export function ratioOf(figures: readonly number[], to: readonly number[]): Spread {
  const turns = spreadOf(
    figures.flatMap((figure, turn) => (to[turn] === undefined ? [] : figure / to[turn])),
  );
  return { ...turns, median: median(figures) / median(to) };
}
