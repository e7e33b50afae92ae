/** Reads the boarding and alighting rules of each stop from pickup_type and drop_off_type in stop_times.txt. */
import type { StopTime, StopUse } from '../../client/index.js';
import type { CsvRow } from '../../text/table.js';
import { wholeNumber } from '../../text/whole-number.js';
import type { Findings } from './finding.js';

export type StopUses = Pick<StopTime, 'boarding' | 'alighting'>;

const REGULAR: StopUses = {};

const USES: ReadonlyMap<number | undefined, StopUse | undefined> = new Map([
  [0, undefined],
  [1, 'none'],
  [2, 'phone'],
  [3, 'driver'],
]);

const usesOf = (boarding: StopUse | undefined, alighting: StopUse | undefined): StopUses =>
  boarding === undefined && alighting === undefined
    ? REGULAR
    : { ...(boarding && { boarding }), ...(alighting && { alighting }) };

/** @returns undefined if passengers may neither board nor alight, so that the stop is not a call for them */
export function readStopUses(row: CsvRow, findings: Findings): StopUses | undefined {
  const [boarding, alighting] = (['pickup_type', 'drop_off_type'] as const).map((column) => {
    const text = row.get(column);
    const type = text === '' ? 0 : wholeNumber(text);
    if (USES.has(type)) return USES.get(type);
    const message = `${column} "${text}" is not 0, 1, 2 or 3: it counts as 1 (not allowed)`;
    findings.warn('BAD_VALUE', 'stop_times.txt', row.line, message);
    return 'none';
  });
  return boarding === 'none' && alighting === 'none' ? undefined : usesOf(boarding, alighting);
}

/** Merges the rules of two platforms that form one call. An action is allowed if either platform allows it. */
export function usesOfEither(one: StopUses, other: StopUses): StopUses {
  const either = (a: StopUse | undefined, b: StopUse | undefined): StopUse | undefined =>
    a === 'none' ? b : b === undefined ? undefined : a;
  return usesOf(either(one.boarding, other.boarding), either(one.alighting, other.alighting));
}

/**
 * Returns the rules for each call of a train. It drops the alighting rule of the first call and the boarding rule of the last,
 * because they have no effect.
 * @returns undefined if the rules allow no journey at all
 */
export function effectiveStopUses(
  calls: readonly { readonly uses: StopUses }[],
): readonly StopUses[] | undefined {
  const last = calls.length - 1;
  const uses = calls.map(({ uses: { boarding, alighting } }, at) =>
    usesOf(at === last ? undefined : boarding, at === 0 ? undefined : alighting),
  );
  const boards = uses.findIndex(({ boarding }) => boarding !== 'none');
  const alights = uses.findLastIndex(({ alighting }) => alighting !== 'none');
  return boards < alights ? uses : undefined;
}
