/** Encodes and decodes the log entries of group 0, and defines what their formats mean. Only the leader of group 0 encodes them. */

import { pb } from '../proto/index.js';
import * as versions from '../proto/versions.js';

type Command = pb.PlacementCommand.$Properties;

/** The first format in which each rule holds. */
const FIRST_FORMAT_OF = {
  /** A command for all groups always allows the driver to lower their ack quorums. */
  allowsLowering: versions.LOWERING_PLACEMENT_FORMAT,
  /** A recovery of group 0 ends that permission, because the lost entries may have contained a raise. */
  recoveryForbidsLowering: versions.LOWERING_PLACEMENT_FORMAT,
  /** The settings record that the sales mode `open` was chosen. */
  recordsOpenMode: versions.LEVEL_33_PLACEMENT_FORMAT,
  /** The settings record how gateways name buyers. */
  recordsBuyerNaming: versions.LEVEL_33_PLACEMENT_FORMAT,
  /** A line can be declared free. */
  hasFreeLines: versions.LEVEL_33_PLACEMENT_FORMAT,
};

export const rulesOf = versions.byFormat(versions.PLACEMENT_FORMAT, (format) =>
  versions.rulesAt(format, FIRST_FORMAT_OF),
);

/** Removes the fields of stations that only responses have. */
export function storedRegistration(request: pb.RegisterLinesRequest): pb.RegisterLinesRequest.$Properties {
  const lines = request.lines.map((line) => ({
    ...line,
    stations: line.stations.map(({ sharedNames, formerLines, closed, ...stored }) => stored),
  }));
  return { ...request, lines };
}

export interface PlacementEnvelope {
  readonly timeMs: number;
  readonly caller: string;
  readonly nameDigest?: boolean;
  /** The recovery epoch of group 0 as its leader knows it, or 0 if group 0 was never recovered from a lost quorum. */
  readonly recoveryEpoch?: number;
  /** The cluster level as the leader knows it. The default is the highest. */
  readonly level?: number;
}

/** @param command undefined for a digest point, which has format 1 in every release */
export function encodePlacementEntry(command: Command | undefined, envelope: PlacementEnvelope): Uint8Array {
  const recoveryEpoch = command === undefined ? 0 : (envelope.recoveryEpoch ?? 0);
  return pb.PlacementEntry.encode({
    format:
      command === undefined
        ? 1
        : versions.formatsOf(Math.max(versions.FLOOR_LEVEL, envelope.level ?? versions.VERSIONS.level))
            .placement,
    timeMs: envelope.timeMs,
    caller: envelope.caller,
    nameDigest: envelope.nameDigest ?? false,
    recoveryEpoch,
    ...(command === undefined ? {} : { command }),
  }).finish();
}

/** @returns undefined if the bytes are not a valid entry */
export function decodePlacementEntry(data: Uint8Array): pb.PlacementEntry | undefined {
  try {
    return pb.PlacementEntry.decode(data);
  } catch {
    return undefined;
  }
}
