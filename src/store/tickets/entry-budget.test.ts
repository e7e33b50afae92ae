import { describe, expect, it, vi } from 'vitest';
import { pb } from '../../proto/index.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../proto/versions.js';
import { postponementOf } from './entry-budget.js';
import {
  amend,
  follow,
  LARGE_TRAIN,
  MINUTE,
  publish,
  purchase,
  RUN,
  setBlock,
  T0,
} from './testing/commands.js';
import { KeyGroup, put } from './testing/key-group.js';
import { wait } from './testing/linked-orders.js';
import { encodeEntry, type Replica } from './testing/replica.js';
import { Train } from './testing/train.js';

const { OPERATOR_LESS } = pb.KvCondition.Operator;
const MIB = 2 ** 20;
const times = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));
const coaches = (count: number, rows: number) =>
  LARGE_TRAIN.slice(0, count).map((coach) => ({ ...coach, rows }));

/** Applies one entry, and measures the rows that the store gets for it. */
function applyOne(replica: Replica, timeMs: number, commands: readonly pb.Command.$Properties[]) {
  replica.checkpoint();
  const writes = vi.spyOn(replica.store, 'write');
  const sent = commands.map((command, at) => ({
    command: { requestId: `one-${at}`, ...command, notAfterMs: timeMs + MINUTE },
  }));
  const answers = replica.apply(encodeEntry(timeMs, sent, { format: replica.format, notes: replica.notes }));
  replica.checkpoint();
  const bytes = writes.mock.calls.reduce((sum, [, , value]) => sum + (value?.length ?? 0), 0);
  writes.mockRestore();
  return { answers, bytes, postponed: answers.map(postponementOf).filter(Boolean) };
}

describe('an entry on large keys', () => {
  const keys = times(300, (at) => `k${at}`);
  function largeKeys(format?: number): KeyGroup {
    const group = new KeyGroup();
    if (format !== undefined) group.replica.format = format;
    group.send(...keys.map((key) => ({ kvTxn: { success: [put(key, 'x'.repeat(60_000), MINUTE)] } })));
    return group;
  }
  const renewals = keys.map((key) => ({ kvTxn: { success: [{ key, renew: { ttlMs: 2 * MINUTE } }] } }));

  it('postpones the renewals beyond its budget, which stay free to run', () => {
    const group = largeKeys();
    const { bytes, postponed } = applyOne(group.replica, T0, renewals);
    expect(bytes).toBeGreaterThan(MIB);
    expect(bytes).toBeLessThan(8 * MIB);
    expect(new Set(postponed)).toEqual(new Set(['entry-full']));
    const renewed = () => keys.filter((key) => group.read(key)?.expiresMs === T0 + 2 * MINUTE).length;
    expect(renewed()).toBe(keys.length - postponed.length);
    for (let entry = 0; entry < 5; entry += 1) applyOne(group.replica, T0, renewals);
    expect(renewed()).toBeGreaterThan(keys.length - postponed.length);
  });

  it.each([keys.slice(0, 64), times(64, (at) => `absent${at}`)].map((named) => ({ named })))(
    'postpones transactions that only compare the same keys, such as $named.0',
    ({ named }) => {
      const conditions = named.map((key) => ({
        key: `{t}${key}`,
        revision: 2 ** 52,
        operator: OPERATOR_LESS,
      }));
      const group = new KeyGroup();
      group.send(
        ...keys.slice(0, 32).map((key) => ({ kvTxn: { success: [put(`{t}${key}`, 'x'.repeat(60_000))] } })),
      );
      const { postponed } = applyOne(
        group.replica,
        T0,
        times(200, () => ({ kvTxn: { conditions } })),
      );
      expect(postponed.length).toBeGreaterThan(50);
    },
  );

  it('runs them all below format 24', () => {
    expect(applyOne(largeKeys(LEVEL_32_ENTRY_FORMAT).replica, T0, renewals).postponed).toEqual([]);
  });

  it('deletes a part of a page, and says how many keys are left', () => {
    const group = largeKeys();
    const [answer] = applyOne(group.replica, T0, [{ kvDeletePage: { keys } }]).answers;
    expect(answer?.kv?.keysLeft).toBeGreaterThan(0);
    expect(keys.filter((key) => group.read(key))).toEqual(keys.slice(-Number(answer?.kv?.keysLeft)));
  });

  it('leaves the expiries beyond its budget to the next ones', () => {
    const group = largeKeys();
    group.tickAt(T0 + MINUTE);
    expect(keys.filter((key) => group.read(key)).length).toBeGreaterThan(200);
    while (group.replica.machine.nextDeadlineMs() !== undefined) group.tickAt(T0 + MINUTE);
    expect(keys.filter((key) => group.read(key))).toEqual([]);
  });
});

describe('an amendment of a large run', () => {
  function soldOut(): Train {
    const train = new Train({ coaches: coaches(2, 150) });
    train.send(...times(1_400, (at) => purchase({}, { requestId: `o${at}` })));
    return train;
  }
  const shorter = { run: RUN, baseVersion: 1, reason: 'fault', removeCoaches: [2], sinceMs: T0 };

  it('makes the refund of a displaced order wait for the pass, and lets other commands run', () => {
    const train = soldOut();
    train.send(amend(shorter));
    const commands = [follow('refund', 'o1399', { requestId: 'displaced' }), follow('refund', 'o0')];
    const { answers } = applyOne(train.replica, T0, commands);
    expect(answers.map(postponementOf)).toEqual(['run-busy', undefined]);
    while (train.run.adjusting) train.tick();
    expect(train.order('o1399').tickets).toMatchObject([{ unseated: true }]);
    expect(train.send(commands[0]!)).toBe('done');
  });

  it('encodes the changed orders during its pass, instead of leaving them all to a checkpoint', () => {
    const train = new Train({ coaches: coaches(4, 200) });
    train.send(...times(3_600, () => purchase()));
    const { replica } = train;
    replica.checkpoint();
    train.send(amend({ cancel: true }));
    const writes = vi.spyOn(replica.store, 'write');
    while (replica.run().hasPass) replica.apply(replica.machine.expireEntry(replica.machine.timeMs + 1));
    expect(writes.mock.calls.length).toBeGreaterThan(50);
  });

  it('is previewed as of one moment, although orders change between its slices', () => {
    const train = soldOut();
    let slices = 0;
    const previewed = train.preview(shorter, () => {
      slices += 1;
      if (slices === 1) train.send(follow('refund', 'o0'), follow('refund', 'o1399'));
      else if (slices === 3) train.send(follow('refund', 'o1398'));
    });
    expect(slices).toBeGreaterThan(5);
    expect(previewed.effects).toMatchObject({ reseated: { orders: 1 }, unseated: { orders: 648 } });
  });
});

describe('overdue holds', () => {
  const OTHER = { ...RUN, train: 'G3' };
  const holds = (count: number, options = {}) => times(count, () => purchase({ holdMs: MINUTE, ...options }));

  it('of a small run end at once, although a larger run has older ones', () => {
    const train = new Train({ coaches: coaches(1, 200) });
    train.send(publish({ run: OTHER, coaches: coaches(1, 1) }), ...holds(1_000));
    train.send(...holds(5, { run: OTHER, holdMs: MINUTE + 1 }));
    applyOne(train.replica, T0 + 2 * MINUTE, []);
    expect(train.replica.run(OTHER).requests.firstHold()).toBeUndefined();
    const { held } = train.replica.run().classes.get('second')!;
    expect(held[0]).toBe(1_000 - (256 - 5));
  });

  it('are ended by a purchase that needs their seats, or it waits without a record', () => {
    const train = new Train({ coaches: coaches(1, 200) });
    train.send(...holds(1_000, { to: 1 }));
    train.send(...holds(1_000, { from: 1, holdMs: MINUTE + 1 }));
    const buy = { ...purchase({ from: 1 }), requestId: 'mine' };
    const tries = times(3, (at) => applyOne(train.replica, T0 + 2 * MINUTE + at, [buy]).answers[0]!);
    expect(tries.map((answer) => postponementOf(answer) ?? answer.order?.state)).toEqual([
      'run-busy',
      'sold',
      'sold',
    ]);
  });

  const outcomeOf = (train: Train, command: pb.Command.$Properties) => {
    const [answer] = applyOne(train.replica, T0 + 2 * MINUTE, [command]).answers;
    return postponementOf(answer!) ?? answer!.refusal?.reason ?? 'done';
  };

  /** The due work of the next entry ends only the holds of the first segment. */
  function fullFromSecondStop(): Train {
    const train = new Train({ coaches: coaches(1, 60) });
    train.send(...holds(256, { to: 1 }), ...holds(300, { from: 1, holdMs: MINUTE + 1 }));
    return train;
  }
  const waiter = (name: string) => wait(name, { from: 1, holdMs: 10 * MINUTE });

  it.each([
    ['any seats', setBlock({}, { count: 32 })],
    ['a named seat', setBlock({ seats: ['1-1A'] })],
  ])('are ended by a block that needs %s', (_, block) => {
    expect(outcomeOf(fullFromSecondStop(), block)).toBe('done');
  });

  it('give their seats to a waiter before a block', () => {
    const train = fullFromSecondStop();
    train.send(waiter('first'));
    expect(outcomeOf(train, setBlock({}, { count: 32 }))).toBe('done');
    expect(train.replica.run().waitlist.size).toBe(0);
  });

  it('do not keep a waitlist full', () => {
    const train = fullFromSecondStop();
    train.send(...times(1_000, (at) => waiter(`w${at}`)));
    expect(outcomeOf(train, waiter('late'))).toBe('done');
  });
});

it('a long waitlist is served over several entries, and no purchase overtakes it', () => {
  const train = new Train({ coaches: coaches(1, 50) });
  train.send(setBlock({ name: 'all', class: 'second', fromStop: 0, toStop: 3 }, { count: 250 }));
  train.send(...times(200, (at) => wait(`w${at}`)));
  const { postponed } = applyOne(train.replica, T0, [
    setBlock({ name: 'all' }, { release: true }),
    purchase(),
  ]);
  expect(postponed).toEqual(['run-busy']);
  expect(train.replica.run().waitlist.size).toBeGreaterThan(0);
  train.tick();
  expect([train.nowMs, train.replica.run().waitlist.size]).toEqual([T0, 0]);
});

it('counts the search for the seats of a party in a large train, but not that for one passenger', () => {
  const postponed = (size: number) => {
    const { replica } = new Train({ coaches: LARGE_TRAIN });
    const parties = times(600, (n) =>
      purchase({ passengers: times(size, (at) => `p${n}-${at}`) }, { requestId: `r${n}` }),
    );
    return applyOne(replica, T0, parties).postponed.length;
  };
  expect(postponed(1)).toBe(0);
  expect(postponed(2)).toBeGreaterThan(300);
});
