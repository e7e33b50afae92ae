import { describe, expect, it } from 'vitest';
import { calendarDate, SpelledDates } from './spelled-dates.js';

const alone = (text: string): readonly string[] => new SpelledDates([text]).read(text);

describe('a date of a table', () => {
  it('is read as GTFS has it', () => {
    expect(calendarDate('20240229')).toBe('2024-02-29');
    for (const text of ['20230229', '20231301', '', '2023']) expect(calendarDate(text)).toBeUndefined();
  });

  it.each([
    '2026-12-24',
    '2026/12/24',
    '24.12.2026',
    '24/12/2026',
    '12/24/2026',
    '24-Dec-26',
    'December 24, 2026',
    '2026年12月24日',
    '２０２６-12-24',
    '2026-12-24 00:00:00',
    '2026-12-24T00:00:00Z',
    '20261224.0',
    '2.0261224E+07',
    '20,261,224',
  ])('is read as a spreadsheet writes it: %s', (text) => {
    expect(alone(text)).toEqual(['2026-12-24']);
  });

  it('may have two readings, of which none is chosen', () => {
    expect(alone('01/02/2026')).toEqual(['2026-02-01', '2026-01-02']);
    expect(alone('26-12-24')).toEqual(['2026-12-24', '2024-12-26']);
  });

  it('may have two readings that are one date', () => {
    expect(alone('05/05/2026')).toEqual(['2026-05-05']);
  });

  it('is read in the order shown by an unambiguous date of the same file and format', () => {
    expect(new SpelledDates(['01/02/2026', '24/12/2026']).read('01/02/2026')).toEqual(['2026-02-01']);
    expect(new SpelledDates(['01/02/2026', '12/24/2026']).read('01/02/2026')).toEqual(['2026-01-02']);
    expect(new SpelledDates(['24/12/2026', '12/24/2026']).read('01/02/2026')).toHaveLength(2);
    expect(new SpelledDates(['24.12.2026']).read('01/02/2026')).toHaveLength(2);
  });

  it.each(['', '-', '46380', '2.03E+07', '2026-13-01', '31.11.2026', '2026-12-24 08:00', '1 marraskuu 2026'])(
    'is none when the text is no date: %s',
    (text) => {
      expect(alone(text)).toEqual([]);
    },
  );
});
