/**
 * The UTC offsets of IANA time zones, and the start of a service day. Never use them to apply an entry, because replicas may have
 * different time zone data.
 */

import { DAY_MS, LAST_INSTANT_MS } from './dates.js';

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
    // Temporal would reject some names that Intl accepts and stored runs may have, such as CST.
    const format = new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
    zone = { format, offsets: new Map() };
  } catch {
    zone = undefined;
  }
  zones.set(name, zone);
  return zone;
}

/** True if this machine's time zone database has the zone. */
export const isKnownZone = (name: string): boolean => zoneOf(name) !== undefined;

/** The standard name of a zone, such as America/Chicago for CST. An unknown zone counts as UTC. */
export const canonicalZone = (name: string): string =>
  zoneOf(name)?.format.resolvedOptions().timeZone ?? 'UTC';

/** The UTC offset of a zone at an instant, or 0 if the zone is unknown. */
export function offsetMs(name: string, atMs: number): number {
  const zone = name === '' ? undefined : zoneOf(name);
  if (zone === undefined) return 0;
  const slot = Math.floor(Math.min(atMs, LAST_INSTANT_MS) / SLOT_MS);
  let offset = zone.offsets.get(slot);
  if (offset === undefined) {
    const shown = /GMT([+-]\d\d:\d\d)/.exec(zone.format.format(slot * SLOT_MS))?.[1] ?? 'Z';
    offset = 0 - Date.parse(`1970-01-01T00:00${shown}`);
    if (zone.offsets.size >= SLOTS_KEPT_MAX) zone.offsets.clear();
    zone.offsets.set(slot, offset);
  }
  return offset;
}

/**
 * Returns the start of the service day `date` in `timezone`, in milliseconds since the epoch. It is noon minus 12 hours, which is
 * midnight except on days with a daylight saving change (GTFS reference, "Service day").
 */
export function dayStartMs(date: string, timezone: string): number {
  const noonMs = Date.parse(`${date}T12:00:00Z`);
  // The offset is looked up twice, because noon in UTC may fall on the other side of a clock change.
  return noonMs - offsetMs(timezone, noonMs - offsetMs(timezone, noonMs)) - DAY_MS / 2;
}
