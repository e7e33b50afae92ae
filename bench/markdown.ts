/** Formats figures for a terminal and for docs/performance.md. */

export const whole = (number: number): string =>
  Number.isFinite(number) ? Math.round(number).toLocaleString('en-US') : '-';

/** A table whose first row holds the headings. */
export function markdown(rows: readonly (readonly string[])[]): string {
  const [headings = []] = rows;
  const widths = headings.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const line = (row: readonly string[]): string =>
    `| ${widths.map((width, column) => (row[column] ?? '').padEnd(width)).join(' | ')} |`;
  const rule = `|${widths.map((width) => '-'.repeat(width + 2)).join('|')}|`;
  return [line(headings), rule, ...rows.slice(1).map(line)].join('\n');
}
