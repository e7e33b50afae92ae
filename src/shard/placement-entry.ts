/** Encodes and decodes the log entries of group 0, and defines what their formats mean. Only the leader of group 0 encodes them. */

import { pb } from '../proto/index.js';
import * as versions from '../proto/versions.js';
import { searchFieldsOf } from '../rules/stations/stations.js';
import { olderStation } from './legacy/older-stations.js';

type Command = pb.PlacementCommand.$Properties;
type IsNeeded = (command: Command, recoveryEpoch: number, level: number) => unknown;

const { FIRST_LEVEL, LEVEL_OF } = versions;
const formatAt = (level: number): number => versions.formatsOf(level).placement;

/** The first format in which each rule holds. */
const FIRST_FORMAT_OF = {
  /** A command for all groups always allows the driver to lower their ack quorums. */
  allowsLowering: formatAt(LEVEL_OF.lastAckQuorumWins),
  /** A recovery of group 0 ends that permission, because the lost entries may have contained a raise. */
  recoveryForbidsLowering: formatAt(LEVEL_OF.lastAckQuorumWins),
};

export const rulesOf = versions.byFormat(versions.PLACEMENT_FORMAT, (format) =>
  versions.rulesAt(format, FIRST_FORMAT_OF),
);

/** Each row has a format, and a test for the commands that need it. The order of the rows does not matter. */
const NEEDED_FORMATS: readonly (readonly [format: number, isNeeded: IsNeeded])[] = [
  [formatAt(LEVEL_OF.operators), (command, recoveryEpoch) => recoveryEpoch > 0 || !fitsFirstFormat(command)],
  [formatAt(LEVEL_OF.moves), movesNodes],
  [formatAt(LEVEL_OF.furtherNames), anyStation(({ also }) => also?.length)],
  [formatAt(LEVEL_OF.sales), ({ bootstrap, setSettings }) => (bootstrap ?? setSettings?.settings)?.sales],
  [formatAt(LEVEL_OF.fareRecord), ({ recordFares }) => recordFares],
  [formatAt(LEVEL_OF.rooms), ({ changeRoom }) => changeRoom],
  [formatAt(LEVEL_OF.cities), anyStation(searchFieldsOf)],
  [formatAt(LEVEL_OF.leaderZones), ({ setLeaderZone }) => setLeaderZone],
  [formatAt(LEVEL_OF.intents), ({ changeGroup, setReplication }) => changeGroup ?? setReplication],
  [formatAt(LEVEL_OF.intents), ({ reportGroups }) => reportGroups?.reports?.some(reportsIntent)],
  [formatAt(LEVEL_OF.sharedGroups), ({ registerLines }) => (registerLines?.linesPerGroup ?? 0) > 1],
  [formatAt(LEVEL_OF.backup), ({ setSettings }) => setSettings?.settings?.backup],
  [formatAt(LEVEL_OF.salesStop), ({ liftSalesStop }) => liftSalesStop],
  [formatAt(LEVEL_OF.facts), anyStation(({ transfers, cityListed }) => transfers ?? cityListed)],
  [formatAt(LEVEL_OF.roomTimes), ({ changeRoom: room }) => room?.extend ?? room?.postpone ?? room?.movesEnd],
  [formatAt(LEVEL_OF.roomRuns), ({ changeRoom }) => changeRoom?.cover],
  [formatAt(LEVEL_OF.translations), anyStation((each) => each.language || each.translations?.length)],
  [formatAt(LEVEL_OF.lastAckQuorumWins), affectsLowering],
  [
    formatAt(LEVEL_OF.sellers),
    ({ bootstrap, setSettings }) => (bootstrap ?? setSettings?.settings)?.trustedAgencies,
  ],
  [formatAt(LEVEL_OF.servedUntil), anyStation(({ servedUntil }) => servedUntil)],
  [versions.REDRAWING_PLACEMENT_FORMAT, ({ reportGroups }) => reportGroups?.redraw],
  [formatAt(LEVEL_OF.replacedRooms), ({ changeRoom }) => changeRoom?.replace],
];

/**
 * Returns the lowest entry format that can express the command. Older nodes can therefore apply entries during a rolling upgrade,
 * as long as no new feature is used.
 * @param recoveryEpoch the recovery epoch of group 0 as its leader knows it, or 0 if group 0 was never recovered from a lost
 *   quorum
 * @param level the cluster level, because some commands have another effect from a certain level on
 */
export function placementFormatOf(
  command: Command | undefined,
  recoveryEpoch = 0,
  level = FIRST_LEVEL,
): number {
  let format = formatAt(FIRST_LEVEL);
  for (const [needed, isNeeded] of NEEDED_FORMATS)
    if (command !== undefined && isNeeded(command, recoveryEpoch, level)) format = Math.max(format, needed);
  return format;
}

const fitsFirstFormat = ({ bootstrap, registerLines, reportGroups }: Command): boolean =>
  (bootstrap != null && !bootstrap.level) ||
  registerLines != null ||
  (reportGroups != null && !reportGroups.reports?.some(({ keptAckQuorum }) => keptAckQuorum));

const reportsIntent = ({ direct, migrate }: pb.GroupReport.$Properties) => direct ?? migrate;

function movesNodes({ joinNode, setNodeState, markNodes }: Command): unknown {
  const hasAddress = markNodes?.marks?.some((mark) => mark.peerAddress || mark.clientAddress);
  return joinNode?.inPlace || setNodeState?.withoutSpare || hasAddress;
}

function affectsLowering({ setReplication }: Command, recoveryEpoch: number, level: number): boolean {
  return level >= LEVEL_OF.lastAckQuorumWins && (setReplication != null || recoveryEpoch > 0);
}

function anyStation(test: (station: pb.Station.$Properties) => unknown): IsNeeded {
  return ({ registerLines }) => registerLines?.lines?.some(({ stations }) => stations?.some(test));
}

/** Removes the fields of stations that nodes of this cluster level cannot store. An import after the upgrade adds them. */
export function registrationAt(
  level: number,
  request: pb.RegisterLinesRequest.$Properties,
): pb.RegisterLinesRequest.$Properties {
  const lines = (request.lines ?? []).map((line) => ({
    ...line,
    stations: (line.stations ?? []).map(({ sharedNames, formerLines, closed, ...stored }) =>
      level >= LEVEL_OF.servedUntil ? stored : olderStation(level, stored),
    ),
  }));
  return { ...request, lines };
}

export interface PlacementEnvelope {
  readonly timeMs: number;
  readonly caller: string;
  readonly nameDigest?: boolean;
  /** The recovery epoch of group 0 as its leader knows it, or 0 if group 0 was never recovered from a lost quorum. */
  readonly recoveryEpoch?: number;
  /** The cluster level as the leader knows it. */
  readonly level?: number;
}

export function encodePlacementEntry(command: Command | undefined, envelope: PlacementEnvelope): Uint8Array {
  const recoveryEpoch = command === undefined ? 0 : (envelope.recoveryEpoch ?? 0);
  return pb.PlacementEntry.encode({
    format: placementFormatOf(command, recoveryEpoch, envelope.level),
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
