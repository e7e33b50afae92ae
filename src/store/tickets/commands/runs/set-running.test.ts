/** Tests reports of delays and their pass on the state machine. reference-model.test.ts tries them against other commands in any order. */
import { describe, expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { runKey } from '../../../../proto/keys.js';
import { ENTRY_FORMAT_MAX, LEVEL_32_ENTRY_FORMAT, TERMS_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { runBucket } from '../../buckets.js';
import { ENTRY_ADJUSTS_MAX } from '../../limits.js';
import { searchQuestion } from '../../reads/line-reads.js';
import { getOrder, runQuestion } from '../../reads/reads.js';
import {
  amend,
  delayed,
  follow,
  LARGE_TRAIN,
  MINUTE,
  publish,
  purchase,
  RUN,
  report,
  STOPS,
  setRunning,
  T0,
} from '../../testing/commands.js';
import { cut } from '../../testing/cut.js';
import { encodeEntry, Replica } from '../../testing/replica.js';
import { reasonOf } from '../../testing/sale.js';

const DEPARTURE_MS = T0 + 1000 * (STOPS[0]?.departureS ?? 0);
const everywhere = (minutes: number): number[] => STOPS.map(() => minutes);
const buy = (id: string, from = 0, to = 3) => purchase({ passengers: [id], from, to }, { requestId: id });

class Train {
  replica = new Replica();
  nowMs = T0;

  constructor(plan: pb.Publish.$Properties = {}, format = ENTRY_FORMAT_MAX) {
    this.replica.format = format;
    this.replica.notes = true;
    this.send(publish(plan, { requestId: 'publish' }));
  }

  send(...commands: pb.Command.$Properties[]): string {
    const { rangeVersion } = this.replica.range;
    const sent = commands.map((command) => ({
      command: { ...command, notAfterMs: this.nowMs + MINUTE },
      rangeVersion,
    }));
    return [...new Set(this.replica.send(this.nowMs, ...sent).map(reasonOf))].join();
  }

  /** Applies the entry that the leader proposes at the next deadline, after a restart. @returns false if no work is due */
  tick(): boolean {
    this.replica.restart();
    if (!this.replica.run().hasPass) return false;
    this.nowMs = this.replica.machine.nextDeadlineMs() ?? Number.NaN;
    this.replica.apply(this.replica.machine.expireEntry(this.nowMs));
    return true;
  }

  report(minutes: number[]): void {
    expect(this.send(setRunning(minutes))).toBe('done');
    while (this.tick());
  }

  order(orderId: string): pb.Order.$Properties {
    this.replica.run();
    return getOrder(this.replica.machine, 'ann', { order: { run: RUN, orderId } }).order ?? {};
  }

  messages(orderId: string): number {
    return (this.order(orderId).changes ?? []).filter(({ kind }) => kind === 'delayed').length;
  }

  /** Reports each delay for all stops, and returns the messages that it causes. */
  announcements(...delays: number[]): string[] {
    return delays.map((minutes) => {
      const before = this.order('o').changes?.length;
      this.report(everywhere(minutes));
      return (this.order('o').changes ?? [])
        .slice(before)
        .map(({ kind }) => kind)
        .join();
    });
  }

  get run(): pb.GetRunResponse {
    return pb.GetRunResponse.decode(this.replica.ask(runQuestion({ run: RUN })));
  }

  get offer(): pb.TrainOffer.$Properties | undefined {
    const question = searchQuestion(
      new pb.QueryLineRequest({ line: RUN.line, date: RUN.date, fromStation: 'VNP', toStation: 'AOH' }),
    );
    return pb.QueryLineResponse.decode(this.replica.ask(question)).offers[0];
  }
}

describe('a report of delays', () => {
  it('is shown in offers and orders until the train is on time again', () => {
    const train = new Train();
    train.send(buy('o'));
    expect(train.offer?.delay).toBeNull();
    train.send(setRunning([5, 5, 5, 9], { reason: 'snow' }));
    const delay = { departureS: 300, arrivalS: 540, reason: 'snow', asOfMs: T0 };
    expect(train.offer).toMatchObject({ delay, departureMs: DEPARTURE_MS, planVersion: 0 });
    expect(train.order('o').delay).toEqual(delay);
    train.send(setRunning(everywhere(0)));
    expect([train.offer?.delay, train.order('o').delay]).toEqual([null, undefined]);
  });

  it('loses against a later one, even if that one says "on time"', () => {
    const train = new Train();
    train.send(setRunning([], { asOfMs: T0 + 2 }), setRunning(everywhere(20), { asOfMs: T0 + 1 }));
    expect(train.run.delays).toMatchObject({ asOfMs: T0 + 2, arrivalS: [] });
    train.send(setRunning(everywhere(1)));
    expect(train.run.delays).toMatchObject({ asOfMs: T0 + 2, arrivalS: everywhere(60) });
  });

  it('replaces one that was made before the clock was set back', () => {
    const train = new Train();
    train.nowMs = T0 + 480 * MINUTE;
    train.report(everywhere(1));
    const command = setRunning(everywhere(2), { asOfMs: T0 + MINUTE }, { notAfterMs: T0 + 9 * MINUTE });
    train.replica.apply(encodeEntry(T0 + 2 * MINUTE, [{ command }], { latestMs: T0 + 3 * MINUTE }));
    expect(train.run.delays?.arrivalS).toEqual(everywhere(120));
  });

  it('is refused if it does not fit the run, or its entry format predates it', () => {
    const train = new Train();
    const invalid = [
      setRunning([1, 2]),
      setRunning(everywhere(24 * 60 + 1)),
      setRunning(everywhere(1), { departureS: [] }),
      setRunning(everywhere(1), { reason: 'a\nb' }),
      setRunning(everywhere(1), { asOfMs: T0 + 6 * MINUTE }),
    ];
    expect(train.send(...invalid)).toBe('INVALID_REQUEST');
    expect(train.run.delays).toBeNull();
    train.send(amend({ cancel: true }));
    expect(train.send(setRunning([]))).toBe('RUN_CANCELLED');
    const old = new Replica();
    old.format = TERMS_ENTRY_FORMAT;
    old.one(T0, publish());
    expect(reasonOf(old.one(T0, setRunning([])))).toBe('INVALID_REQUEST');
  });

  it('is refused if the train would arrive before it leaves, or leave before it arrives', () => {
    const train = new Train();
    expect(train.replica.one(T0, setRunning([480, 480, 480, 10])).refusal?.message).toContain(
      'the train would arrive at Station AOH before it leaves Station NKH',
    );
    expect(train.send(setRunning(everywhere(10), { departureS: [600, 0, 600, 600] }))).toBe(
      'INVALID_REQUEST',
    );
    expect(train.run.delays).toBeNull();
    expect(train.send(setRunning([58, 0, 0, 0]))).toBe('done');
    train.send(amend({ stops: STOPS.filter((_, at) => at !== 1) }));
    expect(train.send(setRunning([100, 0, 100, 100]))).toBe('done');
  });

  it('does not extend the sale', () => {
    const train = new Train();
    train.report(everywhere(90));
    train.nowMs = DEPARTURE_MS;
    expect(train.send(buy('o'))).toBe('DEPARTED');
  });

  it('outlasts a dropped stop, and ends when new times include it', () => {
    const train = new Train();
    train.report(everywhere(20));
    train.send(amend({ stops: STOPS.filter((_, at) => at !== 1) }));
    expect(train.offer?.delay?.departureS).toBe(1200);
    train.send(amend({ baseVersion: 2, stops: delayed(20) }));
    expect(train.offer?.delay).toBeNull();
  });
});

describe('the notification of a delay', () => {
  const [LONGER, SHORTER] = ['delayed', 'delay reduced'];
  const trainWithOrder = (format?: number): Train => {
    const train = new Train({}, format);
    train.send(buy('o'));
    return train;
  };

  it('is taken back once the delay is 15 minutes below the last one announced, and repeated if it returns', () => {
    const messages = trainWithOrder().announcements(120, 110, 106, 105, 119, 91, 0, 14, 15, 29, 14);
    expect(messages).toEqual([LONGER, '', '', SHORTER, '', '', SHORTER, '', LONGER, '', '']);
  });

  it('is taken back although the train is then due to have arrived', () => {
    const train = trainWithOrder();
    train.announcements(300);
    train.nowMs = (train.order('o').arrivalMs ?? 0) + MINUTE;
    expect(train.announcements(0)).toEqual([SHORTER]);
  });

  it('is measured from the delay that a late delivery has stated', () => {
    const train = trainWithOrder();
    train.announcements(60, 110);
    train.replica.one(T0, report('o', { told: { revision: 2 } }));
    expect(train.announcements(60)).toEqual([SHORTER]);
  });

  it('is taken back if it was sent below level 33', () => {
    const train = trainWithOrder(LEVEL_32_ENTRY_FORMAT);
    train.announcements(120);
    train.replica.format += 1;
    expect(train.announcements(110, 0)).toEqual(['', SHORTER]);
  });

  it.each([
    ['flaps', Array.from({ length: 60 }, (_, at) => (at % 2 ? 0 : 120))],
    ['flaps and grows', Array.from({ length: 60 }, (_, at) => (at % 2 ? 0 : 15 + 2 * at))],
    ['shrinks slowly', Array.from({ length: 61 }, (_, at) => 900 - 15 * at)],
  ])('is bounded and ends with the shorter delay if the delay %s', (_, delays) => {
    const messages = trainWithOrder()
      .announcements(...delays)
      .filter(Boolean);
    expect(messages.length).toBeLessThanOrEqual(19);
    expect(messages.at(-1)).toBe(SHORTER);
  });

  it('is recorded once for each threshold below level 33, however the delay flaps', () => {
    const train = new Train({}, LEVEL_32_ENTRY_FORMAT);
    train.send(buy('o'));
    const counts = [14, 15, 0, 29, 30, 5, 60, 0, 60, 120, 0, 999].map((minutes) => {
      train.report(everywhere(minutes));
      return train.messages('o');
    });
    expect(counts).toEqual([0, 1, 1, 1, 2, 2, 3, 3, 3, 4, 4, 4]);
  });

  it('leaves out journeys that are on time, refunded or over', () => {
    const train = new Train();
    train.send(buy('short', 0, 1), buy('long'), buy('refunded'), follow('refund', 'refunded'));
    train.report([0, 0, 20, 20]);
    train.nowMs = (train.order('short').arrivalMs ?? 0) + 30 * MINUTE;
    train.report(everywhere(30));
    expect(['short', 'long', 'refunded'].map((id) => train.messages(id))).toEqual([0, 2, 0]);
  });

  it('is bounded in each entry, and neither stops the sale nor disturbs an amendment', () => {
    const train = new Train({ coaches: LARGE_TRAIN });
    const ids = Array.from({ length: 600 }, (_, at) => `o${at}`);
    const notified = (): number => ids.filter((id) => train.messages(id) === 1).length;
    train.send(...ids.map((id) => buy(id)), setRunning(everywhere(20)));
    train.tick();
    expect(notified()).toBe(ENTRY_ADJUSTS_MAX);
    expect(train.run.adjusting).toBe(false);
    expect(train.send(buy('late'), amend({ stops: STOPS.filter((_, at) => at !== 1) }))).toBe('done');
    train.tick();
    train.report([20, 20, 30, 20]);
    expect(notified()).toBe(600);
    expect(train.run.effects?.checked?.orders).toBe(601);
    expect(train.replica.machine.nextDeadlineMs()).toBeUndefined();
  });

  it('reaches each order once, with the same rows, if a snapshot, an eviction or a split follows every entry', () => {
    const ids = Array.from({ length: 600 }, (_, at) => `o${at}`);
    const commands = [...ids.map((id) => buy(id)), setRunning(everywhere(20))];
    const split = (train: Train): void => {
      const key = runKey(RUN.line, `G0${train.replica.range.rangeVersion}`, RUN.date);
      train.replica = cut(train.replica, key).right;
    };
    const treatments = [
      () => {},
      ({ replica }: Train) => replica.installSnapshot(),
      ({ replica }: Train) => replica.cache.trim(0),
      split,
    ];
    const [steady, ...others] = treatments.map((treat) => {
      const train = new Train({ coaches: LARGE_TRAIN });
      train.send(...commands);
      const notified: number[] = [];
      for (treat(train); train.replica.machine.nextDeadlineMs() !== undefined; treat(train)) {
        train.nowMs += 1;
        train.send();
        notified.push(ids.reduce((sum, id) => sum + train.messages(id), 0));
      }
      train.replica.checkpoint();
      return { notified, digest: train.replica.store.digestOf(runBucket(RUN.line, RUN.train, RUN.date)) };
    });
    expect(steady?.notified).toEqual([ENTRY_ADJUSTS_MAX, 2 * ENTRY_ADJUSTS_MAX, ids.length]);
    for (const other of others) expect(other).toEqual(steady);
  });
});

describe('sale times after the clock was set back', () => {
  const OPENS_MS = T0 + 60 * MINUTE;
  /** Buys through a leader whose clock, like those of its peers, shows this time. */
  const buyAt = ({ replica }: Train, id: string, nowMs: number): string => {
    const command = { ...buy(id), notAfterMs: nowMs + MINUTE };
    return reasonOf(replica.apply(encodeEntry(nowMs, [{ command }], { latestMs: nowMs + 10_000 }))[0]);
  };

  it('close a sale again that a wrong clock had opened, and keep its orders', () => {
    const train = new Train({ sale: { opensMs: [OPENS_MS] } });
    expect(buyAt(train, 'early', OPENS_MS + 30 * MINUTE)).toBe('done');
    expect(buyAt(train, 'a', T0 + 2 * MINUTE)).toBe('NOT_YET_ON_SALE');
    train.replica.restart();
    expect([buyAt(train, 'b', OPENS_MS - 1), buyAt(train, 'c', OPENS_MS)]).toEqual([
      'NOT_YET_ON_SALE',
      'done',
    ]);
    expect(train.order('early').state).toBe('sold');
  });

  it('reopen a sale that a wrong clock had closed', () => {
    const train = new Train({ sale: { closesBeforeS: 600 } });
    const closesMs = DEPARTURE_MS - 10 * MINUTE;
    expect(buyAt(train, 'a', closesMs + 5 * MINUTE)).toBe('SALE_CLOSED');
    const command = new pb.Command({ ...buy('b'), notAfterMs: T0 + 3 * MINUTE });
    expect(train.replica.machine.refusalWithoutLog('ann', command, T0 + 2 * MINUTE)).toBeUndefined();
    expect(buyAt(train, 'b', T0 + 2 * MINUTE)).toBe('done');
    expect([buyAt(train, 'c', closesMs - 1), buyAt(train, 'd', closesMs)]).toEqual(['done', 'SALE_CLOSED']);
  });
});
