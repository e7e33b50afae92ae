/**
 * Recognises the cells of a fare table that limit a fare to some dates, trains or passengers, or that change its amount. railkv has
 * one fare for each journey and class, so ignoring such a cell would charge the row's fare for tickets that it is not meant for.
 */
import { columnName } from '../../text/table-form.js';
import { type Heading, isRemarks } from './fare-columns.js';

/**
 * Headings of columns that only number a row or describe its journey. Any other heading may name a condition, because no list of
 * words covers every language.
 *
 * The patterns match headings and cells in the form that `columnName` gives them: lower case, with only letters and digits.
 */
const DESCRIPTIVE_HEADING =
  /^(|no|nr|id|index|row|unnamed0|distance|miles|duration|minutes|updated|序号|编号|历时)$/;

/** Headings that name a condition even above numbers, which would otherwise be the fares of a class. */
const CONDITION_HEADINGS: readonly RegExp[] = [
  /^(valid|effective|expir|gültig)|^(start|end|from|to|travel|departure)?dates?(from|to)?$|^(since|until)$/,
  /^(season|period|year|(week)?days?(ofweek)?|daytype|(off)?peak|timeofday|departuretime)$/,
  /^(trains?|trips?|services?)(no|nr|number|id|name|type|category|code)?$|^(routes?(id)?|via|direction|quota)$/,
  /^(passenger|rider|travell?er|customer|age)s?(type|category|group)?(id)?$|^(ticket|fare)(type|category|kind)$/,
  /^(discount|concession|railcard|surcharge|supplement|(min|minimum|max|maximum|base)(fare|price|charge))$/,
  /有效期|生效|失效|^(开始|起始|截止|结束|执行|乘车)?日期$|^(车次|車次|车型|列车类型|经由|票种|票種|[旅乘]客类型|折扣|起步价|最低票价)$/,
];

/** Cells that restrict a fare under any heading. */
const CONDITION_CELL =
  /^(child(ren)?|infant|youth|student|senior|concession|reduced|(off)?peak|weekends?|weekdays?|(offpeak|day)?return|roundtrip|儿童票?|学生票?|往返)$/;

/** Cells that every ticket satisfies. A cell such as `*` or `-` has the empty name. */
const UNRESTRICTED_CELL =
  /^(|0+|all|any|always|daily|none|na|adults?|full|single|oneway|both|全部|不限|无|成人票?|全价票?|单程)$/;

/** True for a column that can hold neither fares nor conditions. */
export const isDescriptive = (heading: Heading): boolean =>
  isRemarks(heading) || DESCRIPTIVE_HEADING.test(columnName(heading.label));

/**
 * Returns a function that reports whether a cell of this column may be a condition. Remarks are not interpreted.
 * @param isRead True for a column that has the fares of a class.
 */
export function conditionTest(heading: Heading, isRead: boolean): (cell: string) => boolean {
  if (heading.column !== undefined || isRemarks(heading)) return () => false;
  const name = columnName(heading.label);
  if (isRead ? CONDITION_HEADINGS.some((pattern) => pattern.test(name)) : !DESCRIPTIVE_HEADING.test(name))
    return (cell) => !UNRESTRICTED_CELL.test(columnName(cell));
  return (cell) => CONDITION_CELL.test(columnName(cell));
}
