/**
 * Reads station names in other languages from translations.txt, keyed by stop id or by the original name. It supports both the
 * format of the GTFS reference and the older one with trans_id and lang. The file is optional, and errors in it are only
 * warnings.
 */
import { readAdvisoryTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import type { Findings } from './finding.js';

const FILE = 'translations.txt';
const CONSEQUENCE = 'stations can still be found by their original names';

export class Translations {
  readonly #byStop = new Map<string, Set<string>>();
  readonly #byName = new Map<string, Set<string>>();

  add(kind: 'stop' | 'name', key: string, translation: string): void {
    const names = kind === 'stop' ? this.#byStop : this.#byName;
    const known = names.get(key);
    if (known === undefined) names.set(key, new Set([translation]));
    else known.add(translation);
  }

  of(stop: { readonly id: string; readonly name: string }): readonly string[] {
    return [...(this.#byStop.get(stop.id) ?? []), ...(this.#byName.get(stop.name) ?? [])];
  }
}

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
    const translation = row.get('translation');
    if (translation === '') continue;
    const isOlder = row.get('trans_id') !== '';
    if (isOlder) translations.add('name', row.get('trans_id'), translation);
    else if (row.get('table_name') !== 'stops' || row.get('field_name') !== 'stop_name') continue;
    else if (row.get('record_id') !== '') translations.add('stop', row.get('record_id'), translation);
    else if (row.get('field_value') !== '') translations.add('name', row.get('field_value'), translation);
  }
  return translations;
}
