/** Runs of over 64 stops or 7 days: sold as any other, and refused by entries that older replicas read. */
import { describe, expect, it } from 'vitest';
import type { pb } from '../../../../proto/index.js';
import { LONG_RUNS_ENTRY_FORMAT, TIME_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { publish, purchase, T0 } from '../../testing/commands.js';
import { encodeEntry, Replica } from '../../testing/replica.js';

const stopsOf = (count: number, everyS = 3_600): pb.StopTime.$Properties[] =>
  Array.from({ length: count }, (_, at) => {
    const time = 3_600 + at * everyS;
    return { station: `S${at}`, name: `Halt ${at}`, arrivalS: time, departureS: time };
  });

const buy = (from: number, to: number, passenger: string): pb.Command.$Properties => {
  const command = purchase({ from, to, passengers: [passenger], class: 'business' });
  return { ...command, purchase: { ...command.purchase, fromStation: `S${from}`, toStation: `S${to}` } };
};

const outcomeOf = ({ refusal, order }: pb.Answer.$Properties): string =>
  refusal?.reason ?? `${order?.tickets?.[0]?.seat}`;

describe('a run of 256 stops', () => {
  it('sells each stretch of its one seat once, after a restart too', () => {
    const replica = new Replica();
    replica.one(T0, publish({ stops: stopsOf(256) }));
    expect(outcomeOf(replica.one(T0, buy(60, 70, 'a')))).toBe('1A');
    expect(outcomeOf(replica.one(T0, buy(200, 255, 'b')))).toBe('1A');
    replica.restart();
    expect(outcomeOf(replica.one(T0, buy(69, 71, 'c')))).toBe('SOLD_OUT');
    expect(outcomeOf(replica.one(T0, buy(0, 255, 'c')))).toBe('SOLD_OUT');
    expect(outcomeOf(replica.one(T0, buy(70, 200, 'c')))).toBe('1A');
    replica.restart();
    expect(outcomeOf(replica.one(T0, buy(59, 61, 'd')))).toBe('SOLD_OUT');
  });

  it('is the longest there is', () => {
    expect(outcomeOf(new Replica().one(T0, publish({ stops: stopsOf(257) })))).toBe('INVALID_REQUEST');
  });
});

describe('entries that older replicas read', () => {
  const apply = (replica: Replica, command: pb.Command.$Properties, format: number): string | undefined =>
    replica.apply(encodeEntry(T0, [{ command }], { format }))[0]?.refusal?.reason ?? 'done';

  it.each([
    ['over 64 stops', stopsOf(65)],
    ['over 7 days', stopsOf(8, 86_400)],
  ])('refuse a run of %s, as those do', (_what, stops) => {
    const replica = new Replica();
    expect(apply(replica, publish({ stops }), TIME_ENTRY_FORMAT)).toBe('INVALID_REQUEST');
    expect(apply(replica, publish({ stops }), LONG_RUNS_ENTRY_FORMAT)).toBe('done');
    expect(apply(replica, buy(stops.length - 2, stops.length - 1, 'a'), LONG_RUNS_ENTRY_FORMAT)).toBe('done');
  });

  it('refuse a journey beyond stop 63', () => {
    const replica = new Replica();
    apply(replica, publish({ stops: stopsOf(70) }), LONG_RUNS_ENTRY_FORMAT);
    expect(apply(replica, buy(63, 64, 'a'), TIME_ENTRY_FORMAT)).toBe('INVALID_REQUEST');
    expect(apply(replica, buy(62, 63, 'a'), TIME_ENTRY_FORMAT)).toBe('done');
  });
});
