/**
 * Finds the language of a feed's names. The feed states it in feed_lang or agency_lang, and the script decides only if it is silent.
 * Names in Han characters count as Chinese unless that language is Japanese or Korean. If the feed states none of the three, one station
 * name in kana makes it Japanese.
 */
import { LANGUAGE_TAG, writingOf } from '../../rules/stations/translations.js';
import { readAdvisoryTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { Findings } from './finding.js';

const KANA = /[\p{Script=Hiragana}\p{Script=Katakana}]/u;

/** Returns the canonical form of a language tag, or an empty string if it names no known language, as `mul` does. */
export function languageTagOf(text: string): string {
  const tag = text.replaceAll('_', '-');
  if (!LANGUAGE_TAG.test(tag) || writingOf(tag).script === '') return '';
  return new Intl.Locale(tag).baseName;
}

/**
 * @param names The names of the feed's stations.
 * @returns undefined if the language is unknown
 */
export async function readLanguage(feed: FeedSource, names: readonly string[]): Promise<string | undefined> {
  const stated =
    (await only(feed, 'feed_info.txt', 'feed_lang')) ?? (await only(feed, 'agency.txt', 'agency_lang'));
  // Some tools write `en` into every feed, so a language without Han characters says nothing about names in kana.
  const hasHan = stated !== undefined && /^(?:Han|Jpan|Kore)/.test(writingOf(stated).script);
  return !hasHan && names.some((name) => KANA.test(name)) ? 'ja' : stated;
}

/** Returns the language on which all rows agree. The errors of the file are dropped, because its main reader reports them. */
async function only(feed: FeedSource, file: string, column: string): Promise<string | undefined> {
  const tags = new Set<string>();
  for await (const row of readAdvisoryTable(feed, file, { required: [column] }, new Findings(), ''))
    tags.add(languageTagOf(row.get(column)));
  tags.delete('');
  return tags.size === 1 ? [...tags][0] : undefined;
}
