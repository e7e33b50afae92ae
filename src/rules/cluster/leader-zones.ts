/** The zones in which an administrator prefers the leaders of the cluster, or of single lines, to be. */
import { compareText } from '../../env/sorted.js';
import type { pb } from '../../proto/index.js';
import { onlyLine } from './line-ranges.js';
import type { KeyRange } from './range-map.js';

/** A preferred zone for leaders. */
export interface LeaderZone {
  /** The id of a line. It is empty for the cluster: group 0, plain keys, and every line without a preference of its own. */
  readonly line: string;
  /** A value of the nodes' label `zone`. */
  readonly zone: string;
}

/** The preferred zones by line. The cluster's has the key ''. */
export type LeaderZones = ReadonlyMap<string, string>;

export const leaderZonesFromWire = (wire: readonly pb.LeaderZone[]): LeaderZones =>
  new Map(wire.map(({ line, zone }) => [line, zone]));

export const leaderZonesToWire = (zones: LeaderZones): LeaderZone[] =>
  [...zones].map(([line, zone]) => ({ line, zone })).sort((a, b) => compareText(a.line, b.line));

/**
 * Returns the preference that applies to a group. It follows from the key range, so both halves of a split keep it. A group that
 * several lines share has the cluster's.
 */
export function leaderZoneOf(zones: LeaderZones, range: KeyRange | undefined): LeaderZone | undefined {
  if (zones.size === 0) return undefined;
  const own = (range && onlyLine(range)) ?? '';
  const line = zones.has(own) ? own : '';
  const zone = zones.get(line);
  return zone === undefined ? undefined : { line, zone };
}
