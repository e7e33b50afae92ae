/** Suggests similar station names for one that does not exist. Suggestions are only shown to users and are never replicated. */
import { compareText } from '../../env/sorted.js';

/** One name of a station, folded (normalized to ignore case and accents). A station may have several. */
export interface StationName {
  readonly code: string;
  readonly name: string;
}

/**
 * Finds stations whose name contains the search text or its words, is a prefix of it, or differs from it in few letters.
 * @param asked the folded search text
 * @returns at most `limit` stations, best match first
 */
export function nearNames(
  asked: string,
  known: Iterable<StationName>,
  limit: number,
): readonly StationName[] {
  if (asked === '') return [];
  const best = new Map<string, { called: StationName; score: number }>();
  const words = asked.split(' ');
  for (const called of known) {
    const score = distance(asked, words, called.name);
    if (score < (best.get(called.code)?.score ?? FAR)) best.set(called.code, { called, score });
  }
  return [...best.values()]
    .sort((a, b) => a.score - b.score || compareText(a.called.code, b.called.code))
    .slice(0, limit)
    .map(({ called }) => called);
}

const FAR = 1_000;

/** The usual abbreviation of each word. */
const ABBREVIATIONS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    st: 'saint sankt sint street',
    ste: 'sainte',
    mt: 'mount mont',
    ft: 'fort',
    pt: 'port point',
    ave: 'avenue av',
    rd: 'road',
    sq: 'square',
    jct: 'junction jn',
    stn: 'station',
    ctr: 'center centre',
    intl: 'international',
    hbf: 'hauptbahnhof hb',
    bf: 'bahnhof bhf',
  }).flatMap(([short, words]) => words.split(' ').map((word) => [word, short] as const)),
);
const abbreviated = (word: string): string => ABBREVIATIONS.get(word) ?? word;

/** Whether a name has each of the words, in any order. The last of several may be incomplete, because it is still being typed. */
function hasWords(name: string, words: readonly string[]): boolean {
  const left = name.split(' ');
  return words.every((word, at) => {
    const isOpen = at > 0 && at === words.length - 1;
    const found = left.findIndex(
      (each) => abbreviated(each) === abbreviated(word) || (isOpen && each.startsWith(word)),
    );
    if (found >= 0) left.splice(found, 1);
    return found >= 0;
  });
}

/**
 * A smaller result is a better match. Prefix and substring matches rank above similar spellings, so `Köln` finds `Köln Hbf`
 * before `Ulm`.
 */
function distance(wanted: string, words: readonly string[], name: string): number {
  if (name === '') return FAR;
  const lengths = Math.abs(wanted.length - name.length);
  if (name.startsWith(wanted) || wanted.startsWith(name)) return lengths;
  if (wanted.length > 1 && name.includes(wanted)) return 50 + lengths;
  if (hasWords(name, words)) return Math.min(75 + lengths, 99);
  // The first word is often the city, so `Bejing` finds `Beijing South`.
  const [firstWord = ''] = name.split(' ', 1);
  return Math.min(100 + misspelling(wanted, name), 200 + misspelling(wanted, firstWord), FAR);
}

/** Returns the number of edits between two texts, or FAR if more than a third of the letters differ. */
function misspelling(wanted: string, name: string): number {
  const allowed = Math.floor(wanted.length / 3);
  if (Math.abs(wanted.length - name.length) > allowed) return FAR;
  const edits = editDistance(wanted, name);
  return edits <= allowed ? edits : FAR;
}

/** Computes the Levenshtein distance, keeping one row of the matrix at a time. */
export function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 1; i <= a.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const swap = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(swap, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}
