/**
 * Checks the names in the rules of a layout against a feed. A rule with a name that matches nothing would pass its trains on to a later
 * rule, which may sell seats that they do not have.
 */
import { nameMatcher } from '../../../rules/name-matcher.js';
import { numbersOf } from '../../../rules/trains/train-names.js';
import { isPattern, trainPattern } from './train-pattern.js';

export const CONDITIONS = ['trains', 'lines', 'routes', 'stations'] as const;
export type Condition = (typeof CONDITIONS)[number];

export type Conditions = { readonly [Key in Condition]?: readonly string[] | undefined };

/** Returns the names of one kind that a feed has on any date. */
export type FeedNames = (key: Condition) => Iterable<string>;

export interface LayoutHistory {
  /** Present if the layout is a stored one: the feed's names of each kind when all those in the rules last matched. */
  readonly before?: Conditions | undefined;
  /** The lines of other feeds. */
  readonly foreignLines?: readonly string[];
  /** Names the layout in messages. */
  readonly file?: string;
}

export interface LayoutCheck {
  /** Describes each name that matches nothing. */
  readonly unmatched: readonly string[];
  /** The value of `LayoutHistory.before` for the next import. */
  readonly names: Conditions;
}

/** A condition of a rule. It gets a train's names of its kind. */
export interface Test {
  readonly key: Condition;
  readonly fits: (names: readonly string[]) => boolean;
  /** Present if the condition has a name that matches nothing. It accepts the trains that may have had that name. */
  readonly mayFit?: (names: readonly string[]) => boolean;
}

export function testOf(
  key: Condition,
  written: readonly string[],
  resolve = (name: string): readonly string[] => [name],
): Test {
  const isWild = (name: string): boolean => key === 'trains' && isPattern(name);
  const patterns = written.filter(isWild).map(trainPattern);
  const wanted = new Set(written.filter((name) => !isWild(name)).flatMap((name) => resolve(name)));
  return {
    key,
    fits: (names) => names.some((name) => wanted.has(name) || patterns.some((matches) => matches(name))),
  };
}

export const namesOfTrain = (train: string): readonly string[] => [train, ...numbersOf(train)];

/** @returns the tests of each rule */
export function resolveRules(
  rules: readonly Conditions[],
  feed: FeedNames,
  { before, foreignLines = [], file = 'the layout' }: LayoutHistory,
): LayoutCheck & { readonly tests: readonly (readonly Test[])[] } {
  const tests = rules.map((): Test[] => []);
  const unmatched: string[] = [];
  const names: { [Key in Condition]?: readonly string[] } = {};
  const foreign = nameMatcher(foreignLines, (line) => [line]);
  for (const key of CONDITIONS) {
    if (rules.every((rule) => rule[key] === undefined)) continue;
    const present = [...new Set(key === 'trains' ? [...feed(key)].flatMap(namesOfTrain) : feed(key))].sort();
    const resolve = nameMatcher(present, (name) => [name]);
    const known = new Set(before?.[key]);
    const count = unmatched.length;
    for (const [at, { [key]: written }] of rules.entries()) {
      if (written === undefined) continue;
      const test = testOf(key, written, resolve);
      // A pattern describes a kind of train, of which a feed may have none. It is a fault only if a general rule would take over.
      const fallsThrough =
        !test.fits(present) && rules.slice(at + 1).some(({ trains }) => trains === undefined);
      const lost = written.filter((name) =>
        key === 'trains' && isPattern(name)
          ? fallsThrough
          : resolve(name).length === 0 &&
            (key === 'trains' || key === 'stations' || foreign(name).length === 0),
      );
      const blocked =
        before === undefined
          ? ''
          : `, so trains with a new ${key.slice(0, -1)} name that the rule may mean are left out`;
      for (const name of lost)
        unmatched.push(
          `${file}: rule ${at + 1} names the ${key.slice(0, -1)} "${name}", which the feed does not have${blocked}`,
        );
      const mayFit = (own: readonly string[]): boolean => own.some((name) => !known.has(name));
      tests[at]!.push(lost.length > 0 ? { ...test, mayFit } : test);
    }
    names[key] = unmatched.length === count ? present : [...known];
  }
  return { tests, unmatched, names };
}
