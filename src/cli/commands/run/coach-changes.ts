/** Turns the coach flags of `railkv run amend` into the coaches to remove and to add, and describes them. */

import type { Command } from '@commander-js/extra-typings';
import type { Coach, RunPlan } from '../../../client/index.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import { UsageError } from '../../../text/usage-error.js';
import { collect, type OptionsOf, optionGroup, parseCount } from '../../options.js';

export const coachOptions = optionGroup((command: Command) =>
  command
    .option('--add-coach <coach>', 'add a coach: 17,like=4', collect)
    .option('--remove-coach <number>', 'remove a coach', collect)
    .option('--swap-coach <coach>', 'replace a coach with another of the same number: 4,rows=12', collect),
);

export interface CoachChanges {
  readonly removeCoaches: readonly number[];
  readonly addCoaches: readonly Coach[];
}

/**
 * The largest number accepted in a coach flag. It only ensures that the number fits its protobuf field. The store checks the real
 * limits.
 */
const NUMBER_MAX = 1_000_000;
const SETTINGS = ['like', 'class', 'rows', 'letters', 'windows', 'aisles', 'missing'];
const HOW_TO_WRITE = 'write a coach as 9,like=4 or as 9,class=second,rows=18,letters=ABCDF';

/** @throws UsageError, or CommandFailed COACH_NOT_FOUND. */
export function coachChanges(plan: RunPlan, values: OptionsOf<typeof coachOptions>): CoachChanges {
  const swapped = (values.swapCoach ?? []).map((text) => parseCoach(plan, text, true));
  const removed = (values.removeCoach ?? []).map((text) => findCoach(plan, text));
  return {
    removeCoaches: [...new Set([...removed, ...swapped].map(({ number }) => number))],
    addCoaches: [...swapped, ...(values.addCoach ?? []).map((text) => parseCoach(plan, text, false))],
  };
}

function findCoach({ run, coaches }: RunPlan, text: string): Coach {
  const wanted = parseCount(text, 'the coach number', 0, NUMBER_MAX);
  const found = coaches.find(({ number }) => number === wanted);
  if (found !== undefined) return found;
  throw new CommandFailed('COACH_NOT_FOUND', `train ${run.train} has no coach ${wanted}`, {
    next: `name one of its coaches: ${coaches.map(({ number }) => number).join(', ')}`,
  });
}

/**
 * Parses `NUMBER,SETTING=VALUE,...`. An omitted setting is copied from the coach that `like` names, or from the coach being
 * swapped out.
 */
function parseCoach(plan: RunPlan, text: string, isSwap: boolean): Coach {
  const [number = '', ...parts] = text.split(',').map((part) => part.trim());
  const settings = new Map<string, string>();
  for (const part of parts) {
    const [, name = '', value = ''] = /^(\w+)=(.*)$/.exec(part) ?? [];
    if (!SETTINGS.includes(name))
      throw new UsageError(`'${part}' is not one of the coach settings ${SETTINGS.join(', ')}`, HOW_TO_WRITE);
    settings.set(name, value);
  }
  const swapped = isSwap ? findCoach(plan, number) : undefined;
  const like = settings.get('like');
  const model = like === undefined ? swapped : findCoach(plan, like);
  const required = (name: 'class' | 'rows' | 'letters'): string => {
    const value = settings.get(name) ?? model?.[name];
    if (value === undefined)
      throw new UsageError(`coach ${number} needs the setting '${name}'`, HOW_TO_WRITE);
    return String(value);
  };
  const [rows, letters] = [parseCount(required('rows'), 'rows', 1, NUMBER_MAX), required('letters')];
  // Copy the positions of windows, aisles and missing seats from the model coach only if the new coach has the same seat letters.
  const layout = letters === model?.letters ? model : undefined;
  const missing = settings.get('missing')?.split('+').filter(Boolean);
  return {
    number: parseCount(number, 'the coach number', 0, NUMBER_MAX),
    class: required('class'),
    rows,
    letters,
    windows: settings.get('windows') ?? layout?.windows ?? '',
    aisles: settings.get('aisles') ?? layout?.aisles ?? '',
    missing: missing ?? layout?.missing?.filter((seat) => Number.parseInt(seat, 10) <= rows) ?? [],
  };
}

const summary = ({ class: name, rows, letters, missing = [] }: Coach): string =>
  `${plural(rows * letters.length - missing.length, 'seat')} in class ${name}`;

/** Returns one line for each coach that is removed, added or swapped. */
export function describeCoaches(
  { coaches }: RunPlan,
  { removeCoaches, addCoaches }: CoachChanges,
): readonly string[] {
  const removed = coaches.filter(({ number }) => removeCoaches.includes(number));
  return [
    ...removed.map((old) => {
      const next = addCoaches.find(({ number }) => number === old.number);
      return `coach ${old.number}: ${next === undefined ? `removed (${summary(old)})` : `${summary(next)} instead of ${summary(old)}`}`;
    }),
    ...addCoaches
      .filter(({ number }) => !removeCoaches.includes(number))
      .map((coach) => `coach ${coach.number}: added (${summary(coach)})`),
  ];
}
