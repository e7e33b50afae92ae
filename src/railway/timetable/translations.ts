/**
 * Reads station names in other languages from translations.txt, keyed by stop id or by the original name. It supports both the
 * format of the GTFS reference and the older one with trans_id and lang. The file is optional, and errors in it are only
 * warnings.
 */
import { readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { Findings, TimetableError } from './finding.js';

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
  if (!feed.has('translations.txt')) return translations;
  const own = new Findings();
  try {
    for await (const row of readTable(feed, 'translations.txt', { required: ['translation'] }, own)) {
      const translation = row.get('translation');
      if (translation === '') continue;
      const isOlder = row.get('trans_id') !== '';
      if (isOlder) translations.add('name', row.get('trans_id'), translation);
      else if (row.get('table_name') !== 'stops' || row.get('field_name') !== 'stop_name') continue;
      else if (row.get('record_id') !== '') translations.add('stop', row.get('record_id'), translation);
      else if (row.get('field_value') !== '') translations.add('name', row.get('field_value'), translation);
    }
  } catch (error) {
    if (!(error instanceof TimetableError)) throw error;
  }
  for (const { code, file, line, message } of own.list())
    findings.warn(code, file, line, `${message}; stations can still be found by their original names`);
  return translations;
}
