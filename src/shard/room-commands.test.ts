/** Tests the settings of waiting rooms, through the state machine of group 0. */
import { expect, it } from 'vitest';
import { pb } from '../proto/index.js';
import { salesToWire } from '../proto/placement-names.js';
import { roomOfRun } from '../rules/orders/rooms.js';
import { PLACEMENT_BUCKET } from './descriptor.js';
import type { PlacementMachine } from './placement-machine.js';
import { PlacementView } from './placement-view.js';
import { ADDED_RUNS_MAX, ROOMS_MAX } from './room-commands.js';
import { apply, bootstrapped, MemoryBucket, machineOn } from './testing/machine.js';

const ENDS_MS = 9_000_000;
const ROOM = { id: 'spring', date: '2027-02-01', opensMs: 1_000, endsMs: ENDS_MS };

const applyAt = (machine: PlacementMachine, command: pb.PlacementCommand.$Properties, timeMs = 5_000) =>
  apply(machine, command, timeMs);

const sales = (mode: 'paid' | 'open') => ({ setSettings: { settings: { sales: salesToWire(mode) } } });
const create = (machine: PlacementMachine, over: pb.RoomSettings.$Properties = {}) =>
  applyAt(machine, { changeRoom: { create: { ...ROOM, ...over } } });

function paid(store?: MemoryBucket): PlacementMachine {
  const machine = bootstrapped(store);
  apply(machine, sales('paid'));
  return machine;
}

it('creates a room once, and gives a later room with the same id another serial', () => {
  const machine = paid();
  const first = create(machine, { paused: true, serial: 1 });
  expect(first).toMatchObject({ room: { rateMax: 400, paused: false, serial: machine.revision } });
  expect(create(machine)).toEqual(first);
  expect(create(machine, { rateMax: 5 })).toMatchObject({ reason: 'ROOM_EXISTS' });
  applyAt(machine, { changeRoom: { end: 'spring' } });
  expect(applyAt(machine, { changeRoom: { end: 'spring' } })).toMatchObject({
    kind: 'room',
    room: undefined,
  });
  expect(applyAt(machine, { changeRoom: { pause: 'spring' } })).toMatchObject({ reason: 'ROOM_NOT_FOUND' });
  expect(create(machine)).toMatchObject({ room: { serial: machine.revision } });
});

it('refuses rooms that overlap, and more than the limit', () => {
  const machine = paid();
  for (let at = 0; at < ROOMS_MAX; at += 1)
    expect(create(machine, { id: `r${at}`, line: `line${at}` })).toMatchObject({ kind: 'room' });
  expect(create(machine)).toMatchObject({ reason: 'ROOM_EXISTS' });
  expect(create(machine, { line: 'line3' })).toMatchObject({ reason: 'ROOM_EXISTS' });
  expect(create(machine, { line: 'other' })).toMatchObject({ reason: 'INVALID_REQUEST' });
});

it.each<pb.RoomSettings.$Properties>([
  { id: 'a.b' },
  { id: '' },
  { date: '2027-02-30' },
  { date: '2027-13-01' },
  { opensMs: 0 },
  { opensMs: ENDS_MS },
  { endsMs: 2_000 },
  { endsMs: 10 ** 12 },
  { rateMax: 100_001 },
  { sellers: ['two words'] },
])('refuses a room with %j', (over) => {
  expect(create(paid(), over)).toMatchObject({ reason: 'INVALID_REQUEST' });
});

it('needs the sales mode paid, and keeps it until the room has ended', () => {
  expect(create(bootstrapped())).toMatchObject({ reason: 'INVALID_REQUEST' });
  const machine = paid();
  create(machine);
  expect(applyAt(machine, sales('open'))).toMatchObject({ reason: 'INVALID_REQUEST' });
  expect(machine.settings.sales).toBe('paid');
  expect(applyAt(machine, sales('open'), ENDS_MS)).toMatchObject({ settings: { sales: 'open' } });
});

it('opens rows without rooms, as older versions wrote them, and restores a room from its row', () => {
  const store = new MemoryBucket();
  const machine = paid(store);
  const reopened = (): PlacementMachine => {
    machine.flush();
    const other = machineOn(new MemoryBucket());
    other.adopt(PLACEMENT_BUCKET, new Map(store.rows));
    return other;
  };
  expect(reopened().view.rooms).toEqual([]);
  const before = [...store.rows.keys()];
  create(machine, { line: 'jinghu', sellers: ['kiosk'] });
  applyAt(machine, { changeRoom: { pause: 'spring' } });
  expect(reopened().view.rooms).toMatchObject([
    { ...ROOM, line: 'jinghu', sellers: ['kiosk'], paused: true },
  ]);
  applyAt(machine, { changeRoom: { end: 'spring' } });
  machine.flush();
  expect([...store.rows.keys()]).toEqual(before);
});

it('reaches the nodes that have no replica of group 0', () => {
  const machine = paid();
  const view = new PlacementView();
  for (const changeRoom of [{ create: ROOM }, { end: 'spring' }]) {
    applyAt(machine, { changeRoom });
    view.applyDelta(new pb.PlacementDelta(machine.view.delta(view.revision)));
    expect(view.rooms).toEqual(machine.view.rooms);
    expect(view.rooms).toHaveLength('create' in changeRoom ? 1 : 0);
  }
});

it.each([
  ['after the opening', 200_000, 20_000_000, ENDS_MS + 19_800_000],
  ['across the opening', 50_000, 300_000, ENDS_MS + 200_000],
  ['before the opening', 50_000, 60_000, ENDS_MS],
])(
  'keeps the time for admission through a pause %s, also if the commands are repeated',
  (_, pausedMs, resumedMs, endsMs) => {
    const machine = paid();
    create(machine, { opensMs: 100_000 });
    for (const ms of [pausedMs, resumedMs])
      applyAt(machine, { changeRoom: { pause: 'spring', movesEnd: true } }, ms);
    expect(create(machine, { opensMs: 100_000 })).toMatchObject({ room: { paused: true } });
    for (const ms of [resumedMs, resumedMs + 9])
      applyAt(machine, { changeRoom: { resume: 'spring', movesEnd: true } }, ms);
    expect(machine.view.rooms).toMatchObject([{ paused: false, endsMs }]);
  },
);

it.each<[pb.ChangeRoomRequest.$Properties, number, string]>([
  [{ extend: { id: 'spring', timeMs: ENDS_MS - 1 } }, 5_000, 'give a later end'],
  [{ extend: { id: 'spring', timeMs: 2 ** 53 - 1 } }, 5_000, 'within 400 days'],
  [{ extend: { id: 'spring', timeMs: 2 * ENDS_MS } }, ENDS_MS, 'has ended'],
  [{ postpone: { id: 'spring', timeMs: 99_999 } }, 5_000, 'give a later opening'],
  [{ postpone: { id: 'spring', timeMs: 200_000 } }, 85_001, 'pause it instead'],
])('refuses %j at %i ms', (changeRoom, timeMs, text) => {
  const machine = paid();
  create(machine, { opensMs: 100_000 });
  expect(applyAt(machine, { changeRoom }, timeMs)).toMatchObject({ message: expect.stringContaining(text) });
});

it('postpones and extends a paused room once, even if the commands are repeated', () => {
  const machine = paid();
  create(machine, { opensMs: 100_000 });
  const [before] = machine.view.rooms;
  const postpone = { id: 'spring', timeMs: 300_000 };
  const extend = { id: 'spring', timeMs: 2 * ENDS_MS };
  for (const changeRoom of [{ pause: 'spring', movesEnd: true }, { postpone }, { postpone }])
    applyAt(machine, { changeRoom });
  expect(machine.view.rooms).toMatchObject([{ plannedEndsMs: ENDS_MS + 200_000 }]);
  for (const changeRoom of [{ extend }, { extend }, { resume: 'spring' }])
    applyAt(machine, { changeRoom }, 400_000);
  expect(machine.view.rooms).toEqual([{ ...before, opensMs: 300_000, endsMs: 2 * ENDS_MS + 100_000 }]);
});

const NIGHT = { line: 'coast', train: 'N1', date: '2027-01-31' };
const cover = (machine: PlacementMachine, runs: pb.RunKey.$Properties[], id = 'spring') =>
  applyAt(machine, { changeRoom: { cover: { id, runs } } });

it('adds a run once, and takes it from the room of its service date until its own end', () => {
  const machine = paid();
  create(machine, { id: 'eve', date: NIGHT.date, endsMs: 2 * ENDS_MS });
  expect(create(machine, { addedRuns: [NIGHT] })).not.toHaveProperty('room.addedRuns');
  const first = cover(machine, [NIGHT, NIGHT, { ...NIGHT, date: ROOM.date }]);
  expect(first).toMatchObject({ room: { addedRuns: [NIGHT] } });
  expect(cover(machine, [NIGHT])).toEqual(first);
  const idOf = (train: string, nowMs: number) =>
    roomOfRun(machine.view.rooms, { ...NIGHT, train }, nowMs)?.id;
  expect([idOf('N1', 0), idOf('N2', 0), idOf('N1', ENDS_MS)]).toEqual(['spring', 'eve', 'eve']);
  create(machine, { id: 'later', date: '2027-02-02' });
  expect(cover(machine, [NIGHT], 'later')).toMatchObject({ message: expect.stringContaining('room spring') });
});

it.each([{ line: 'other' }, { train: '' }, { train: 'x'.repeat(300) }, { date: '2027-02-30' }])(
  'adds no run if one has %j',
  (over) => {
    const machine = paid();
    create(machine, { line: NIGHT.line });
    expect(cover(machine, [NIGHT, { ...NIGHT, ...over }])).toMatchObject({ reason: 'INVALID_REQUEST' });
    expect(machine.view.rooms[0]?.addedRuns).toBeUndefined();
  },
);

it('advises a room for their service date if too many runs are added', () => {
  const machine = paid();
  create(machine);
  const runs = Array.from({ length: ADDED_RUNS_MAX + 1 }, (_, at) => ({ ...NIGHT, train: `N${at}` }));
  expect(cover(machine, runs)).toMatchObject({
    message: expect.stringContaining('create a room for their service date'),
  });
  create(machine, { id: 'eve', date: NIGHT.date });
  expect(runs.every((run) => roomOfRun(machine.view.rooms, run, 0)?.id === 'eve')).toBe(true);
});
