/** Tests amendments that insert stops into a run with orders. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { pb } from '../../../../proto/index.js';
import { FACTS_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { presentStops } from '../../../../rules/trains/added-stops.js';
import {
  amend,
  follow,
  MINUTE,
  purchase,
  setBlock,
  setRunning,
  setSaleTimes,
  T0,
} from '../../testing/commands.js';
import { wait } from '../../testing/linked-orders.js';
import { answerBytes } from '../../testing/replica.js';
import { Train } from '../../testing/train.js';
import { waitlistViolation } from '../../testing/waitlist-properties.js';

const ALL = [...'ABCDEFGHIJ'];
/** The train passes A at 09:00, and each further station an hour later. */
const timeS = (station: string): number => 3600 * (9 + ALL.indexOf(station));
const stopsAt = (stations: Iterable<string>): pb.StopTime.$Properties[] =>
  [...stations].map((station) => ({
    station,
    name: station,
    arrivalS: timeS(station),
    departureS: timeS(station),
  }));
const hourly = (stations: string): pb.StopTime.$Properties[] =>
  stopsAt(ALL.slice(0, stations.length)).map((stop, at) => ({ ...stop, station: stations[at]! }));
const routeOf = ({ run }: Train): string => run.stops.map(({ station }) => station).join('');

function ride(
  train: Train,
  command: pb.Command.$Properties,
  [fromStation = '', toStation = '']: Iterable<string>,
): pb.Command.$Properties {
  const [fromStop, toStop] = [routeOf(train).indexOf(fromStation), routeOf(train).indexOf(toStation)];
  return { ...command, purchase: { ...command.purchase, fromStop, toStop, fromStation, toStation } };
}

function withTickets(rides: readonly string[], format?: number): Train {
  const train = new Train({ stops: stopsAt('CEG') }, format);
  for (const requestId of rides)
    expect(train.send(ride(train, purchase({}, { requestId }), requestId))).toBe('done');
  return train;
}

describe('a run that gains stops', () => {
  it('replays a purchase that is repeated with the new indexes of its stations, but not with other stations', () => {
    const train = withTickets(['EG']);
    expect(train.send(amend({ stops: stopsAt('ACEG') }))).toBe('done');
    const repeat = (stations: string): pb.Answer.$Properties => {
      const command = ride(train, purchase({}, { requestId: 'EG' }), stations);
      return train.replica.send(T0, { command, maybeDone: true })[0]!;
    };
    expect(repeat('EG')).toMatchObject({ repeated: true, order: { state: 'sold' } });
    expect(repeat('CE').refusal?.reason).toBe('REQUEST_ID_REUSED');
  });

  it('keeps its tickets, blocks, delays and sale times at their stations', () => {
    const train = withTickets(['CE']);
    const stale = ride(train, purchase(), 'EG');
    expect(
      train.send(
        setBlock({ fromStop: 1, toStop: 2 }, { count: 2 }),
        setRunning([1, 2, 3]),
        setSaleTimes({ opensMs: [5, 7, 6] }),
      ),
    ).toBe('done');
    train.amend({ stops: stopsAt('ACDEGH') });
    expect(train.order('CE')).toMatchObject({ fromStop: 1, toStop: 3, changes: [{ kind: 'sold' }] });
    expect(train.run).toMatchObject({
      blocks: [{ fromStop: 3, toStop: 4 }],
      delays: { departureS: [0, 60, 60, 120, 180, 180] },
      sale: { opensMs: [7, 5, 7, 7, 6, 7] },
    });
    expect(train.run.inventory[0]?.free).toEqual([5, 4, 4, 3, 5]);
    expect(train.offers('D', 'H')).toHaveLength(1);
    expect(train.send(stale)).toBe('STATION_MISMATCH');
    expect(presentStops(train.run, { stop: 1, station: 'E' }, { stop: 2, station: 'G' })).toEqual([3, 4]);
  });

  it('leaves ended journeys alone, until the amendment is backdated', () => {
    const train = withTickets(['CE', 'CG']);
    train.nowMs = T0 + 1000 * timeS('E') + MINUTE;
    train.amend({ stops: stopsAt('ABCF') });
    train.amend({ stops: stopsAt('ABCDF') });
    expect([train.order('CE').state, train.order('CG').state]).toEqual(['sold', 'refunded']);
    expect(train.run.amendments[0]?.droppedStops).toEqual([4, 6]);
    train.amend({ backdatedVersion: 2, sinceMs: train.nowMs - 2 * MINUTE });
    expect(train.order('CE').state).toBe('refunded');
  });

  it('can call at a station again', () => {
    const train = withTickets(['CG']);
    train.amend({ stops: hourly('GCEGC') });
    expect(train.order('CG')).toMatchObject({ state: 'sold', fromStop: 1, toStop: 3 });
  });

  it.each(['CGE', 'AGCE', 'AB', 'CEGCEG'])('refuses the route %s', (route) => {
    expect(
      withTickets(['CE']).send(
        amend({
          stops: hourly(route).map((stop) => ({
            ...stop,
            arrivalS: stop.arrivalS! + 1,
            departureS: stop.departureS! + 1,
          })),
        }),
      ),
    ).toBe('INVALID_AMENDMENT');
  });

  it('is refused in an older entry format', () => {
    expect(withTickets(['CE'], FACTS_ENTRY_FORMAT - 1).send(amend({ stops: stopsAt('CDEG') }))).toBe(
      'INVALID_AMENDMENT',
    );
  });

  it('never gives a seat two owners, and answers every retry as before', async () => {
    const step = fc.record({
      does: fc.constantFrom(
        'buy',
        'buy',
        'wait',
        'wait',
        'end',
        'block',
        'add',
        'add',
        'reroute',
        'restart',
        'rebuild',
      ),
      stations: fc.subarray(ALL, { minLength: 2, maxLength: 2 }),
      picks: fc.tuple(fc.nat(99), fc.nat(99)),
    });
    const property = fc.property(fc.array(step, { minLength: 30, maxLength: 40 }), (steps) => {
      const train = withTickets(['CG']);
      const { replica } = train;
      let served = [...'CEG'];
      const bought: { command: pb.Command.$Properties; answer: string }[] = [];
      for (const [at, { does, stations, picks }] of steps.entries()) {
        const requestId = `o${at}`;
        const ends = picks.map((pick) => served[pick % served.length]!).sort();
        const passengers = [`${at}a`, `${at}b`];
        const command = ride(
          train,
          does === 'wait' ? wait(requestId, { passengers }) : purchase({}, { requestId }),
          ends,
        );
        if (does === 'buy' || does === 'wait') {
          const answer = replica.one(T0, command);
          if (!answer.refusal) bought.push({ command, answer: answerBytes(answer) });
        } else if (does === 'end') {
          const id = bought[picks[0] % bought.length]?.command.requestId;
          train.send(follow('cancel', id), follow('refund', id));
        } else if (does === 'block') {
          const [fromStop = 0, toStop = 0] = ends.map((station) => routeOf(train).indexOf(station));
          train.send(setBlock({ name: requestId, fromStop, toStop, quota: at % 2 === 0 }, { count: 1 }));
        } else if (does === 'restart') replica.restart();
        else if (does === 'rebuild') replica.installSnapshot();
        else {
          const kept = served.filter((station) => does === 'add' || station !== ends[0]);
          served = [...new Set([...kept, ...stations])].sort();
          expect(train.send(amend({ baseVersion: train.run.planVersion, stops: stopsAt(served) }))).toBe(
            'done',
          );
          while (train.run.adjusting) train.tick();
        }
        const taken: string[] = [];
        const take = (seat: string, from: string, to: string): number =>
          taken.push(...ALL.filter((each) => from <= each && each < to).map((each) => `${seat} ${each}`));
        const route = routeOf(train);
        for (const { command: sent } of bought) {
          const order = train.order(sent.requestId!) as pb.Order;
          const { fromStation, toStation } = sent.purchase as pb.Purchase;
          expect(`${route[order.fromStop]}${route[order.toStop]}`).toBe(fromStation + toStation);
          for (const { coach, seat, state } of order.tickets)
            if (seat && (state === 'sold' || state === 'held'))
              take(`${coach}-${seat}`, fromStation, toStation);
        }
        for (const { seats, fromStop, toStop } of train.run.blocks)
          for (const seat of seats) take(seat, route[fromStop]!, route[toStop]!);
        if (train.order('CG').state === 'sold') take('2-1A', 'C', 'G');
        expect(new Set(taken).size).toBe(taken.length);
        expect(train.run.inventory[0]?.free).toEqual(
          [...route.slice(0, -1)].map((station) => 5 - taken.filter((each) => each.endsWith(station)).length),
        );
        expect(waitlistViolation(replica.run(), T0)).toBeUndefined();
      }
      for (const { command, answer } of bought) expect(answerBytes(replica.one(T0, command))).toBe(answer);
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
  });
});
