import { describe, expect, it } from 'vitest';
import { renderCsv } from './csv.js';

const cell = (text: string): string => renderCsv(['h'], [[text]], true).slice(2, -1);

describe('CSV output', () => {
  it.each([
    '=A1',
    '+x',
    '-x',
    '@x',
    ' =A1',
    '＝A1',
    '007',
    '1-2',
    '12E3',
    'MAR1',
    'true',
    '3月4日',
    '110101199003071234',
  ])('marks %j as text', (text) => expect(cell(text)).toBe(`'${text}`));

  it.each(['1461', '12A', '12E', 'G1', 'Mary', '北京南', '11010119900307123X'])(
    'leaves %j unchanged',
    (text) => expect(cell(text)).toBe(text),
  );

  it('quotes separators, and writes a file as Excel expects it', () => {
    expect(renderCsv(['a', 'b', 'c', 'd'], [['x;=1', 'a,"b"', { value: '5.00' }, undefined]], false)).toBe(
      '\uFEFFa,b,c,d\r\n"x;=1","a,""b""",5.00,\r\n',
    );
  });
});
