/**
 * Writes the entries of group 0 as the releases did: each in the lowest format that can express its command. Tests make old logs with
 * it. The numbers are literal, because the bytes of a release never change.
 */
import { pb } from '../../proto/index.js';
import { searchFieldsOf } from '../../rules/stations/stations.js';

type Command = pb.PlacementCommand.$Properties;
type IsNeeded = (command: Command, recoveryEpoch: number, level: number) => unknown;

/** The first cluster level that allows each format, from format 1 on. */
const FIRST_LEVELS = [1, 2, 5, 7, 13, 15, 17, 19, 21, 22, 24, 25, 26, 29, 30, 31, 32, 33];

export const firstLevelOf = (format: number): number => FIRST_LEVELS[format - 1]!;

const settingsOf = ({ bootstrap, setSettings }: Command) => bootstrap ?? setSettings?.settings;

const anyStation =
  (test: (station: pb.Station.$Properties) => unknown): IsNeeded =>
  ({ registerLines }) =>
    registerLines?.lines?.some(({ stations }) => stations?.some(test));

const fitsFirstFormat = ({ bootstrap, registerLines, reportGroups }: Command): boolean =>
  (bootstrap != null && !bootstrap.level) ||
  registerLines != null ||
  (reportGroups != null && !reportGroups.reports?.some(({ keptAckQuorum }) => keptAckQuorum));

function movesNodes({ joinNode, setNodeState, markNodes }: Command): unknown {
  const hasAddress = markNodes?.marks?.some((mark) => mark.peerAddress || mark.clientAddress);
  return joinNode?.inPlace || setNodeState?.withoutSpare || hasAddress;
}

/** Each row has a format, and a test for the commands that need it. */
const NEEDED_FORMATS: readonly (readonly [format: number, isNeeded: IsNeeded])[] = [
  [2, (command, recoveryEpoch) => recoveryEpoch > 0 || !fitsFirstFormat(command)],
  [3, movesNodes],
  [4, anyStation(({ also }) => also?.length)],
  [5, (command) => settingsOf(command)?.sales],
  [6, ({ recordFares }) => recordFares],
  [7, ({ changeRoom }) => changeRoom],
  [8, anyStation(searchFieldsOf)],
  [9, ({ setLeaderZone }) => setLeaderZone],
  [10, ({ changeGroup, setReplication }) => changeGroup ?? setReplication],
  [10, ({ reportGroups }) => reportGroups?.reports?.some(({ direct, migrate }) => direct ?? migrate)],
  [11, ({ registerLines }) => (registerLines?.linesPerGroup ?? 0) > 1],
  [12, ({ setSettings, liftSalesStop }) => setSettings?.settings?.backup ?? liftSalesStop],
  [13, anyStation(({ transfers, cityListed }) => transfers ?? cityListed)],
  [14, ({ changeRoom: room }) => room?.extend ?? room?.postpone ?? room?.movesEnd],
  [15, ({ changeRoom }) => changeRoom?.cover],
  [15, anyStation((each) => each.language || each.translations?.length)],
  [15, ({ setReplication }, recoveryEpoch, level) => level >= 30 && (setReplication ?? recoveryEpoch > 0)],
  [16, (command) => settingsOf(command)?.trustedAgencies],
  [16, anyStation(({ servedUntil }) => servedUntil)],
  [16, ({ reportGroups }) => reportGroups?.redraw],
  [17, ({ changeRoom }) => changeRoom?.replace],
];

function lowestFormatOf(command: Command, recoveryEpoch: number, level: number): number {
  const needed = NEEDED_FORMATS.filter(([, isNeeded]) => isNeeded(command, recoveryEpoch, level));
  return Math.max(1, ...needed.map(([format]) => format));
}

/** Encodes a command as a leader did that knew of this level and recovery epoch. */
export function releasedEntry(
  command: Command,
  envelope: { timeMs: number; caller: string; recoveryEpoch?: number; level?: number },
): Uint8Array {
  const { timeMs, caller, recoveryEpoch = 0, level = 1 } = envelope;
  const format = lowestFormatOf(command, recoveryEpoch, level);
  return pb.PlacementEntry.encode({
    format,
    timeMs,
    caller,
    nameDigest: false,
    recoveryEpoch,
    command,
  }).finish();
}
