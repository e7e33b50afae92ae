/** Reads what a person would copy from a rendered ticket or e-mail. It uses none of the product's parsers. */
import type { SeededRandom } from '../seeded-random.js';

export interface Shown {
  readonly code: string;
  readonly train: string;
  /** As `YYYY-MM-DD`, which is what a date field submits. */
  readonly date: string;
  readonly time: string;
  readonly from: string;
  readonly to: string;
}

function parts(text: string, pattern: RegExp): string[] {
  const found = pattern.exec(text);
  if (found === null) throw new Error(`${pattern} is not in: ${text}`);
  return found.slice(1);
}

function isoDate(text: string): string {
  const [, year, month, day] = /(\d+)年(\d+)月(\d+)日/.exec(text) ?? [];
  const ms =
    year === undefined ? Date.parse(`${text} UTC`) : Date.UTC(Number(year), Number(month) - 1, Number(day));
  return new Date(ms).toISOString().slice(0, 10);
}

/** @param markup The shop's page of an order, in either language. */
export function readTicket(markup: string): Shown {
  const [card = ''] = parts(markup, /(<article class="ticket".*?<\/article>)/s);
  const [date = ''] = parts(card, /<b>([^<]*)<\/b><\/header>/);
  const stop = 'class="time">([^<]*)</span> <span>([^<]*)<';
  const [time = '', from = '', train = '', , to = ''] = parts(
    card,
    new RegExp(`${stop}.*class="track"><b>([^<]*)<.*${stop}`, 's'),
  );
  const [code = ''] = parts(card, /(?:Booking code|预订码)<\/dt><dd>(\w+)/);
  return { code, train, date: isoDate(date), time, from, to };
}

/** @param text The plain text of an English confirmation. */
export function readMail(text: string): Shown {
  const [train = '', date = '', time = '', from = '', to = ''] = parts(
    text,
    /^(.+), [^,\n]+\n(\S+) (\S+) {2}(.+)\n\S+ \S+ {2}(.+)$/m,
  );
  const [code = ''] = parts(text, /Booking code: (\w+)/);
  return { code, train, date, time, from, to };
}

/** Returns the texts as a hurried person types them: in lower case, without accents, or with one of two train numbers. */
export function hurried(shown: Shown, random: SeededRandom): Shown {
  const typed = (text: string): string => text.toLowerCase().normalize('NFD').replace(/\p{M}/gu, '');
  const { code, train, from, to } = shown;
  return {
    ...shown,
    code: typed(code),
    train: typed(random.pick(train.split('/'))),
    from: typed(from),
    to: typed(to),
  };
}
