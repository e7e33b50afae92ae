/**
 * Matches the train that a person has typed, for every command and page. Use it only for reads and never for replicated state,
 * because its results depend on the runtime's Unicode version.
 */
import { foldLetters } from '../stations/station-names.js';

/** A run, an offer or an order. `run.train` is the train's id, and `trainName` its display name if that differs. */
export interface NamedTrain {
  readonly run: { readonly train: string };
  readonly trainName?: string | undefined;
}

/** Splits a train name into its numbers. For example, C2909/C2912 can be found by either number. */
export function numbersOf(train: string): readonly string[] {
  const numbers = train.split('/').map((number) => number.trim());
  return [...new Set(numbers.filter((number) => number !== ''))];
}

/** Returns true if `asked` is exactly the train's name or one of its numbers. */
export const matchesTrain = (train: string, asked: string): boolean =>
  train === asked || numbersOf(train).includes(asked);

/** Other punctuation is kept, because the train 1/2 is not the train 12. */
const fold = (name: string): string => foldLetters(name).replace(/[\s\p{Pd}]/gu, '');

const namesOf = ({ run: { train }, trainName }: NamedTrain): string[] => [
  train,
  ...numbersOf(train),
  ...(trainName ? [trainName, trainLabelOf({ run: { train }, trainName })] : []),
];

/** Matches the number with which a name such as `EC 172 Hungaria` begins. A single letter after it is part of the number. */
const LEADING_NUMBER = /^\D*\d+\p{L}?(?=\s+\P{N}{2})/u;

const hasName = (train: NamedTrain, typed: string): boolean =>
  fold(typed) !== '' && namesOf(train).some((name) => fold(name) === fold(typed));

/**
 * Returns true if the text is the train's id, one of its numbers, its display name or its label, or the number with which one of
 * them begins. Case, accents, spaces and hyphens are ignored, so that `ice1003` matches ICE 1003 and `ec172` matches EC 172 Hungaria.
 */
export const isCalled = (train: NamedTrain, typed: string): boolean =>
  hasName(train, typed) ||
  namesOf(train).some((name) => {
    const number = LEADING_NUMBER.exec(name)?.[0];
    return number !== undefined && fold(number) === fold(typed);
  });

/**
 * Like `isCalled`, but also accepts a name with any time, because messages call a train with a shared name `Coast 08:00`. That is
 * the time of boarding, which a run's summary lacks, so a caller must show or read every match.
 */
export const mayBeCalled = (train: NamedTrain, typed: string): boolean =>
  isCalled(train, typed) || isCalled(train, typed.replace(/\s\d\d?:\d\d$/, ''));

/** Like `mayBeCalled`, but the beginning of a name is enough. An empty text matches every train. */
export function beginsTrainName(train: NamedTrain, typed: string): boolean {
  const wanted = fold(typed);
  return (
    wanted === '' || namesOf(train).some((name) => fold(name).startsWith(wanted)) || mayBeCalled(train, typed)
  );
}

/** Returns the best matches: the trains with exactly this id, or else with exactly this number or name, or else with it in another spelling, or else all that `isCalled` accepts. */
export function matchingTrains<Train extends NamedTrain>(
  all: readonly Train[],
  typed: string,
): readonly Train[] {
  const byId = all.filter(({ run }) => run.train === typed);
  if (byId.length > 0) return byId;
  const byName = all.filter((train) => namesOf(train).includes(typed));
  if (byName.length > 0) return byName;
  const bySpelling = all.filter((train) => hasName(train, typed));
  return bySpelling.length > 0 ? bySpelling : all.filter((train) => isCalled(train, typed));
}

/** Returns the name that passengers see. Several trains of a date may share it. */
export const trainNameOf = ({ run, trainName }: NamedTrain): string => trainName ?? run.train;

/** Returns the name that staff see: the display name with the id, such as `Coast (wk_0800)`, or the id alone. */
export const trainLabelOf = ({ run, trainName }: NamedTrain): string =>
  trainName ? `${trainName} (${run.train})` : run.train;
