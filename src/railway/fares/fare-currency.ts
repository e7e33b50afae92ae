/** Determines the one currency of a set of fare tables from everything that they say about it. */
import iconv from 'iconv-lite';
import { CURRENCY_LIST_DATE, currencyDigits } from '../../client/currency.js';
import type { SheetRow } from '../../text/sheets.js';
import { currenciesCalled, splitAmount } from './currency-signs.js';
import type { FareSheet } from './fare-sheet.js';

export interface Currency {
  readonly code: string;
  readonly digits: number;
  /** Says how the currency was inferred, if the tables do not determine it. */
  readonly note?: string;
}

/** A code, sign or word for the currency, and the first row in which it occurs. */
interface Mention {
  readonly sign: string;
  readonly sheet: FareSheet;
  readonly row: SheetRow;
}

/** The currencies that an ambiguous sign (£ or ₩) is taken to mean, unless the table names another currency with that sign. */
const USUAL: readonly string[] = ['GBP', 'KRW'];

/**
 * @param sheets The tables that have amounts. There is at least one.
 * @throws FileError if the tables name no currency, an unknown one or several
 */
export function currencyOf(sheets: readonly [FareSheet, ...FareSheet[]]): Currency {
  for (const sheet of sheets) refuseOtherUnit(sheet);
  const stated = sheets.flatMap(mentionsIn);
  const isDecided = stated.some(({ sign }) => currenciesCalled(sign).length === 1);
  const mentions = isDecided ? stated : [...stated, ...sheets.flatMap(titleMentionsIn)];
  let candidates: readonly string[] | undefined;
  let narrowest = mentions[0];
  for (const mention of mentions) {
    const { sign, sheet, row } = mention;
    const meant = currenciesCalled(sign);
    if (meant.length === 0)
      throw sheet.error(
        row,
        `unknown currency ${sign}: use a code of ISO 4217 (list of ${CURRENCY_LIST_DATE}), such as CNY, EUR or JPY`,
      );
    const left = candidates?.filter((code) => meant.includes(code)) ?? meant;
    if (left.length === 0 && narrowest !== undefined)
      throw sheet.error(
        row,
        `currency ${sign} differs from ${narrowest.sign} at ${narrowest.sheet.at(narrowest.row)}: all fares must have the same currency`,
      );
    if (left.length !== candidates?.length) narrowest = mention;
    candidates = left;
  }
  const code = candidates?.length === 1 ? candidates[0] : candidates?.find((each) => USUAL.includes(each));
  if (code !== undefined) return { code, digits: currencyDigits(code) ?? 0 };
  const [first] = sheets;
  if ((candidates?.includes('CNY') ?? true) && sheets.some(isSimplifiedChinese))
    return {
      code: 'CNY',
      digits: 2,
      note: `${first.path}: the currency is taken to be CNY, because the table is in simplified Chinese: add a column currency if that is wrong`,
    };
  const advice =
    'add a column currency with a code such as EUR, or put the code in a heading, as in "fare (EUR)"';
  if (narrowest === undefined) throw first.error(first.header, `the currency is not stated: ${advice}`);
  throw narrowest.sheet.error(
    narrowest.row,
    `${narrowest.sign} may be ${candidates?.slice(0, 6).join(' or ')}: ${advice}`,
  );
}

/** Rejects a table whose title gives the amounts in a fraction or a multiple of the currency. */
function refuseOtherUnit(sheet: FareSheet): void {
  for (const row of sheet.titles) {
    const [unit] =
      /\bin (cents|pence|thousands)\b|单位: ?[分角千万]/i.exec(row.cells.join(' ').normalize('NFKC')) ?? [];
    if (unit !== undefined)
      throw sheet.error(
        row,
        `the title says '${unit}': write the fares in whole units of the currency, like 12.50`,
      );
  }
}

function mentionsIn(sheet: FareSheet): readonly Mention[] {
  const found = new Map<string, Mention>();
  const add = (sign: string, row: SheetRow): void => {
    if (sign !== '' && !found.has(sign)) found.set(sign, { sign, sheet, row });
  };
  for (const at of sheet.numberColumns) add(sheet.headings[at]?.sign ?? '', sheet.header);
  for (const row of sheet.rows) {
    add(sheet.text(row, 'currency'), row);
    for (const at of sheet.numberColumns)
      for (const sign of splitAmount(row.cells[at] ?? '').signs) add(sign, row);
  }
  return [...found.values()];
}

/** Finds a currency in a title such as `Fares in EUR`, `Fares (€)` or `单位:元`. */
function titleMentionsIn(sheet: FareSheet): readonly Mention[] {
  return sheet.titles.flatMap((row) =>
    [
      ...row.cells
        .join(' ')
        .normalize('NFKC')
        .matchAll(/(?:\bin |[(:] ?)([^\s():,.]+)/g),
    ]
      .map(([, sign = '']) => ({ sign, sheet, row }))
      .filter(
        ({ sign }) => /^([A-Z]{3}|[^A-Za-z]+|[A-Za-z]{4,})$/.test(sign) && currenciesCalled(sign).length > 0,
      ),
  );
}

/** True if the table has a character that neither traditional Chinese nor Japanese uses. */
function isSimplifiedChinese({ header, rows }: FareSheet): boolean {
  const characters = new Set(
    [header, ...rows].flatMap(({ cells }) => cells.join('').match(/\p{Script=Han}/gu) ?? []),
  );
  const isIn = (character: string, page: string): boolean => iconv.encode(character, page).length > 1;
  return [...characters].some(
    (each) => isIn(each, 'gbk') && !isIn(each, 'cp950') && !isIn(each, 'shift_jis'),
  );
}
