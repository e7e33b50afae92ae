/**
 * Replays a stored log up to every placement format, and compares a hash of its entries, responses and rows with the recorded one.
 * Replicas of different versions compare digests, so the effect of a released format must never change. A new format adds one hash.
 */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { recordedValues } from '../env/testing/recorded-values.js';
import type { pb } from '../proto/index.js';
import { lineKey } from '../proto/keys.js';
import { entryFormat, levelToWire, PLACEMENT_FORMAT } from '../proto/versions.js';
import type { PlacementMachine } from './placement-machine.js';
import { applyBytes, BOOTSTRAP, ENVELOPE, line, MemoryBucket, machineOn, NODES } from './testing/machine.js';
import { firstLevelOf, releasedEntry } from './testing/released-entries.js';

/** The hashes from format 1 on. Never edit that of a released format to make the test pass. */
const RECORDED = [
  '077ffd99d6bd8ea2', // 1
  'f1eb276342d5d574', // 2
  'c7a71bb6b0dd8a8d', // 3
  '6bc38f23b4c34052', // 4
  'dee4454ea40050ca', // 5
  '792ae87dec96c732', // 6
  'b62f7ca6fb9d434b', // 7
  'b61e3f1449f60b0e', // 8
  '493fde6e8abddedb', // 9
  'af9c86f0f8ac392c', // 10
  '8601a56a99e30808', // 11
  '3d7fd404509b3544', // 12
  '82ebc361656dfd95', // 13
  '128c9f09b09a85f8', // 14
  '3cd742c0ebf398f4', // 15
  '01dc4089b2b9b6d1', // 16
  '3f12aece203fc7a8', // 17
  'd21bd94362f42aa6', // 18
];

/** 80 samples of `anyCommand`, as it was when they were recorded. */
const RANDOM = recordedValues<pb.PlacementCommand.$Properties>(
  new URL('testing/recorded-commands.json.br', import.meta.url),
);
const STATION_FIELDS: pb.Station.$Properties[] = [
  {},
  { also: ['Koeln'] },
  { city: 'Köln' },
  { city: 'Köln', cityListed: true },
  { transfers: { transfers: [{ to: 'K', neededS: 60 }] } },
  { language: 'de' },
  { translations: [{ language: 'en', text: 'Cologne' }] },
];

/** Yields a command for every reason to use a newer format. Some depend on the state that the earlier ones have left. */
function* script(machine: PlacementMachine): Generator<pb.PlacementCommand.$Properties> {
  const report = (id: number, ackQuorum: number): pb.GroupReport.$Properties => {
    const { epoch, replicas } = machine.view.group(id)!;
    const members = replicas.map(({ replica, node }) => ({ replicaId: replica, nodeId: node }));
    return {
      group: id,
      epoch: { ...epoch, confVersion: epoch.confVersion + 2 },
      replicas: members,
      ackQuorum,
    };
  };
  const request = (): pb.GroupRequest.$Properties => {
    const { epoch, intent } = machine.view.group(1)!;
    const wanted = { voters: 3, ackQuorum: 1, mayLower: true };
    const steps = [{ transferLeader: { nodeId: 'n1' } }];
    return {
      id: `r${machine.revision}`,
      group: 1,
      epoch,
      intentVersion: intent?.version ?? 0,
      wanted,
      before: wanted,
      steps,
    };
  };
  for (const more of [{}, { level: 2 }, { sales: 3 }]) yield { bootstrap: { ...BOOTSTRAP, ...more } };
  for (const fields of STATION_FIELDS)
    for (const linesPerGroup of [0, 2]) {
      const stations = [{ code: 'K', name: 'Köln Hbf', ...fields }];
      yield {
        registerLines: { lines: [{ ...line('a'), stations }, line(`b${machine.revision}`)], linesPerGroup },
      };
    }
  for (const settings of [{ sales: 3 }, { backup: { expected: true } }, { sales: 3, backup: {} }])
    yield { setSettings: { settings } };
  yield { recordFares: { report: { withFares: ['a'] } } };
  yield { liftSalesStop: {} };
  yield { setLeaderZone: { zone: 'a' } };
  const { timeMs } = ENVELOPE;
  const later = { id: 'r', timeMs: timeMs + 9_000_000 };
  yield {
    changeRoom: {
      create: { id: 'r', date: '2027-02-01', opensMs: timeMs + 900_000, endsMs: timeMs + 5_000_000 },
    },
  };
  for (const changeRoom of [
    { extend: later },
    { postpone: later },
    { pause: 'r', movesEnd: true },
    { resume: 'r' },
  ])
    yield { changeRoom };
  yield {
    changeRoom: {
      cover: { id: 'r', runs: [{ line: 'a', train: 'G1', date: '2027-02-02' }] },
      movesEnd: true,
    },
  };
  for (const more of [{}, { keptAckQuorum: 2 }, { migrate: true }])
    yield { reportGroups: { reports: [{ ...report(1, 2), ...more }] } };
  yield { changeGroup: request() };
  const direct = request();
  yield { reportGroups: { reports: [{ ...report(1, 3), direct }] } };
  for (const replicas of [3, 4]) {
    yield { setReplication: { replicas, ackQuorum: 1, all: true } };
    yield { reportGroups: { reports: [report(1, 1)] } };
  }
  const { group, range, epoch } = machine.view.groupForKey(lineKey('a'))!;
  const redrawn = { ...report(group, 2), range, epoch: { ...epoch, rangeVersion: epoch.rangeVersion + 1 } };
  yield { reportGroups: { reports: [redrawn], redraw: true } };
  for (const address of [{ peerAddress: 'moved:1' }, { clientAddress: 'moved:2' }])
    yield { markNodes: { marks: [{ nodeId: 'n4', ...address }] } };
  yield { joinNode: { clusterId: 'c1', node: { ...NODES[3], nodeId: 'n7' }, inPlace: true } };
  yield { setNodeState: { nodeId: 'n9', state: 2, lost: true, withoutSpare: true } };
}

/** Begins at the level before the one that allows the format, raises the level, and then recovers group 0. */
function hashOf(format: number): string {
  const hash = createHash('sha256');
  const store = new MemoryBucket();
  const machine = machineOn(store);
  const propose = (command: pb.PlacementCommand.$Properties, level: number, recoveryEpoch = 0): void => {
    const data = releasedEntry(command, { ...ENVELOPE, level, recoveryEpoch });
    hash.update(data);
    if (entryFormat(data) > format) return;
    const answers = applyBytes(machine, data);
    hash.update(JSON.stringify(answers, (_, value: unknown) => (value instanceof Map ? [...value] : value)));
    machine.flush();
    hash.update(store.dump().join());
  };
  const level = firstLevelOf(format);
  const before = Math.max(1, level - 1);
  propose({ bootstrap: { ...BOOTSTRAP, level: levelToWire(before) } }, before);
  for (const command of script(machine)) propose(command, before);
  const nodes = machine.view.nodes();
  propose({ raiseLevel: { level, nodes: [...nodes].map(({ node }) => ({ nodeId: node, level })) } }, before);
  for (const recoveryEpoch of [0, 1])
    for (const command of script(machine)) propose(command, level, recoveryEpoch);
  for (const command of RANDOM) propose(command, level, 1);
  hash.update(machine.expireEntry(ENVELOPE.timeMs));
  expect(machine.view.level).toBe(level);
  return hash.digest('hex').slice(0, 16);
}

it.each(Array.from({ length: PLACEMENT_FORMAT }, (_, at) => at + 1))(
  'placement entries up to format %i give the recorded responses and rows',
  (format) => {
    expect(hashOf(format)).toBe(RECORDED[format - 1]);
  },
);
