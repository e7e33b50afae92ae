/** Tests what is offered, sold and stored for stops that forbid boarding or alighting, and for stops in another time zone. */
import { describe, expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { OUTCOME_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { ROW_RUN, runBucket } from '../../buckets.js';
import { searchQuestion } from '../../reads/line-reads.js';
import { runQuestion } from '../../reads/reads.js';
import { publish, purchase, RUN, STOPS, T0 } from '../../testing/commands.js';
import { encodeEntry, Replica } from '../../testing/replica.js';

const { STOP_USE_NONE: NOBODY, STOP_USE_DRIVER: DRIVER } = pb.StopUse;

type Rules = Pick<pb.StopTime.$Properties, 'boarding' | 'alighting' | 'timezone'>;

/** The train of the samples with these rules at its four stops. */
const stopsWith = (...rules: readonly (Rules | undefined)[]): pb.StopTime.$Properties[] =>
  STOPS.map((stop, at) => ({ ...stop, ...rules[at] }));

function onSale(stops: pb.StopTime.$Properties[], change: pb.Publish.$Properties = {}): Replica {
  const replica = new Replica();
  expect(replica.one(T0, publish({ stops, ...change })).refusal).toBeFalsy();
  return replica;
}

function offered(replica: Replica, fromStation: string, toStation: string, date = '2026-12-01') {
  const request = new pb.QueryLineRequest({ line: 'jinghu', fromStation, toStation, date });
  replica.restart();
  return pb.QueryLineResponse.decode(replica.ask(searchQuestion(request))).offers;
}

describe('a stop that forbids boarding', () => {
  const stops = stopsWith(undefined, { boarding: NOBODY }, { alighting: NOBODY });

  it('is neither offered nor sold as an origin, also once seats are short', () => {
    const replica = onSale(stops);
    expect(offered(replica, 'JNK', 'AOH')).toEqual([]);
    expect(offered(replica, 'VNP', 'JNK')).toHaveLength(1);
    const refused = replica.one(T0, purchase({ from: 1, to: 3 })).refusal;
    expect(refused).toMatchObject({
      reason: 'STATION_NOT_FOUND',
      message: expect.stringContaining('nobody may board at Station JNK'),
      metadata: { station: 'JNK', nobodyMay: 'board' },
    });
    const five = ['a', 'b', 'c', 'd', 'e'];
    expect(replica.one(T0, purchase({ from: 0, to: 3, passengers: five })).order?.tickets).toHaveLength(5);
    expect(
      replica.machine.refusalWithoutLog('ann', new pb.Command(purchase({ from: 1, to: 3 })), T0),
    ).toBeUndefined();
    expect(
      replica.machine.refusalWithoutLog('ann', new pb.Command(purchase({ from: 0, to: 3 })), T0),
    ).toBeDefined();
  });

  it('works the same for a stop that forbids alighting', () => {
    const replica = onSale(stops);
    expect(offered(replica, 'VNP', 'NKH')).toEqual([]);
    expect(offered(replica, 'NKH', 'AOH')).toHaveLength(1);
    expect(replica.one(T0, purchase({ from: 0, to: 2 })).refusal).toMatchObject({
      reason: 'STATION_NOT_FOUND',
      metadata: { station: 'NKH', nobodyMay: 'alight' },
    });
  });

  it('is passed over where the train calls there again', () => {
    const twice = [...stopsWith({ boarding: NOBODY }), { ...STOPS[0], arrivalS: 50_000, departureS: 50_000 }];
    const replica = onSale([...twice, { station: 'AOH', arrivalS: 60_000, departureS: 60_000 }]);
    expect(offered(replica, 'VNP', 'AOH').map(({ fromStop, toStop }) => [fromStop, toStop])).toEqual([
      [4, 5],
    ]);
  });

  it('is reported in the plan of the run', () => {
    const replica = onSale(stops);
    replica.restart();
    const { stops: told } = pb.GetRunResponse.decode(replica.ask(runQuestion({ run: RUN })));
    expect(told.map(({ boarding }) => boarding)).toEqual([0, 1, 0, 0]);
  });
});

it('a request stop is on sale, and is marked as such', () => {
  const replica = onSale(stopsWith(undefined, { boarding: DRIVER }));
  expect(offered(replica, 'JNK', 'AOH')).toMatchObject([{ boarding: DRIVER }]);
  expect(replica.one(T0, purchase({ from: 1, to: 3 })).order).toMatchObject({ boarding: DRIVER });
});

it('an entry of a format without such rules leaves the rows that older programs write', () => {
  const command = { stops: stopsWith({ timezone: 'Asia/Tokyo' }, { boarding: NOBODY }) };
  const [ruled, plain] = [new Replica(), new Replica()];
  const more = { requestId: 'publish' };
  ruled.apply(encodeEntry(T0, [{ command: publish(command, more) }], { format: OUTCOME_ENTRY_FORMAT }));
  plain.apply(encodeEntry(T0, [{ command: publish({}, more) }], { format: OUTCOME_ENTRY_FORMAT }));
  const rowOf = (replica: Replica) => {
    replica.checkpoint();
    return replica.store.rowsOf(runBucket(RUN.line, RUN.train, RUN.date)).get(ROW_RUN);
  };
  expect(rowOf(ruled)).toBeDefined();
  expect(rowOf(ruled)).toEqual(rowOf(plain));
});

describe('the date of departure', () => {
  const zone = 'Europe/Berlin';
  const dayStart = (date: string): number => Date.parse(`${date}T12:00:00Z`) - 12 * 3_600_000;
  const dates = (replica: Replica, from: string, days: readonly string[]): string[] =>
    days.filter((date) => offered(replica, from, 'AOH', date).length > 0);
  const december = ['2026-11-30', '2026-12-01', '2026-12-02', '2026-12-03'];

  it('is the local time of the stop, whether its time zone is east or west of the run’s', () => {
    const hours = [15, 32, 34, 36];
    const stops = STOPS.map((stop, at) => ({
      ...stop,
      arrivalS: hours[at]! * 3_600,
      departureS: hours[at]! * 3_600,
      timezone: ['Asia/Tokyo', 'America/Los_Angeles', '', ''][at]!,
    }));
    // 15:00 in New York is 05:00 of the next day in Tokyo; 08:00 there is 05:00 in Los Angeles.
    const dayStartMs = Date.parse('2026-12-01T00:00:00-05:00');
    const replica = onSale(stops, { timezone: 'America/New_York', dayStartMs });
    expect(dates(replica, 'VNP', december)).toEqual(['2026-12-02']);
    expect(dates(replica, 'JNK', december)).toEqual(['2026-12-02']);
    expect(offered(replica, 'VNP', 'AOH', '2026-12-02')).toMatchObject([
      { fromTimezone: 'Asia/Tokyo', toTimezone: 'America/New_York', timezone: 'America/New_York' },
    ]);
  });

  it('follows a change of clocks on the way', () => {
    // In the night to 2026-03-29 clocks go from 02:00 to 03:00: 23:30 after midnight of the 28th is 00:30 two days later.
    const run = { ...RUN, date: '2026-03-28' };
    const times = [10, 47.5, 48.5, 50].map((hour) => hour * 3_600);
    const stops = STOPS.map((stop, at) => ({ ...stop, arrivalS: times[at]!, departureS: times[at]! }));
    const dayStartMs = dayStart('2026-03-28') - 3_600_000;
    const replica = new Replica();
    replica.one(
      dayStartMs,
      publish({ run, stops, timezone: zone, dayStartMs }, { notAfterMs: dayStartMs + 1 }),
    );
    const march = ['2026-03-28', '2026-03-29', '2026-03-30'];
    expect(dates(replica, 'VNP', march)).toEqual(['2026-03-28']);
    expect(dates(replica, 'JNK', march)).toEqual(['2026-03-30']);
  });

  it('is searched although its day starts beyond the range of a Date', () => {
    const replica = onSale(STOPS, { dayStartMs: 9e15 });
    expect(dates(replica, 'VNP', december)).toEqual(['2026-12-01']);
  });

  it('counts days by the stop times if the time zone is unknown', () => {
    const replica = onSale(STOPS, { timezone: 'Nowhere/Land' });
    expect(dates(replica, 'VNP', december)).toEqual(['2026-12-01']);
  });
});
