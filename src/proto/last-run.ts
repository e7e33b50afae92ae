/** Buyers come for the same run one after another: what follows from a run's names alone is worked out once for all of them. */

type OfRun<T> = (line: string, train: string, date: string) => T;

/** @param make pure; what it returns is shared, and nobody may change it */
export function ofLastRun<T>(make: OfRun<T>): OfRun<T> {
  let last:
    | { readonly line: string; readonly train: string; readonly date: string; readonly made: T }
    | undefined;
  return (line, train, date) => {
    if (last === undefined || last.train !== train || last.date !== date || last.line !== line)
      last = { line, train, date, made: make(line, train, date) };
    return last.made;
  };
}
