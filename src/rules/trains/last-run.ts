/**
 * Memoises a function of a run's line, train and date for the most recent run, because consecutive purchases are usually for the
 * same run.
 */

type OfRun<T> = (line: string, train: string, date: string) => T;

/** @param compute A pure function. Its result is shared between callers and must not be modified. */
export function memoiseLastRun<T>(compute: OfRun<T>): OfRun<T> {
  let last:
    | { readonly line: string; readonly train: string; readonly date: string; readonly value: T }
    | undefined;
  return (line, train, date) => {
    if (last === undefined || last.train !== train || last.date !== date || last.line !== line)
      last = { line, train, date, value: compute(line, train, date) };
    return last.value;
  };
}
