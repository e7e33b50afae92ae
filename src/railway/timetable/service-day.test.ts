import { describe, expect, it } from 'vitest';
import { dayStartMs } from '../../rules/zone-offsets.js';
import { gtfsTime, weekday } from './service-day.js';

const iso = (date: string, timezone: string): string => new Date(dayStartMs(date, timezone)).toISOString();

describe('a service day', () => {
  it('begins at midnight where clocks do not change', () => {
    expect(iso('2026-12-01', 'Asia/Shanghai')).toBe('2026-11-30T16:00:00.000Z');
    expect(iso('2026-07-01', 'Europe/Berlin')).toBe('2026-06-30T22:00:00.000Z');
    expect(iso('2026-07-01', 'America/St_Johns')).toBe('2026-07-01T02:30:00.000Z');
    expect(iso('2026-07-01', 'Pacific/Kiritimati')).toBe('2026-06-30T10:00:00.000Z');
    expect(iso('2026-07-01', 'Pacific/Niue')).toBe('2026-07-01T11:00:00.000Z');
  });

  it('begins an hour off midnight on the days clocks change, so that its noon is noon', () => {
    // 2026-03-29: 02:00 becomes 03:00 in Berlin. Noon is 10:00Z, less 12 hours is 23:00 of the evening before.
    expect(iso('2026-03-29', 'Europe/Berlin')).toBe('2026-03-28T22:00:00.000Z');
    expect(iso('2026-10-25', 'Europe/Berlin')).toBe('2026-10-24T23:00:00.000Z');
    expect(iso('2026-03-30', 'Europe/Berlin')).toBe('2026-03-29T22:00:00.000Z');
  });
});

describe('a time of day', () => {
  it('is read as GTFS has it, past midnight too', () => {
    expect(gtfsTime('7:05:09')).toBe(25_509);
    expect(gtfsTime('25:10:00')).toBe(90_600);
  });

  it.each([
    ['8:00', 8],
    ['08:00:00.000', 8],
    ['8.30', 8.5],
    ['8h30', 8.5],
    ['０８：３０', 8.5],
    ['8:30 AM', 8.5],
    ['8:30:00 p. m.', 20.5],
    ['12:30 am', 0.5],
    ['12:30 PM', 12.5],
    ['下午8:30', 20.5],
    ['1 days 01:30:00', 25.5],
  ])('is read as a spreadsheet writes it: %s', (text, hours) => {
    expect(gtfsTime(text)).toBe(hours * 3_600);
  });

  it.each(['7:60:00', '-1:00:00', '', '7:5:9', '8', '0.33', '13:00 PM', '0830', '1900-01-01 01:10:00'])(
    'is none when the text is no time or may be several: %s',
    (text) => {
      expect(gtfsTime(text)).toBeUndefined();
    },
  );
});

it('a date has the weekday of the calendar', () => {
  expect(weekday('2026-12-01')).toBe(1);
  expect(weekday('2024-02-29')).toBe(3);
  expect(weekday('2026-12-06')).toBe(6);
});
