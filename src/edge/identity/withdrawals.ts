/**
 * The list of holders whose access was withdrawn. It refuses every certificate and token of a name that was issued before the listed
 * time, so a later credential of that name works. Lists are only ever merged: the latest record of each name wins, so that no old or
 * incomplete list gives access back.
 *
 *     admin-2 2027-01-02T09:00:01Z
 *     kiosk-7 1969-12-31T00:00:00.20270103120000Z
 *
 * The second line lifts a withdrawal. Its fraction of a second is the time of the lift (2027-01-03 12:00:00 UTC), because release 0.9
 * accepts no third word, and reads this line as a withdrawal that refuses nothing.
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

/** The latest withdrawal of a name, or the lifting of its earlier ones. */
export interface WithdrawalRecord {
  readonly atMs: number;
  readonly isLifted: boolean;
}

export type WithdrawalRecords = ReadonlyMap<string, WithdrawalRecord>;

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;
const LIFT_PREFIX = '1969-12-31T00:00:00.';
const LIFT = /^1969-12-31T00:00:00\.(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/;

/** Returns undefined if the line is invalid. */
export function parseRecord(line: string): [name: string, record: WithdrawalRecord] | undefined {
  const [name = '', time = '', ...more] = line.trim().split(/\s+/);
  const atMs = TIME.test(time) ? Date.parse(time.replace(LIFT, '$1-$2-$3T$4:$5:$6Z')) : Number.NaN;
  if (!CALLER_SHAPE.test(name) || Number.isNaN(atMs) || more.length > 0) return undefined;
  return [name, { atMs, isLifted: LIFT.test(time) }];
}

function formatTime({ atMs, isLifted }: WithdrawalRecord): string {
  const time = new Date(atMs).toISOString();
  return isLifted ? `${LIFT_PREFIX}${time.slice(0, 19).replaceAll(/\D/g, '')}Z` : time.replace('.000', '');
}

export const formatRecord = (name: string, record: WithdrawalRecord): string =>
  `${name} ${formatTime(record)}`;

/** Returns the records as release 0.9 reads their lines. */
export const withoutLifts = (records: WithdrawalRecords): WithdrawalRecords =>
  new Map(
    [...records].map(([name, record]) => [name, { atMs: Date.parse(formatTime(record)), isLifted: false }]),
  );

/** Whether a record replaces the known one. At equal times the withdrawal wins. */
export const supersedes = (record: WithdrawalRecord, known: WithdrawalRecord | undefined): boolean =>
  known === undefined ||
  record.atMs > known.atMs ||
  (record.atMs === known.atMs && known.isLifted && !record.isLifted);

/** Returns the latest record of each name. */
export function mergeRecords(...lists: Iterable<readonly [string, WithdrawalRecord]>[]): WithdrawalRecords {
  const merged = new Map<string, WithdrawalRecord>();
  for (const list of lists)
    for (const [name, record] of list) if (supersedes(record, merged.get(name))) merged.set(name, record);
  return merged;
}

/** Returns the records that would change `known`. */
export const newsIn = (records: WithdrawalRecords, known: WithdrawalRecords): WithdrawalRecords =>
  new Map([...records].filter(([name, record]) => supersedes(record, known.get(name))));

export const inForce = (records: WithdrawalRecords): Withdrawals =>
  new Map(
    [...records].flatMap(([name, { atMs, isLifted }]) =>
      isLifted || atMs <= 0 ? [] : [[name, atMs] as const],
    ),
  );

/**
 * The format has no comments, because a name may begin with any character.
 * @throws Error if a line is invalid, because skipping it would leave its holder with access
 */
export const parseWithdrawals = (text: string): WithdrawalRecords =>
  mergeRecords(
    text.split(/\r\n|\r|\n/).flatMap((line, at) => {
      if (line.trim() === '') return [];
      const parsed = parseRecord(line);
      if (parsed === undefined)
        throw new Error(`line ${at + 1} is not a name and a time, such as "admin-2 2027-01-02T09:00:01Z"`);
      return [parsed];
    }),
  );

export const formatWithdrawals = (records: WithdrawalRecords): string =>
  [...records]
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, record]) => `${formatRecord(name, record)}\n`)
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
