/**
 * Reads translations.txt: the names of stations, routes and headsigns in other languages, keyed by a record's id or by the original
 * text. It supports both the format of the GTFS reference and the older one with trans_id and lang. The file is optional, and
 * errors in it are only warnings.
 */

import { append } from '../../env/lists.js';
import type { Translation } from '../../rules/stations/translations.js';
import { NAME_LENGTH_MAX } from '../../rules/trains/run-limits.js';
import { readAdvisoryTable } from './csv-table.js';
import { languageTagOf } from './feed-language.js';
import type { FeedSource } from './feed-source.js';
import type { Findings } from './finding.js';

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

/** The rows of the file. The language of a row is empty if it is missing or unknown. */
export class Translations {
  readonly #rows = new Map<string, Translation[]>();
  /** False if only the names of stations are translated. */
  hasSigns = false;

  /** @param field Empty for a row of the older format, which applies to every field. */
  add(field: Field | '', by: 'record' | 'value', key: string, row: Translation): void {
    append(this.#rows, `${field} ${by} ${key}`, row);
    this.hasSigns ||= field !== 'stops.stop_name';
  }

  /** Returns the rows for the record first, because they take precedence over those for its value. */
  of(field: Field, record: string, value: string): Translation[] {
    return [`${field} record ${record}`, `${field} value ${value}`, ` value ${value}`].flatMap(
      (key) => this.#rows.get(key) ?? [],
    );
  }
}

/** Identifies a row of stop_times.txt. */
export const callRecord = (tripId: string, sequence: number | undefined): string => `${tripId}\n${sequence}`;

/** Whether a node accepts the translation. Others are left out, because they must never keep a train from being sold. */
export const isStorable = ({ language, text }: Translation): boolean =>
  language !== '' && [...text].length <= NAME_LENGTH_MAX && !/\p{Cc}/u.test(text);

export async function readTranslations(feed: FeedSource, findings: Findings): Promise<Translations> {
  const translations = new Translations();
  const onHeader = (columns: readonly string[]): void => {
    const needed = [['table_name'], ['field_name'], ['record_id', 'field_value']];
    const missing = needed.find((names) => !names.some((name) => columns.includes(name)));
    if (missing && columns.includes('translation') && !columns.includes('trans_id'))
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
    if (text === '') continue;
    const translation = { language: languageTagOf(row.get('language') || row.get('lang')), text };
    const field = FIELDS.find((each) => each === `${row.get('table_name')}.${row.get('field_name')}`);
    const id = row.get('record_id');
    if (row.get('trans_id') !== '') translations.add('', 'value', row.get('trans_id'), translation);
    else if (field === undefined) continue;
    else if (id !== '') {
      const isCall = field === 'stop_times.stop_headsign';
      translations.add(
        field,
        'record',
        isCall ? callRecord(id, Number(row.get('record_sub_id'))) : id,
        translation,
      );
    } else if (row.get('field_value') !== '')
      translations.add(field, 'value', row.get('field_value'), translation);
  }
  return translations;
}
