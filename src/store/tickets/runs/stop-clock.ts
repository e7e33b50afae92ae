/**
 * Computes the local date at a stop when a train departs. Stop times are seconds since the start of the run's day in the run's
 * time zone, but passengers search by the stop's local date. Never use it to apply an entry, because replicas may have different time zone
 * data.
 */

import { DAY_MS, LAST_INSTANT_MS } from '../../../rules/dates.js';
import type { Stop } from '../run-plan.js';

/** UTC offsets change only on a quarter of an hour, so they are cached in slots of that length. */
const SLOT_MS = 900_000;
const SLOTS_KEPT_MAX = 100_000;

interface Zone {
  readonly format: Intl.DateTimeFormat;
  /** The UTC offset in milliseconds, by slot. */
  readonly offsets: Map<number, number>;
}

/** An undefined value marks an unknown zone name. */
const zones = new Map<string, Zone | undefined>();
const ZONES_KEPT_MAX = 1_000;

function zoneOf(name: string): Zone | undefined {
  if (zones.has(name)) return zones.get(name);
  if (zones.size >= ZONES_KEPT_MAX) zones.clear();
  let zone: Zone | undefined;
  try {
    const format = new Intl.DateTimeFormat('en-US', {
      timeZone: name,
      hourCycle: 'h23',
      year: 'numeric',
      month: 'numeric',
      day: 'numeric',
      hour: 'numeric',
      minute: 'numeric',
    });
    zone = { format, offsets: new Map() };
  } catch {
    zone = undefined;
  }
  zones.set(name, zone);
  return zone;
}

export const isKnownZone = (name: string): boolean => zoneOf(name) !== undefined;

/** The UTC offset of a zone at an instant, or 0 if the zone is unknown. */
function offsetMs(name: string, atMs: number): number {
  const zone = name === '' ? undefined : zoneOf(name);
  if (zone === undefined) return 0;
  const slot = Math.floor(Math.min(atMs, LAST_INSTANT_MS) / SLOT_MS);
  let offset = zone.offsets.get(slot);
  if (offset === undefined) {
    const shown = new Map(
      zone.format.formatToParts(slot * SLOT_MS).map(({ type, value }) => [type, Number(value)]),
    );
    const [year, month, day, hour, minute] = (['year', 'month', 'day', 'hour', 'minute'] as const).map(
      (part) => shown.get(part) ?? 0,
    ) as [number, number, number, number, number];
    offset = Date.UTC(year, month - 1, day, hour, minute) - slot * SLOT_MS;
    if (zone.offsets.size >= SLOTS_KEPT_MAX) zone.offsets.clear();
    zone.offsets.set(slot, offset);
  }
  return offset;
}

/**
 * The number of days from the run's date to the local date at the stop when the train departs. As in GTFS, the run's day starts
 * at noon minus 12 hours, so the run's UTC offset is taken at noon.
 */
export function daysToDeparture(run: { dayStartMs: number }, timezone: string, stop: Stop): number {
  const sinceStartMs = 1000 * stop.departureS;
  const there = offsetMs(stop.timezone || timezone, run.dayStartMs + sinceStartMs);
  return Math.floor((sinceStartMs + there - offsetMs(timezone, run.dayStartMs + DAY_MS / 2)) / DAY_MS);
}
