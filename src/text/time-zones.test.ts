/** Tests that times which an older version stored without checking them can still be displayed. */

import { expect, it } from 'vitest';
import { isKnownZone } from '../rules/zone-offsets.js';
import { isoIn, repetitionOf } from './time-zones.js';

it.each(['', 'Europe/Berln'])('shows times in UTC if the zone is %j', (zone) => {
  expect(isoIn(zone, Date.parse('2026-12-01T09:00Z'))).toBe('2026-12-01T09:00:00+00:00');
  expect(isKnownZone(zone)).toBe(false);
});

it.each([
  ['America/St_Johns', '2026-12-01T05:30:00-03:30'],
  ['Asia/Kathmandu', '2026-12-01T14:45:00+05:45'],
  ['CST', '2026-12-01T03:00:00-06:00'],
])('shows the offset of %s', (zone, shown) => {
  expect(isoIn(zone, Date.parse('2026-12-01T09:00:00.999Z'))).toBe(shown);
});

it.each([253_402_300_800_000, 9e15])('shows the instant %d as the end of the year 9999', (ms) => {
  expect(isoIn('Asia/Shanghai', ms)).toBe('9999-12-31T08:00:00+08:00');
});

it.each([
  ['Europe/Berlin', '2027-10-30T23:59Z', undefined],
  ['Europe/Berlin', '2027-10-31T00:00Z', 'first'],
  ['Europe/Berlin', '2027-10-31T01:59Z', 'second'],
  ['Europe/Berlin', '2027-10-31T02:00Z', undefined],
  ['Europe/Berlin', '2027-03-28T01:00Z', undefined],
  ['America/New_York', '2027-11-07T06:00Z', 'second'],
  ['Australia/Lord_Howe', '2027-04-03T14:45Z', 'first'],
])('finds whether the local time in %s at %s is repeated', (zone, time, repetition) => {
  expect(repetitionOf(zone, Date.parse(time))).toBe(repetition);
});
