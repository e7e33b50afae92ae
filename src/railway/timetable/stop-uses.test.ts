import { describe, expect, it } from 'vitest';
import { planOf } from './testing/feeds.js';

const HEADER = 'trip_id,arrival_time,departure_time,stop_id,stop_sequence,pickup_type,drop_off_type';
const stopTimes = (...lines: string[]): string => `${[HEADER, ...lines].join('\n')}\n`;
const call = (stop: string, sequence: number, uses: string): string =>
  `t1,0${7 + sequence}:00:00,0${7 + sequence}:00:00,${stop},${sequence},${uses}`;

async function stopsOf(...lines: string[]) {
  const plan = await planOf({ 'stop_times.txt': stopTimes(...lines) }, { days: 1, lines: ['west'] });
  const [run] = plan.runs();
  return {
    stops: run?.stops.map(({ station, boarding, alighting }) => [station, boarding, alighting]),
    plan,
  };
}

describe('pickup_type and drop_off_type', () => {
  it('restrict boarding and alighting on the way, but not alighting at the origin or boarding at the terminus', async () => {
    const { stops } = await stopsOf(
      call('K', 1, '0,1'),
      call('D', 2, '1,3'),
      call('H', 3, '2,'),
      call('B', 4, '1,0'),
    );
    expect(stops).toEqual([
      ['K', undefined, undefined],
      ['D', 'none', 'driver'],
      ['H', 'phone', undefined],
      ['B', undefined, undefined],
    ]);
  });

  it('drop a stop that allows neither boarding nor alighting', async () => {
    const { stops } = await stopsOf(call('K', 1, '0,0'), call('D', 2, '1,1'), call('B', 3, '0,0'));
    expect(stops?.map(([station]) => station)).toEqual(['K', 'B']);
  });

  it('reject a train on which no journey is possible', async () => {
    const { plan } = await stopsOf(call('K', 1, '1,0'), call('D', 2, '0,0'), call('B', 3, '0,1'));
    expect(plan.refused.map(({ reason }) => reason)).toContain('NO_PASSENGERS');
  });

  it('that are invalid count as not allowed, with a warning', async () => {
    const { stops, plan } = await stopsOf(call('K', 1, '0,0'), call('D', 2, 'x,0'), call('B', 3, '0,0'));
    expect(stops?.[1]).toEqual(['D', 'none', undefined]);
    expect(plan.findings.map(({ message }) => message)).toEqual([expect.stringContaining('pickup_type "x"')]);
  });
});

describe('stop_timezone', () => {
  const stops = (zone: string): string =>
    `stop_id,stop_name,stop_timezone\nK,Köln Hbf,\nD,Düsseldorf Hbf,${zone}\nB,Berlin Hbf,Europe/Berlin\nH,Hannover Hbf,\n`;

  it("is set on the stops whose time zone differs from the feed's", async () => {
    const plan = await planOf({ 'stops.txt': stops('Europe/London') }, { days: 1 });
    const [run] = plan.runs();
    expect(run?.stops.map(({ timezone }) => timezone)).toEqual([undefined, 'Europe/London', undefined]);
  });

  it('that is invalid rejects the trains that call there, because their times would be shown wrongly', async () => {
    const plan = await planOf({ 'stops.txt': stops('GMT plus one') }, { days: 1 });
    expect(plan.findings).toMatchObject([{ code: 'BAD_TIMEZONE', file: 'stops.txt', line: 3 }]);
    expect(plan.refused).toMatchObject([{ reason: 'UNCLEAR_STOP', count: 1, examples: [{ trip: 't1' }] }]);
    expect(plan.runCount).toBe(1);
  });
});
