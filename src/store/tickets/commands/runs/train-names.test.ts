/** Tests how the display name of a train is stored. */
import { expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { TTL_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { ROW_RUN, runBucket } from '../../buckets.js';
import { searchQuestion } from '../../reads/line-reads.js';
import { amend, publish, purchase, RUN, STOPS, T0 } from '../../testing/commands.js';
import { encodeEntry, Replica } from '../../testing/replica.js';
import { planProblem } from '../validation/plan-rules.js';

const NAMED = STOPS.map((stop) => ({ ...stop, trainName: 'D6' }));

function offeredAfterRestart(replica: Replica, fromStation: string): unknown[] {
  replica.checkpoint();
  replica.restart();
  const question = searchQuestion(
    new pb.QueryLineRequest({ line: RUN.line, date: RUN.date, fromStation, toStation: 'AOH' }),
  );
  return pb.QueryLineResponse.decode(replica.ask(question)).offers.map(({ trainName }) => trainName);
}

it('keeps the name over a restart and an amendment that lacks it, also at an added stop', () => {
  const replica = new Replica();
  replica.one(T0, publish({ stops: NAMED }));
  expect(replica.one(T0, purchase({ from: 0, to: 3 })).order?.trainName).toBe('D6');
  expect(offeredAfterRestart(replica, 'VNP')).toEqual(['D6']);
  const atS = STOPS[0]!.departureS! + 60;
  const stops = STOPS.toSpliced(1, 0, { station: 'NEW', name: 'New', arrivalS: atS, departureS: atS });
  expect(replica.one(T0, amend({ stops })).planVersion).toBe(2);
  for (const from of ['VNP', 'NEW']) expect(offeredAfterRestart(replica, from)).toEqual(['D6']);
});

it('neither refuses nor amends a published run because of a name', () => {
  const replica = new Replica();
  replica.one(T0, publish());
  expect(replica.one(T0, publish({ stops: NAMED })).refusal).toBeFalsy();
  expect(replica.one(T0, amend({ stops: NAMED })).planVersion).toBe(1);
});

it('refuses a name that is too long', () => {
  const stops = STOPS.map((stop) => ({ ...stop, trainName: 'D'.repeat(65) }));
  expect(planProblem(new pb.Publish(publish({ stops }).publish!))?.field).toBe('stops[0].train_name');
});

it('accepts names below their level, and stores the run without them', () => {
  const [named, plain] = [NAMED, STOPS].map((stops) => {
    const replica = new Replica();
    for (const command of [
      publish({ stops }, { requestId: 'p' }),
      amend({ stops: stops.toSpliced(1, 1) }, { requestId: 'a' }),
    ]) {
      replica.apply(encodeEntry(T0, [{ command }], { format: TTL_ENTRY_FORMAT - 1 }));
    }
    expect(offeredAfterRestart(replica, 'VNP')).toEqual(['']);
    expect(offeredAfterRestart(replica, 'JNK')).toEqual([]);
    return replica.store.rowsOf(runBucket(RUN.line, RUN.train, RUN.date)).get(ROW_RUN);
  });
  expect(named).toEqual(plain);
});
