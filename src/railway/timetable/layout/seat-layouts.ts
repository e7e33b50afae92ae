/**
 * Validates a layout file and selects each train's coaches and seats from it, because GTFS has no seat data. The format is
 * documented in examples/layouts/china-high-speed.yaml.
 */

import { z } from 'zod';
import type { Coach } from '../../../client/index.js';
import { CLASSES_MAX, RUN_SEATS_MAX } from '../../../rules/trains/run-limits.js';
import {
  CONDITIONS,
  type FeedNames,
  type LayoutCheck,
  type LayoutHistory,
  namesOfTrain,
  resolveRules,
  testOf,
} from './rule-names.js';

export interface LayoutQuery {
  /** The line's id in the feed. */
  readonly line: string;
  /** The ids by which rules name the line. The default is `line`. */
  readonly lineIds?: readonly string[] | undefined;
  /** The feed's route_id, or an empty string if there is none. */
  readonly route: string;
  readonly train: string;
  /** The names and the stop ids of the train's calls. */
  readonly stations?: readonly string[];
}

export interface SeatLayouts {
  /** The content of the file. Undefined for `ANY_LAYOUT`. */
  readonly definition: LayoutDefinition | undefined;
  readonly history: LayoutHistory;
  /** The result of `inFeed`, or an empty one. */
  readonly check: LayoutCheck;
  /** Returns the layouts with the names of their rules looked up in a feed. Until then, a name must match exactly. */
  inFeed(names: FeedNames): SeatLayouts;
  /** The layouts by name, in file order. */
  readonly layouts: ReadonlyMap<string, SeatLayout>;
  /** Whether any rule names a line or a route. */
  readonly namesLines: boolean;
  /** Returns the layout of the first matching rule, or undefined if none matches, or an earlier one may be meant. */
  layoutOf(train: LayoutQuery): SeatLayout | undefined;
  /** Describes each rule with a condition that `layoutOf` has not applied to any train so far. */
  unusedRules(): string[];
}

const NO_SEATS: SeatLayout = { name: '', coaches: [] };

/** Fits every train, and has no seats. It is for reading a feed whose trains are only matched, and not published. */
export const ANY_LAYOUT: SeatLayouts = {
  definition: undefined,
  history: {},
  check: { unmatched: [], names: {} },
  inFeed: () => ANY_LAYOUT,
  layouts: new Map(),
  namesLines: false,
  layoutOf: () => NO_SEATS,
  unusedRules: () => [],
};

/** The keys whose values are read as they are written, although YAML would take 101 or 007 for a number. */
export const TEXT_KEYS = ['coach', 'class', 'trains', 'lines', 'routes', 'stations', 'layout'];

export interface SeatLayout {
  readonly name: string;
  /** All runs with this layout share the array, so it must not be modified. */
  readonly coaches: readonly Coach[];
}

const ROWS_MAX = 99;
const COACHES_MAX = 32;
/** These three limits match those that the state machine enforces for a run. */
const COACH_NUMBER_MAX = 999;

type Report = (path: (string | number)[], message: string) => void;
const diagnostics =
  (context: z.RefinementCtx): Report =>
  (path, message) =>
    context.addIssue({ code: 'custom', path, message });

const LETTERS = /^[A-Z]{1,10}$/;
const letters = z.string().regex(LETTERS, 'seat letters are 1 to 10 capitals, such as ABCDF');

const NOT_A_COACH = 'a coach is a number such as 3, or a range such as 3-8';

const coachNumbers = z.string(NOT_A_COACH).transform((value, context): number[] => {
  const refuse = (message: string): never => {
    context.addIssue({ code: 'custom', message });
    return z.NEVER;
  };
  // Word processors replace a hyphen with a dash.
  const [, from, to = from] = /^(\d+)(?: ?\p{Pd} ?(\d+))?$/u.exec(value) ?? [];
  if (from === undefined) return refuse(NOT_A_COACH);
  const [first, last] = [Number(from), Number(to)];
  if (first < 1 || last < first || last > COACH_NUMBER_MAX)
    return refuse(`coach numbers go from 1 to ${COACH_NUMBER_MAX}, and a range must be ascending`);
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
});

const NOT_A_CLASS = 'a class is one word of 1 to 32 letters';
const NOT_ROWS = `the number of rows is 1 to ${ROWS_MAX}, without quotes`;

const coach = z
  .strictObject({
    coach: coachNumbers,
    class: z.string(NOT_A_CLASS).regex(/^[\p{L}\p{N}_-]{1,32}$/u, NOT_A_CLASS),
    rows: z.int(NOT_ROWS).min(1, NOT_ROWS).max(ROWS_MAX, NOT_ROWS),
    letters,
    windows: letters.optional(),
    aisles: letters.optional(),
    missing: z
      .array(z.string().regex(/^[1-9]\d?[A-Z]$/, 'a missing seat is a row and a letter, such as 1A'))
      .optional(),
  })
  .superRefine((value, context) => {
    const report = diagnostics(context);
    const known = new Set(value.letters);
    const missing = new Set(value.missing);
    for (const key of ['letters', 'windows', 'aisles'] as const) {
      const named = [...(value[key] ?? '')];
      const strange = named.find((letter) => !known.has(letter));
      if (new Set(named).size !== named.length) report([key], `${value[key]} names a letter twice`);
      if (strange !== undefined) report([key], `${strange} is not among ${value.letters}`);
    }
    for (const [at, seat] of (value.missing ?? []).entries()) {
      if (Number(seat.slice(0, -1)) > value.rows || !known.has(seat.slice(-1)))
        report(['missing', at], `this coach has no seat ${seat}`);
    }
    if (missing.size >= value.rows * known.size) report(['missing'], 'no seat is left in this coach');
  });

const layout = z
  .strictObject({ coaches: z.array(coach).min(1).max(COACHES_MAX) })
  .superRefine((value, context) => {
    const report = diagnostics(context);
    const seen = new Set<number>();
    let seats = 0;
    for (const [at, { coach: numbers, rows, letters: row }] of value.coaches.entries()) {
      const twice = numbers.find((number) => seen.has(number));
      if (twice !== undefined) report(['coaches', at, 'coach'], `coach ${twice} is defined twice`);
      for (const number of numbers) seen.add(number);
      seats += numbers.length * rows * row.length;
    }
    if (seen.size > COACHES_MAX) report(['coaches'], `${seen.size} coaches, at most ${COACHES_MAX}`);
    if (seats > RUN_SEATS_MAX) report(['coaches'], `${seats} seats, at most ${RUN_SEATS_MAX}`);
    const classes = new Set(value.coaches.map((kind) => kind.class)).size;
    if (classes > CLASSES_MAX) report(['coaches'], `${classes} classes, at most ${CLASSES_MAX}`);
  });

const rule = z.strictObject({
  trains: z.array(z.string().min(1)).min(1).optional(),
  lines: z.array(z.string().min(1)).min(1).optional(),
  routes: z.array(z.string().min(1)).min(1).optional(),
  stations: z.array(z.string().min(1)).min(1).optional(),
  layout: z.string(),
});

export const layoutFile = z
  .strictObject({ layouts: z.record(z.string().min(1), layout), rules: z.array(rule).min(1) })
  .superRefine((value, context) => {
    for (const [at, { layout: name }] of value.rules.entries()) {
      if (!Object.hasOwn(value.layouts, name))
        context.addIssue({
          code: 'custom',
          path: ['rules', at, 'layout'],
          message: `there is no layout "${name}"`,
        });
    }
  });

/** A layout file as a source stores it, with each range of coaches written out. */
export const layoutDefinition = z.object({
  layouts: z.record(
    z.string(),
    z.object({ coaches: z.array(z.object({ ...coach.shape, coach: z.array(z.number()) })) }),
  ),
  rules: z.array(rule),
});
export type LayoutDefinition = z.output<typeof layoutDefinition>;

export function seatLayouts(
  file: LayoutDefinition,
  history: LayoutHistory = {},
  feed?: FeedNames,
): SeatLayouts {
  const layouts = new Map(
    Object.entries(file.layouts).map(([name, value]) => [name, seatLayout(name, value)]),
  );
  const { rules } = file;
  const { tests, ...check } = feed
    ? resolveRules(rules, feed, history)
    : {
        ...ANY_LAYOUT.check,
        tests: rules.map((value) => CONDITIONS.flatMap((key) => (value[key] ? testOf(key, value[key]) : []))),
      };
  const unused = new Set(rules.filter((value) => conditionsOf(value) !== ''));
  const layoutOf = ({
    line,
    lineIds = [line],
    route,
    train,
    stations = [],
  }: LayoutQuery): SeatLayout | undefined => {
    // A route that is a line has the ids of that line.
    const names = {
      lines: lineIds,
      routes: route === line ? lineIds : [route],
      stations,
      trains: namesOfTrain(train),
    };
    const at = tests.findIndex((all) => all.every(({ key, fits }) => fits(names[key])));
    const fitting = rules[at];
    if (fitting === undefined) return undefined;
    unused.delete(fitting);
    const isInDoubt = tests.some(
      (all, earlier) =>
        earlier < at &&
        rules[earlier]?.layout !== fitting.layout &&
        all.every(({ key, fits, mayFit }) => mayFit?.(names[key]) || fits(names[key])),
    );
    return isInDoubt ? undefined : layouts.get(fitting.layout);
  };
  const unusedRules = (): string[] =>
    [...unused].map(
      (value) =>
        `rule ${rules.indexOf(value) + 1} (${conditionsOf(value)}) applies to no train of these dates: if it should, put it before more general rules`,
    );
  return {
    definition: file,
    history,
    check,
    inFeed: (names) => seatLayouts(file, history, names),
    layouts,
    namesLines: rules.some(({ lines, routes }) => lines ?? routes),
    layoutOf,
    unusedRules,
  };
}

const conditionsOf = (value: z.output<typeof rule>): string =>
  CONDITIONS.flatMap((key) => (value[key] ? `${key}: ${value[key].join(', ')}` : [])).join('; ');

function seatLayout(name: string, value: z.output<typeof layout>): SeatLayout {
  const coaches = value.coaches
    .flatMap((kind) => kind.coach.map((number) => ({ number, kind })))
    .sort((a, b) => a.number - b.number)
    .map(({ number, kind }) => ({
      number,
      class: kind.class,
      rows: kind.rows,
      letters: kind.letters,
      missing: [...new Set(kind.missing)],
      windows: kind.windows ?? '',
      aisles: kind.aisles ?? '',
    }));
  return { name, coaches };
}
