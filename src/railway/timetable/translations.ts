/**
 * Reads translations.txt: the names of stations, routes and headsigns in other languages, keyed by a record's id or by the original
 * text. It supports both the format of the GTFS reference and the older one with trans_id and lang. The file is optional, and
 * errors in it are only warnings.
 *
 * Trains that leave a station with the same sign share one translation, which is that of the first such trip. If a station exceeds its
 * limit, the signs in languages other than English and Chinese are left out first.
 */

import type { Translation } from '../../rules/stations/translations.js';
import { NAME_LENGTH_MAX } from '../../rules/trains/run-limits.js';
import { plural } from '../../text/format.js';
import type { CsvRow } from '../../text/table.js';
import { columnName } from '../../text/table-form.js';
import { readAdvisoryTable } from './csv-table.js';
import { languageTagOf } from './feed-language.js';
import type { FeedSource } from './feed-source.js';
import type { FindingCode, Findings } from './finding.js';

const FILE = 'translations.txt';
const CONSEQUENCE = 'stations can still be found by their original names';

const FIELDS = [
  'stops.stop_name',
  'routes.route_short_name',
  'routes.route_long_name',
  'trips.trip_headsign',
  'stop_times.stop_headsign',
] as const;
type Field = (typeof FIELDS)[number];

/** The other fields that GTFS lets a feed translate. No page shows them, so their rows are skipped without a warning. */
const NOT_SHOWN =
  /^(?:(?:agency|pathways|levels|feed_info|attributions|areas|networks|booking_rules|rider_categories|fare_\w+)\.|stops\.(?:stop_(?:code|desc|url)|tts_stop_name|platform_code)$|routes\.route_(?:desc|url)$|trips\.trip_short_name$)/;
const UNKNOWN = { stops: 'UNKNOWN_STOP', routes: 'UNKNOWN_ROUTE', trips: 'UNKNOWN_TRIP' } as const;
type Table = keyof typeof UNKNOWN;

/** The record or text that a row translates. */
interface Target {
  readonly table: Table;
  readonly column: 'record_id' | 'field_value';
  readonly key: string;
  readonly line: number;
}

/** Warns of the first of several rows that have the same kind of fault, because one fault often affects thousands. */
function warnOfRows(findings: Findings, code: FindingCode, lines: readonly number[], fault: string): void {
  const more = lines.length > 1 ? `, like ${plural(lines.length - 1, 'similar row')}` : '';
  findings.warn(code, FILE, lines[0]!, `${fault}: the row is left out${more}`);
}

/** The rows of the file. The language of a row is empty if it is missing or unknown. */
export class Translations {
  readonly #rows = new Map<string, Translation[]>();
  /** False if only the names of stations are translated. */
  hasSigns = false;
  readonly targets: Target[] = [];

  /** @param field Empty for a row of the older format, which applies to every field. */
  add(field: Field | '', by: 'record' | 'value', key: string, row: Translation): void {
    this.#rows.getOrInsert(`${field} ${by} ${key}`, []).push(row);
    this.hasSigns ||= field !== 'stops.stop_name';
  }

  /** Returns the rows for the record first, because they take precedence over those for its value. */
  of(field: Field, record: string, value: string): Translation[] {
    return [`${field} record ${record}`, `${field} value ${value}`, ` value ${value}`].flatMap(
      (key) => this.#rows.get(key) ?? [],
    );
  }

  /** Warns of the rows that translate a record or a name which the table does not have. Without `names`, only ids are checked. */
  warnOfUnknown(
    findings: Findings,
    table: Table,
    ids: Pick<ReadonlySet<string>, 'has'>,
    names?: ReadonlySet<string>,
  ): void {
    for (const [column, known] of Object.entries({ record_id: ids, field_value: names })) {
      const unknown = this.targets.filter(
        (each) => each.table === table && each.column === column && known?.has(each.key) === false,
      );
      const lines = unknown.map(({ line }) => line);
      if (unknown[0])
        warnOfRows(findings, UNKNOWN[table], lines, `${column} "${unknown[0].key}" is not in ${table}.txt`);
    }
  }
}

/** Identifies a row of stop_times.txt. */
export const callRecord = (tripId: string, sequence: number | undefined): string => `${tripId}\n${sequence}`;

const isPrintable = (text: string): boolean => [...text].length <= NAME_LENGTH_MAX && !/\p{Cc}/u.test(text);

/** Whether a node accepts the translation. Others are left out, because they must never keep a train from being sold. */
export const isStorable = ({ language, text }: Translation): boolean => language !== '' && isPrintable(text);

export async function readTranslations(feed: FeedSource, findings: Findings): Promise<Translations> {
  const translations = new Translations();
  const faults = new Map<string, number[]>();
  let lacksColumn = false;
  const onHeader = (columns: readonly string[]): void => {
    const has = (name: string): boolean => columns.map(columnName).includes(columnName(name));
    const needed = [['table_name'], ['field_name'], ['record_id', 'field_value']];
    const missing = needed.find((names) => !names.some(has));
    lacksColumn = missing !== undefined && !has('trans_id');
    if (missing && lacksColumn)
      findings.warn(
        'MISSING_COLUMN',
        FILE,
        0,
        `the file has no column ${missing.join(' or ')}; ${CONSEQUENCE}`,
      );
  };
  const rows = readAdvisoryTable(feed, FILE, { required: ['translation'], onHeader }, findings, CONSEQUENCE);
  for await (const row of rows) {
    const text = row.get('translation');
    if (text === '' || lacksColumn) continue;
    const fault = addRow(translations, row, {
      language: languageTagOf(row.get('language') || row.get('lang')),
      text,
    });
    if (fault !== undefined) faults.getOrInsert(fault, []).push(row.line);
  }
  for (const [fault, lines] of faults) warnOfRows(findings, 'BAD_VALUE', lines, fault);
  return translations;
}

/** @returns why the row is left out, if it is invalid */
function addRow(translations: Translations, row: CsvRow, translation: Translation): string | undefined {
  const table = row
    .get('table_name')
    .toLowerCase()
    .replace(/\.(?:txt|csv)$/, '');
  const name = `${table}.${row.get('field_name').toLowerCase()}`;
  if (NOT_SHOWN.test(name)) return undefined;
  if (!isPrintable(translation.text)) return `translation needs 1 to ${NAME_LENGTH_MAX} printable characters`;
  if (row.get('trans_id') !== '') {
    translations.add('', 'value', row.get('trans_id'), translation);
    return undefined;
  }
  const field = FIELDS.find((each) => each === name);
  if (field === undefined) return `"${name}" is not a table and a field that can be translated`;
  const column = row.get('record_id') === '' ? 'field_value' : 'record_id';
  const key = row.get(column);
  if (key === '') return 'record_id and field_value are both empty';
  const isCall = table === 'stop_times';
  if (column === 'field_value') translations.add(field, 'value', key, translation);
  else if (!isCall) translations.add(field, 'record', key, translation);
  else {
    const sequence = Number(row.get('record_sub_id') || Number.NaN);
    if (Number.isNaN(sequence)) return 'record_sub_id is not a stop_sequence';
    translations.add(field, 'record', callRecord(key, sequence), translation);
  }
  translations.targets.push({ table: isCall ? 'trips' : (table as Table), column, key, line: row.line });
  return undefined;
}
