/**
 * The list of holders whose access was withdrawn. It refuses every certificate and token of a name that was issued before the listed
 * time, so a later credential of that name works. It is a file and not replicated state, because it must work without a quorum.
 *
 *     admin-2 2027-01-02T09:00:01Z
 */
import { compareText } from '../../env/sorted.js';
import { RailkvError } from '../../proto/errors.js';
import { CALLER_SHAPE } from '../../proto/principal.js';

/** The file lies beside the client CA, so that no cluster file has to change. */
export const WITHDRAWALS_FILE = 'withdrawn.txt';

export const WITHDRAWALS_MAX = 100_000;

/** Maps each name to the time, in milliseconds since the epoch, from which its credentials are accepted again. */
export type Withdrawals = ReadonlyMap<string, number>;

export const NO_WITHDRAWALS: Withdrawals = new Map();

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/**
 * The format has no comments, because a name may begin with any character.
 * @throws Error if a line is invalid, because skipping it would give its holder access again
 */
export function parseWithdrawals(text: string): Withdrawals {
  const list = new Map<string, number>();
  for (const [at, line] of text.split(/\r\n|\r|\n/).entries()) {
    const [name = '', time = '', ...more] = line.trim().split(/\s+/);
    if (name === '') continue;
    const fromMs = TIME.test(time) ? Date.parse(time) : Number.NaN;
    if (!CALLER_SHAPE.test(name) || Number.isNaN(fromMs) || more.length > 0)
      throw new Error(`line ${at + 1} is not a name and a time, such as "admin-2 2027-01-02T09:00:01Z"`);
    list.set(name, Math.max(fromMs, list.get(name) ?? fromMs));
  }
  if (list.size > WITHDRAWALS_MAX)
    throw new Error(
      `lists more than ${WITHDRAWALS_MAX} names: remove those whose old credentials have expired`,
    );
  return list;
}

export const formatWithdrawals = (list: Withdrawals): string =>
  [...list]
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, fromMs]) => `${name} ${new Date(fromMs).toISOString().replace('.000', '')}\n`)
    .join('');

/** @param issuedMs a certificate's start of validity, or a token's time of issue */
export const isWithdrawn = (list: Withdrawals, name: string, issuedMs: number): boolean =>
  issuedMs < (list.get(name) ?? Number.NEGATIVE_INFINITY);

/** @throws RailkvError UNAUTHENTICATED */
export function refuseWithdrawn(
  list: Withdrawals,
  name: string,
  issuedMs: number,
  kind: 'certificate' | 'token',
): void {
  if (!isWithdrawn(list, name, issuedMs)) return;
  const at = new Date(list.get(name) ?? 0).toISOString();
  const field = kind === 'token' ? '`iat`' : 'start of validity';
  throw new RailkvError(
    'UNAUTHENTICATED',
    `the access of ${name} was withdrawn at ${at}, and this ${kind} is older: ask an operator for a new one, whose ${field} is not before that time`,
    { metadata: { withdrawn: at } },
  );
}

/** Returns the names whose withdrawn credentials work again if one list replaces another. */
export const liftedNames = (before: Withdrawals, after: Withdrawals): string[] =>
  [...before].filter(([name, fromMs]) => (after.get(name) ?? 0) < fromMs).map(([name]) => name);

/** A line with this time refuses nothing. Unlike an empty file, it cannot result from an interrupted copy. */
export const HOW_TO_LIFT =
  'to lift the last withdrawal, keep its line and set its time to 1970-01-01T00:00:00Z';
