/** Recognises the columns of a fare table by their English and Chinese headings. */
import { columnName } from '../../text/table-form.js';
import { currenciesCalled } from './currency-signs.js';

const HEADINGS = {
  from: 'from, origin, from station, origin station, departure station, from stop, 出发站, 发站, 起点站, 始发站, 起点, 出发地, 上车站, 起站, 出發站',
  to: 'to, destination, to station, destination station, arrival station, to stop, 到达站, 到站, 终点站, 终到站, 终点, 目的地, 下车站, 迄站, 到達站',
  class:
    'class, seat class, travel class, fare class, class of travel, seat type, 席别, 座席, 坐席, 座位等级, 座位类型, 等级, 席位, 席別',
  fare: 'fare, fares, price, ticket price, amount, adult fare, 票价, 价格, 全价, 全价票, 金额, 票價',
  currency: 'currency, currency code, currency type, 币种, 货币, 币别, 幣別',
  line: 'line, lines, line id, line name, 线路, 线名, 线路名称, 線路',
  per_km:
    'per km, price per km, fare per km, rate per km, per kilometre, per kilometer, 每公里, 每公里票价, 每公里单价, 票价率',
  from_km: 'from km, 起始里程, 起始公里',
  rounded_to: 'rounded to, round to, rounding, 取整, 取整单位',
  station: 'station, station name, stop, stop name, 车站, 站名, 车站名称',
  km: 'km, kilometres, kilometers, kilometre, kilometer, distance km, 里程, 公里, 里程公里, 里程km',
} as const;

export type Column = keyof typeof HEADINGS;

const namesIn = (list: string): readonly string[] => list.split(', ').map(columnName);

const COLUMN_BY_NAME: ReadonlyMap<string, Column> = new Map(
  (Object.keys(HEADINGS) as Column[]).flatMap((column) =>
    namesIn(HEADINGS[column]).map((name) => [name, column] as const),
  ),
);

/** Headings of remarks, and of other columns that may hold numbers but never the fares of a class. */
const REMARKS = new Set(namesIn('note, notes, remark, remarks, comment, comments, 备注, 说明'));
const NO_CLASSES = new Set(
  namesIn(
    '#, no, nr, id, index, row, unnamed 0, distance, miles, duration, time, minutes, train, year, zone, 序号, 编号, 车次, 历时',
  ),
);

export interface Heading {
  readonly text: string;
  /** Undefined if the heading is not one of the known ones. */
  readonly column: Column | undefined;
  /** The heading without its currency, such as `Second` for `Second (EUR)`. */
  readonly label: string;
  /** The currency that the heading names. Empty if it names none. */
  readonly sign: string;
}

/** A longer cell is not searched for a currency, because that search is quadratic. */
const HEADING_LENGTH_MAX = 256;

export function headingOf(text: string): Heading {
  const column = COLUMN_BY_NAME.get(columnName(text));
  // Only a bracket or the last word can be a currency. Its form is restricted, because words such as "all" are codes too.
  const [, label, bracketed, last] =
    /^(.+?)(?:\s*[([](?:in )?([^()[\]]+)[)\]]|(?: in |[\s_/,]+)([A-Z]{3}|(?<=^(?:[Ff]are|[Pp]rice)_)[a-z]{3}|\p{Sc}|元))$/u.exec(
      text.length > HEADING_LENGTH_MAX ? '' : text.normalize('NFKC'),
    ) ?? [];
  const sign = bracketed ?? last ?? '';
  if (
    label === undefined ||
    (column !== undefined && !/\p{Sc}/u.test(sign)) ||
    currenciesCalled(sign).length === 0
  )
    return { text, column, label: text, sign: '' };
  return { text, column: COLUMN_BY_NAME.get(columnName(label)), label, sign };
}

/** Counts the different known columns in a row. The row with the most is the header. */
export function headerScore(cells: readonly string[]): number {
  return new Set(cells.flatMap((cell) => headingOf(cell).column ?? [])).size;
}

export const isRemarks = ({ label }: Heading): boolean => REMARKS.has(columnName(label));

/** Returns the class that a heading such as `second`, `Second class fare` or `二等座票价` names, if it can name one. */
export function classOfHeading(heading: Heading): string | undefined {
  const { column, label } = heading;
  if (column !== undefined || isRemarks(heading) || NO_CLASSES.has(columnName(label))) return undefined;
  return label.replace(/^(fare|price)[\s_]+|(?<![\s_])[\s_]+(fare|price)$|票价$/i, '');
}
