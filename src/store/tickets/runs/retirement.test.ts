/** Tests how a run leaves the store: what blocks Seal, what Retire deletes, and what remains known about a retired run. */
import { describe, expect, it } from 'vitest';
import { encodeExpiry } from '../../../proto/generated-ids.js';
import { pb } from '../../../proto/index.js';
import { runKey, trainKey } from '../../../proto/keys.js';
import { LIFE_CYCLE_ENTRY_FORMAT } from '../../../proto/versions.js';
import { addDays, DAY_MS } from '../../../rules/dates.js';
import { indexBucketOf } from '../../state/physical-key.js';
import { lineBucket, runBucket } from '../buckets.js';
import { ENTRY_ROW_DELETES_MAX } from '../limits.js';
import { searchQuestion } from '../reads/line-reads.js';
import { missingOrder, runQuestion } from '../reads/reads.js';
import {
  amend,
  delayed,
  follow,
  getOutcome,
  MINUTE,
  publish,
  purchase,
  RUN,
  report,
  retire,
  STOPS,
  seal,
  setBlock,
  setSale,
  T0,
} from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { Replica } from '../testing/replica.js';
import { FARE, reasonOf, Sale } from '../testing/sale.js';

const ARRIVAL = T0 + 1000 * STOPS.at(-1)!.arrivalS!;
const LATER = T0 + 40 * DAY_MS;
const BUCKET = runBucket(RUN.line, RUN.train, RUN.date);

/** Sends commands in one entry. @returns for each the reason of its refusal, with the cause if it has one */
function send(replica: Replica, timeMs: number, ...commands: pb.Command.$Properties[]): string[] {
  const { rangeVersion } = replica.machine.state.range;
  const sent = commands.map((command) => ({
    command: { ...command, notAfterMs: timeMs + MINUTE },
    rangeVersion,
  }));
  return replica
    .send(timeMs, ...sent)
    .map((answer) => `${reasonOf(answer)} ${answer.refusal?.metadata?.['cause'] ?? ''}`.trim());
}

/** Applies timer entries until nothing is due. @returns how many it took */
function runTimers(replica: Replica, afterEach: () => void = () => {}): number {
  let entries = 0;
  for (
    let dueMs = replica.machine.nextDeadlineMs();
    dueMs !== undefined;
    dueMs = replica.machine.nextDeadlineMs()
  ) {
    replica.apply(replica.machine.expireEntry(dueMs));
    afterEach();
    entries += 1;
  }
  replica.checkpoint();
  return entries;
}

function retired(): Replica {
  const replica = new Replica();
  send(replica, T0, publish(), purchase({}, { requestId: 'o' }));
  expect(send(replica, LATER, seal(), retire())).toEqual(['done', 'done']);
  return replica;
}

function expectRetired(replica: Replica): void {
  const paid = report('o', { paid: { payment: 'p1', amount: FARE, currency: 'CNY' } });
  const commands = [
    purchase({}, { requestId: 'o' }),
    getOutcome('o'),
    follow('refund', 'o'),
    paid,
    publish(),
    setSale(true),
    amend({ cancel: true }),
    seal(),
  ];
  expect(new Set(send(replica, replica.machine.timeMs, ...commands))).toEqual(new Set(['RUN_RETIRED']));
  const reason = expect.objectContaining({ reason: 'RUN_RETIRED' }) as Error;
  expect(() => replica.ask(runQuestion({ run: RUN }))).toThrow(reason);
  expect(() =>
    replica.load(() => missingOrder(replica.machine, { order: { run: RUN, orderId: 'o' } })),
  ).toThrow(reason);
}

it('a retirement is stored even if the run is already due in the next millisecond', () => {
  const replica = new Replica();
  const block = setBlock({ untilMs: LATER + 1 }, { count: 1 });
  expect(send(replica, T0, publish(), block)).toEqual(['done', 'done']);
  replica.checkpoint();
  expect(send(replica, LATER, seal(), retire())).toEqual(['done', 'done']);
  replica.restart();
  expect(replica.machine.state.line(RUN.line).trains.size).toBe(0);
});

describe('Seal', () => {
  it('waits until two days after both the arrival and the date', () => {
    const replica = new Replica();
    const misdated = { ...RUN, date: '2099-01-01' };
    send(replica, T0, publish(), publish({ run: misdated }));
    expect(send(replica, ARRIVAL + 2 * DAY_MS - 1, seal(), retire())).toEqual([
      'RUN_IN_USE recent',
      'RUN_IN_USE unsealed',
    ]);
    expect(
      send(replica, ARRIVAL + 2 * DAY_MS, seal(), seal(), seal(misdated), seal({ ...RUN, train: 'G9' })),
    ).toEqual(['done', 'done', 'RUN_IN_USE recent', 'RUN_NOT_FOUND']);
  });

  it('waits for notifications and refunds, and then for 30 days in which a refund may fail', () => {
    const sale = new Sale();
    const { replica } = sale;
    replica.notes = true;
    sale.pay(T0);
    const say = (timeMs: number, body: Parameters<typeof report>[1]) =>
      send(replica, timeMs, report('o', body), seal())[1];
    expect(send(replica, LATER, seal())).toEqual(['RUN_IN_USE messages']);
    const refund = { requestId: 'r', refund: { order: { run: RUN, orderId: 'o' }, owed: FARE } };
    expect(send(replica, LATER, refund, seal())).toEqual(['done', 'RUN_IN_USE money']);
    expect(say(LATER, { moneyBack: { debt: 1, refund: 'x1', failure: 'no' } })).toBe(
      'RUN_IN_USE failedMoney',
    );
    expect(say(LATER + DAY_MS, { moneyBack: { debt: 1, refund: 'x2' } })).toBe('RUN_IN_USE messages');
    expect(say(LATER + DAY_MS, { told: { revision: sale.changes.length, failure: 'bounced' } })).toBe(
      'RUN_IN_USE refund',
    );
    replica.installSnapshot();
    expect(send(replica, LATER + 31 * DAY_MS - 1, seal())).toEqual(['RUN_IN_USE refund']);
    expect(send(replica, LATER + 31 * DAY_MS, seal(), retire())).toEqual(['done', 'done']);
    runTimers(replica);
    expect(replica.machine.state.outbox.runs.size).toBe(0);
    expect(replica.store.rowsOf(lineBucket(RUN.line)).size).toBe(0);
  });

  it('freezes the rows, even those that have expired, while reads go on', () => {
    const replica = new Replica();
    send(replica, T0, publish(), purchase({}, { requestId: 'o' }));
    send(replica, LATER, seal());
    replica.restart();
    const before = replica.store.digestOf(BUCKET);
    expect(send(replica, LATER, follow('refund', 'o'), getOutcome('x'))).toEqual([
      'RUN_RETIRED',
      'RUN_RETIRED',
    ]);
    replica.checkpoint();
    expect(replica.store.digestOf(BUCKET)).toEqual(before);
    expect(pb.GetRunResponse.decode(replica.ask(runQuestion({ run: RUN }))).stops).toHaveLength(STOPS.length);
  });

  it('is invalid in an entry of an older format', () => {
    const replica = new Replica();
    replica.format = LIFE_CYCLE_ENTRY_FORMAT - 1;
    send(replica, T0, publish());
    expect(send(replica, LATER, seal(), retire())).toEqual(['INVALID_REQUEST', 'INVALID_REQUEST']);
  });
});

describe('Retire', () => {
  it('deletes a limited number of rows in each entry, and the same ones on every replica', () => {
    const treatments = [
      (replica: Replica) => replica.checkpoint(),
      (replica: Replica) => replica.restart(),
      (replica: Replica) => replica.installSnapshot(),
    ];
    const crowd = Array.from({ length: ENTRY_ROW_DELETES_MAX + 50 }, () => purchase());
    const published = publish();
    const histories = treatments.map((treat) => {
      const replica = new Replica();
      send(replica, T0, published, ...crowd);
      send(replica, LATER, seal(), retire());
      treat(replica);
      expectRetired(replica);
      const dumps: string[] = [];
      const entries = runTimers(replica, () => {
        treat(replica);
        dumps.push(replica.store.dump().join());
      });
      expect(entries).toBe(2);
      for (const bucket of [BUCKET, indexBucketOf(BUCKET), lineBucket(RUN.line)])
        expect(replica.store.rowsOf(bucket).size).toBe(0);
      expect(replica.store.digestOf(BUCKET).rows).toBe(0);
      expect(replica.machine.state.runs.peek(BUCKET)).toBeUndefined();
      return dumps;
    });
    expect(new Set(histories.map((dumps) => dumps.join('\n'))).size).toBe(1);
  });

  it('is remembered after a restart and a snapshot, and later commands write no row', () => {
    const replica = retired();
    runTimers(replica);
    const rows = replica.store.dump();
    for (const treat of ['checkpoint', 'restart', 'installSnapshot'] as const) {
      replica[treat]();
      expectRetired(replica);
      expect(send(replica, LATER, retire())).toEqual(['done']);
    }
    replica.checkpoint();
    expect(replica.store.dump()).toEqual(rows);
  });

  it.each([
    ['left', trainKey(RUN.line, 'G3')],
    ['right', trainKey(RUN.line, 'G0')],
    ['right', runKey(RUN.line, RUN.train, RUN.date)],
  ] as const)('is remembered and finished by the %s half of a split', (side, key) => {
    const half = cut(retired(), key)[side];
    expect(runTimers(half)).toBe(1);
    expect(half.store.rowsOf(BUCKET).size).toBe(0);
    expectRetired(half);
  });

  it('leaves the other dates of the train on sale, and drops the patterns that they do not use', () => {
    const replica = new Replica();
    const [earlier, next] = [-1, 50].map((days) => ({ ...RUN, date: addDays(RUN.date, days) }));
    const later = publish({ run: next!, stops: delayed(5), dayStartMs: T0 + 50 * DAY_MS });
    send(replica, T0, publish(), publish({ run: earlier!, stops: delayed(5) }), later);
    send(replica, LATER, seal(), retire());
    for (const treat of ['checkpoint', 'restart'] as const) {
      replica[treat]();
      const search = searchQuestion(
        new pb.QueryLineRequest({
          line: RUN.line,
          fromStation: 'VNP',
          toStation: 'AOH',
          date: next!.date,
        }),
      );
      expect(pb.QueryLineResponse.decode(replica.ask(search)).offers).toHaveLength(1);
      expect(replica.machine.state.line(RUN.line).trains.get(RUN.train)?.patterns).toHaveLength(1);
    }
    expect(send(replica, LATER, purchase({ run: next! }), seal(earlier), retire(earlier))).toEqual([
      'done',
      'done',
      'done',
    ]);
    expectRetired(replica);
  });
});

describe('the refusals under a run that is not published', () => {
  it('are kept while they can be retried, and then deleted without a further command', () => {
    const replica = new Replica();
    expect(send(replica, T0, purchase())).toEqual(['RUN_NOT_FOUND']);
    const late = `0123456789abcdef-${encodeExpiry(T0 + 21 * MINUTE)}`;
    send(replica, T0 + 10 * MINUTE, getOutcome(late));
    replica.restart();
    send(replica, T0 + 20 * MINUTE);
    expect(send(replica, T0 + 20 * MINUTE, purchase({}, { requestId: late }))).toEqual(['ABANDONED']);
    runTimers(replica);
    const fresh = new Replica();
    send(fresh, T0);
    fresh.checkpoint();
    expect(replica.store.dump()).toHaveLength(fresh.store.dump().length);
  });

  it('do not disturb a publication that follows', () => {
    const replica = new Replica();
    expect(send(replica, T0, purchase(), publish())).toEqual(['RUN_NOT_FOUND', 'done']);
    expect(replica.machine.nextDeadlineMs()).toBeUndefined();
  });
});
