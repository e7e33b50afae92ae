/** Encodes and decodes the log entries of group 0. Only the leader of group 0 encodes them. */

import { pb } from '../proto/index.js';
import {
  FIRST_LEVEL,
  LEVEL_OF,
  LOWERING_PLACEMENT_FORMAT,
  REDRAWING_PLACEMENT_FORMAT,
  TRANSLATIONS_PLACEMENT_FORMAT,
} from '../proto/versions.js';
import { searchFieldsOf } from '../rules/stations/stations.js';

/**
 * Returns the lowest entry format that can express the command. Older nodes can therefore apply entries during a rolling upgrade,
 * as long as no new feature is used.
 * @param recoveryEpoch the recovery epoch of group 0 as its leader knows it, or 0 if group 0 was never recovered from a lost
 *   quorum
 * @param level the cluster level, because some commands have another effect from a certain level on
 */
export function placementFormatOf(
  command: pb.PlacementCommand.$Properties | undefined,
  recoveryEpoch = 0,
  level = FIRST_LEVEL,
): number {
  if (command === undefined) return 1;
  if (command.reportGroups?.redraw) return REDRAWING_PLACEMENT_FORMAT;
  if (level >= LEVEL_OF.lastAckQuorumWins && (command.setReplication != null || recoveryEpoch > 0))
    return LOWERING_PLACEMENT_FORMAT;
  if (command.changeRoom?.cover) return 15;
  if (
    command.registerLines?.lines?.some(({ stations }) =>
      stations?.some((each) => each.language || each.translations?.length),
    )
  )
    return TRANSLATIONS_PLACEMENT_FORMAT;
  if (
    command.registerLines?.lines?.some(({ stations }) =>
      stations?.some((each) => each.transfers || each.cityListed),
    )
  )
    return 13;
  if (command.setSettings?.settings?.backup != null) return 12;
  if ((command.registerLines?.linesPerGroup ?? 0) > 1) return 11;
  if (command.changeGroup != null || command.setReplication != null) return 10;
  if (command.reportGroups?.reports?.some(({ direct, migrate }) => direct != null || migrate === true))
    return 10;
  if (command.liftSalesStop != null) return 12;
  if (command.setLeaderZone != null) return 9;
  if (command.changeRoom?.extend || command.changeRoom?.postpone || command.changeRoom?.movesEnd) return 14;
  if (command.changeRoom != null) return 7;
  if (command.recordFares != null) return 6;
  if ((command.bootstrap?.sales ?? command.setSettings?.settings?.sales ?? 0) !== 0) return 5;
  const { bootstrap, registerLines, reportGroups } = command;
  if (registerLines?.lines?.some(({ stations }) => stations?.some(searchFieldsOf))) return 8;
  if (registerLines != null && hasFurtherNames(registerLines)) return 4;
  const known =
    (bootstrap != null && (bootstrap.level ?? 0) === 0) ||
    registerLines != null ||
    (reportGroups != null && !(reportGroups.reports ?? []).some((each) => (each.keptAckQuorum ?? 0) > 0));
  if (known && recoveryEpoch === 0) return 1;
  return movesNodes(command) ? 3 : 2;
}

function hasFurtherNames({ lines }: pb.RegisterLinesRequest.$Properties): boolean {
  return (lines ?? []).some(({ stations }) => (stations ?? []).some(({ also }) => (also ?? []).length > 0));
}

/** Removes the fields of stations that nodes of this cluster level cannot store. An import after the upgrade adds them. */
export function registrationAt(
  level: number,
  request: pb.RegisterLinesRequest.$Properties,
): pb.RegisterLinesRequest.$Properties {
  const lines = (request.lines ?? []).map((line) => ({
    ...line,
    stations: (line.stations ?? []).map((station) => stationAt(level, station)),
  }));
  return { ...request, lines };
}

function stationAt(level: number, station: pb.Station.$Properties): pb.Station.$Properties {
  const { sharedNames, ...stored } = station;
  if (level >= LEVEL_OF.translations) return stored;
  const { language, translations, ...untranslated } = stored;
  if (level >= LEVEL_OF.facts) return untranslated;
  const { code, name, also, transfers, cityListed, ...searchFields } = untranslated;
  return {
    ...(level >= LEVEL_OF.cities && searchFields),
    code: code ?? '',
    name: name ?? '',
    also: level >= LEVEL_OF.furtherNames ? (also ?? []) : [],
  };
}

const movesNodes = ({ joinNode, setNodeState, markNodes }: pb.PlacementCommand.$Properties): boolean =>
  joinNode?.inPlace === true ||
  setNodeState?.withoutSpare === true ||
  (markNodes?.marks ?? []).some(
    (mark) => (mark.peerAddress ?? '') !== '' || (mark.clientAddress ?? '') !== '',
  );

export interface PlacementEnvelope {
  readonly timeMs: number;
  readonly caller: string;
  readonly nameDigest?: boolean;
  /** The recovery epoch of group 0 as its leader knows it, or 0 if group 0 was never recovered from a lost quorum. */
  readonly recoveryEpoch?: number;
  /** The cluster level as the leader knows it. */
  readonly level?: number;
}

export function encodePlacementEntry(
  command: pb.PlacementCommand.$Properties | undefined,
  envelope: PlacementEnvelope,
): Uint8Array {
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
