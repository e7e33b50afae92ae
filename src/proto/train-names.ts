/**
 * Matches a train name or number that a user typed. Use it only for reads and never for replicated state, because its results
 * depend on the runtime's Unicode version.
 */

/** Splits a train name into its numbers. For example, C2909/C2912 can be found by either number. */
export function numbersOf(train: string): readonly string[] {
  const numbers = train.split('/').map((number) => number.trim());
  return [...new Set(numbers.filter((number) => number !== ''))];
}

/** Returns true if `asked` is exactly the train's name or one of its numbers. */
export const matchesTrain = (train: string, asked: string): boolean =>
  train === asked || numbersOf(train).includes(asked);

/** Like `matchesTrain`, but ignores case, spaces and hyphens, so that `ice1003` matches ICE 1003. */
export function matchesTrainLoosely(train: string, asked: string): boolean {
  const wanted = normalise(asked);
  return wanted !== '' && [train, ...numbersOf(train)].some((name) => normalise(name) === wanted);
}

const normalise = (name: string): string =>
  name
    .normalize('NFKC')
    .toUpperCase()
    .replace(/[\s\p{Pd}]/gu, '');

/** Returns the trains that match exactly or, if there are none, those that match approximately. */
export function matchingTrains<T>(
  all: readonly T[],
  asked: string,
  nameOf: (each: T) => string,
): readonly T[] {
  const exact = all.filter((each) => matchesTrain(nameOf(each), asked));
  return exact.length > 0 ? exact : all.filter((each) => matchesTrainLoosely(nameOf(each), asked));
}

/** Returns the name that passengers see for the train of an offer or order. Several trains of a date may share it. */
export const trainNameOf = (journey: {
  readonly run: { readonly train: string };
  readonly trainName?: string;
}): string => journey.trainName ?? journey.run.train;
