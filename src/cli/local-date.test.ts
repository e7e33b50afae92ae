import { describe, expect, it } from 'vitest';
import type { SearchRequest } from '../client/index.js';
import { EXIT } from '../proto/exit-codes.js';
import { each, FakeTerminal, runWith } from './testing/fakes.js';
import { sampleOffer, sampleOrder } from './testing/samples.js';

const HOUR = 3_600_000;
/** 23:30 of 30 November in Honolulu, 17:30 of 1 December in Shanghai. */
const NOW = Date.UTC(2026, 11, 1, 9, 30);
const HONOLULU = 'Pacific/Honolulu';

function at(env: Record<string, string> = {}): FakeTerminal {
  const terminal = new FakeTerminal();
  terminal.time = NOW;
  terminal.env = env;
  return terminal;
}

/** One train a day from Honolulu at 08:00. */
const offerOn = (date: string) =>
  sampleOffer({
    run: { line: 'oahu', train: '7', date },
    departureMs: Date.parse(`${date}T18:00:00Z`),
    arrivalMs: Date.parse(`${date}T20:00:00Z`),
    timezone: HONOLULU,
  });

const trains = (asked: string[]) => ({
  search: ({ date }: SearchRequest) => {
    asked.push(date);
    return Promise.resolve({ offers: [offerOn(date)], unanswered: [], ageMs: 0 });
  },
  lines: () => Promise.resolve([{ line: 'oahu', name: 'Oahu', group: 2 }]),
  runs: (_line: string, options?: { readonly date?: string; readonly nearDate?: string }) => {
    const { run, departureMs, arrivalMs } = offerOn(options?.date ?? options?.nearDate ?? '2026-12-01');
    const zones = { fromTimezone: HONOLULU, toTimezone: HONOLULU };
    return each([{ run, departureMs, arrivalMs, fromName: 'A', toName: 'B', stops: 2, ...zones }]);
  },
});

const query = async (date: string, terminal = at(), ...more: string[]) => {
  const asked: string[] = [];
  const args = ['query', '--from', 'A', '--to', 'B', '--date', date, '-o', 'json', ...more];
  const ran = await runWith(args, { tickets: trains(asked) }, terminal);
  const { date: shown, offers } = JSON.parse(ran.stdout) as { date: string; offers: { departure: string }[] };
  return { asked, shown, departures: offers.map(({ departure }) => departure) };
};

describe('tomorrow', () => {
  it('uses the time zone of the departure station', async () => {
    expect(await query('tomorrow')).toEqual({
      asked: ['2026-12-02', '2026-12-01'],
      shown: '2026-12-01',
      departures: ['2026-12-01T08:00:00-10:00'],
    });
  });

  it('uses --timezone or RAILKV_TIMEZONE if set', async () => {
    expect((await query('tomorrow', at(), '--timezone', 'Asia/Tokyo')).asked).toEqual(['2026-12-02']);
    expect((await query('today', at({ RAILKV_TIMEZONE: HONOLULU }))).asked).toEqual(['2026-11-30']);
  });

  it('does not affect an absolute date', async () => {
    expect((await query('2026-12-05')).asked).toEqual(['2026-12-05']);
  });

  it('is resolved even if no train runs on the neighbouring dates', async () => {
    const asked: string[] = [];
    const tickets = {
      search: ({ date }: SearchRequest) => {
        asked.push(date);
        return Promise.resolve({
          offers: date === '2026-12-01' ? [offerOn(date)] : [],
          unanswered: [],
          ageMs: 0,
        });
      },
      buy: () => Promise.resolve(sampleOrder()),
    };
    const trip = ['--train', '7', '--from', 'A', '--to', 'B', '--class', 'second', '--passenger', 'p'];
    const ran = await runWith(['buy', ...trip, '--date', 'tomorrow'], { tickets }, at());
    // A date without the train is searched twice: between the stations, and between their cities.
    expect([ran.code, asked]).toEqual([EXIT.ok, ['2026-12-02', '2026-12-02', '2026-12-01']]);
  });

  it('is resolved the same way for a line and for one run', async () => {
    const list = await runWith(
      ['timetable', 'list', 'oahu', '--date', 'today'],
      { tickets: trains([]) },
      at(),
    );
    expect(list.stdout).toMatch(/^7 +2026-11-30 +A +08:00 +B +10:00 +2:00/m);
    const set: unknown[] = [];
    const tickets = {
      ...trains([]),
      setSale: (run: object) => Promise.resolve(set.push(run)).then(() => ({})),
    };
    await runWith(['sale', 'close', '--train', '7', '--date', 'tomorrow'], { tickets }, at());
    expect(set).toEqual([{ line: 'oahu', train: '7', date: '2026-12-01' }]);
  });
});

describe('an order', () => {
  it('shows all its times in the time zone of the departure station', async () => {
    const order = sampleOrder({
      state: 'held',
      from: { station: 'A', name: 'A', stop: 0, timezone: HONOLULU },
      to: { station: 'B', name: 'B', stop: 1, timezone: HONOLULU },
      createdMs: NOW,
      holdUntilMs: NOW + HOUR,
      departureMs: NOW + 10 * HOUR,
      arrivalMs: NOW + 12 * HOUR,
    });
    const tickets = { order: () => Promise.resolve(order) };
    const ran = await runWith(['order', order.reference], { tickets }, at());
    expect(ran.stdout).toContain('2026-12-01  A 09:30 - B 11:30');
    expect(ran.stderr).toContain('until 00:30 (1h 00m left)');
    const json = await runWith(['order', order.reference, '-o', 'json'], { tickets }, at());
    expect(JSON.parse(json.stdout)).toMatchObject({
      order: { created: '2026-11-30T23:30:00-10:00', holdUntil: '2026-12-01T00:30:00-10:00' },
    });
  });
});
