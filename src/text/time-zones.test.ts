/** Tests that times which an older version stored without checking them can still be displayed. */
import { expect, it } from 'vitest';
import { isoIn, isTimezone } from './time-zones.js';

it.each(['', 'Europe/Berln'])('shows times in UTC if the zone is %j', (zone) => {
  expect(isoIn(zone, Date.parse('2026-12-01T09:00Z'))).toBe('2026-12-01T09:00:00+00:00');
  expect(isTimezone(zone)).toBe(false);
});

it.each([253_402_300_800_000, 9e15])('shows the instant %d as the end of the year 9999', (ms) => {
  expect(isoIn('Asia/Shanghai', ms)).toBe('9999-12-31T08:00:00+08:00');
});
