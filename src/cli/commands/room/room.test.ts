import { describe, expect, it } from 'vitest';
import { type NewRoom, RailkvError, type Room, type RoomSettings } from '../../../client/index.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { FakeTerminal, runWith } from '../../testing/fakes.js';

const NOW_MS = new FakeTerminal().now();
const SETTINGS: RoomSettings = {
  id: 'spring',
  date: '2027-02-01',
  opensMs: NOW_MS - 60_000,
  endsMs: NOW_MS + 3_600_000,
  rateMax: 400,
  sellers: [],
  paused: false,
  serial: 9,
  createdMs: 1,
};
const ROOM: Room = {
  ...SETTINGS,
  seed: 's',
  drawn: 800,
  joined: 900,
  serving: 300,
  waiting: 600,
  rate: 44.4,
  ageMs: 0,
};

describe('railkv room create', () => {
  const create = async (...args: string[]) => {
    const asked: NewRoom[] = [];
    const rooms = {
      create: async (room: NewRoom) => {
        asked.push(room);
        return { ...SETTINGS, ...room, unconfirmed: ['n3'] };
      },
    };
    return {
      asked,
      ...(await runWith(['room', 'create', 'spring', '--date', '2027-02-01', ...args], { rooms })),
    };
  };

  it('reads the opening in the given time zone, and ends the room after --for', async () => {
    const { asked, stdout } = await create(
      ...['--opens', '2027-01-18 08:00', '--for', '90m', '--seller', 'a', '--seller', 'b', '-o', 'json'],
      ...['--timezone', 'Asia/Shanghai'],
    );
    const opensMs = Date.parse('2027-01-18T08:00+08:00');
    expect(asked).toMatchObject([
      { opensMs, endsMs: opensMs + 5_400_000, rateMax: 400, sellers: ['a', 'b'] },
    ]);
    expect(JSON.parse(stdout)).toMatchObject({
      state: 'scheduled',
      ends: '2027-01-18T09:30:00+08:00',
      queue: null,
    });
  });

  it('warns of a node that did not confirm the room', async () => {
    const { asked, stderr } = await create('--opens', '+2m');
    expect(asked).toMatchObject([{ opensMs: NOW_MS + 120_000 }]);
    expect(stderr).toMatch(/node n3 did not confirm/);
  });

  it.each([[['--opens', 'soon']], [['--opens', 'now', '--rate', '0']], [['--opens', 'now', '--line', '']]])(
    'rejects %j before it connects',
    async (args) =>
      expect(await create(...args)).toMatchObject({ code: EXIT.usage, connectedWith: undefined }),
  );
});

describe('railkv room list and show', () => {
  it('show the queue', async () => {
    const rooms = { list: async () => [ROOM] };
    expect((await runWith(['room', 'list'], { rooms })).stdout).toMatch(
      /spring +open +2027-02-01 +all .* 900 +600 +44\n/,
    );
    expect((await runWith(['room', 'show', 'spring'], { rooms })).stdout).toMatch(
      /admitted +up to place 300/,
    );
    expect(await runWith(['room', 'show', 'winter'], { rooms })).toMatchObject({ code: EXIT.refused });
  });

  it('show the settings with a warning while no order service runs', async () => {
    const rooms = {
      list: () => Promise.reject(new RailkvError('SERVICES_AWAY', 'no services')),
      settings: async () => ({ revision: 9, rooms: [SETTINGS, { ...SETTINGS, id: 'over', endsMs: NOW_MS }] }),
    };
    const { stdout, stderr } = await runWith(['room', 'list'], { rooms });
    expect(stdout).toContain('spring');
    expect(stdout).not.toContain('over');
    expect(stderr).toContain('nobody is admitted');
  });
});

describe('a room for one of two lines in different time zones', () => {
  const ZONES: Record<string, string> = { east: 'Asia/Shanghai', west: 'Europe/Berlin' };
  const OPENS_MS = Date.parse('2027-01-18T08:00+01:00');
  const WEST: Room = { ...ROOM, line: 'west', opensMs: OPENS_MS, endsMs: OPENS_MS + 3_600_000 };
  const tickets = {
    lines: async () => Object.keys(ZONES).map((line) => ({ line, name: line })),
    async *runs(line: string, { date }: { date?: string } = {}) {
      if (date === undefined)
        yield {
          run: { line, train: 'T1', date: '2027-03-01' },
          fromTimezone: ZONES[line],
          toTimezone: ZONES[line],
        };
    },
  };
  const rooms = {
    list: async () => [WEST, { ...WEST, id: 'other', line: 'east' }],
    settings: async () => ({ revision: 9, rooms: [WEST] }),
    create: async (room: NewRoom) => ({ ...SETTINGS, ...room, unconfirmed: [] }),
    postpone: async (_: string, opensMs: number) => ({ ...WEST, opensMs }),
    extend: async (_: string, endsMs: number) => ({ ...WEST, endsMs }),
  };

  it.each([
    [
      ['create', 'spring', '--date', '2027-02-01', '--line', 'west', '--opens', '2027-01-18 08:00'],
      /opens +2027-01-18 08:00 \(Europe\/Berlin\)/,
    ],
    [['postpone', 'spring', '--opens', '2027-01-18 08:30'], /opens +2027-01-18 08:30 \(Europe\/Berlin\)/],
    [['extend', 'spring', '--until', '2027-01-18 11:00'], /ends +2027-01-18 11:00/],
    [['show', 'spring', '-o', 'json'], /2027-01-18T08:00:00\+01:00/],
    [['list'], /west +2027-01-18 08:00 .* Europe\/Berlin .*\n.*east +2027-01-18 15:00 .* Asia\/Shanghai/],
    [['show', 'spring', '--timezone', 'UTC'], /07:00 \(UTC\)/],
  ])("has the times of its line's zone in %j", async (args, shown) => {
    const { stdout, stderr } = await runWith(['room', ...args], { rooms, tickets } as never);
    expect(stdout, stderr).toMatch(shown);
  });
});

it('railkv room end needs --yes while buyers wait', async () => {
  const ended: string[] = [];
  const end = async (id: string) => (ended.push(id) > 0 ? SETTINGS : undefined);
  const rooms = { list: async () => [ROOM], end };
  expect((await runWith(['room', 'end', 'spring'], { rooms })).stderr).toContain('600 waiting places');
  expect(ended).toEqual([]);
  const { stdout } = await runWith(['room', 'end', 'spring', '--yes', '-o', 'json'], { rooms });
  expect(JSON.parse(stdout)).toEqual({ id: 'spring', changed: true });
});
