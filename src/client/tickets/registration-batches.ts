/**
 * Splits line registrations into messages that the placement driver accepts. A line with too many stations is sent in several
 * parts, whose stations the driver merges.
 */

import type { pb } from '../../proto/index.js';
import { compareLines } from '../../rules/cluster/line-ranges.js';
import { transferBytes } from '../../rules/stations/station-transfers.js';
import { wholeStationToWire } from '../../rules/stations/stations.js';
import type { LineRegistration } from '../types/catalogue-types.js';

/** The placement driver's limit on lines per message. */
const LINES_MAX = 256;
/**
 * The size limit of one batch, well below a node's default message limit of 1 MiB. The setting `limits.clientMessage` can lower the
 * node's limit to as little as 16 KiB.
 */
const BYTES_MAX = 256 * 1_024;
const COORDINATES_BYTES = 20;

type Entry = pb.LineCatalogueEntry.$Properties & { readonly stations: pb.Station.$Properties[] };

/** Lines that are to share a group first appear in the same message, because a group's range is fixed when it is created. */
export function* registrationBatches(
  given: readonly LineRegistration[],
  linesPerGroup = 1,
): Generator<readonly Entry[]> {
  const lines = linesPerGroup > 1 ? given.toSorted((a, b) => compareLines(a.line, b.line)) : given;
  /** The stations whose alternative names have already been sent. */
  const sentStations = new Set<string>();
  let batch: Entry[] = [];
  let bytes = 0;
  for (const [at, { line, name, stations }] of lines.entries()) {
    let entry: Entry = { line, name, stations: [] };
    const leftInGroup = linesPerGroup - (at % linesPerGroup);
    if (batch.length + leftInGroup > LINES_MAX) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(entry);
    bytes += sizeOf(line, name);
    for (const station of stations) {
      const { code } = station;
      const sent: pb.Station.$Properties = sentStations.has(code)
        ? { code, name: station.name, ...(station.servedUntil && { servedUntil: station.servedUntil }) }
        : wholeStationToWire(station);
      const names = [
        sent.also,
        sent.city,
        sent.cityNames,
        sent.spellings,
        sent.language,
        sent.servedUntil,
      ].flatMap((each) => each ?? []);
      for (const { language, text, of } of sent.translations ?? [])
        names.push(language ?? '', text ?? '', of ?? '');
      const size =
        sizeOf(code, station.name, ...names) +
        (sent.coordinates ? COORDINATES_BYTES : 0) +
        (sent.transfers ? transferBytes(station.transfers) : 0);
      if (bytes + size > BYTES_MAX && entry.stations.length > 0) {
        const neighbours = lines.slice(at + 1, at + leftInGroup);
        yield [...batch, ...neighbours.map((each) => ({ line: each.line, name: each.name, stations: [] }))];
        entry = { line, name, stations: [] };
        [batch, bytes] = [[entry], sizeOf(line, name)];
      }
      entry.stations.push(sent);
      bytes += size;
      sentStations.add(station.code);
    }
  }
  if (batch.length > 0) yield batch;
}

/** An upper bound on the encoded size: three bytes of UTF-8 per UTF-16 code unit, plus framing. */
const sizeOf = (...texts: readonly string[]): number =>
  texts.reduce((sum, text) => sum + 3 * text.length + 4, 8);
