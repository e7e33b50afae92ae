/** Tests how the source of a run is stored. */

import { expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { ROW_RUN, runBucket } from '../../buckets.js';
import { listRuns } from '../../reads/line-reads.js';
import { amend, publish, RUN, STOPS, T0 } from '../../testing/commands.js';
import { encodeEntry, Replica } from '../../testing/replica.js';
import { planProblem } from '../validation/plan-rules.js';

function listedAfterRestart(replica: Replica): unknown[] {
  replica.checkpoint();
  replica.restart();
  return (listRuns(replica.machine, new pb.ListRunsRequest({ line: RUN.line })).runs ?? []).map(
    ({ source }) => source,
  );
}

it('keeps the first source over a repeated publication, an amendment and a restart', () => {
  const replica = new Replica();
  replica.one(T0, publish({ source: 'timetable' }));
  expect(replica.one(T0, publish({ source: 'other' })).refusal).toBeFalsy();
  expect(replica.one(T0, amend({ stops: STOPS.toSpliced(1, 1) })).planVersion).toBe(2);
  expect(listedAfterRestart(replica)).toEqual(['timetable']);
});

it('refuses a source that is too long', () => {
  expect(planProblem(new pb.Publish(publish({ source: 's'.repeat(65) }).publish!))?.field).toBe('source');
});

it('accepts a source in an older format, and stores the run without it', () => {
  const [named, plain] = [{ source: 'timetable' }, {}].map((fields) => {
    const replica = new Replica();
    const command = publish(fields, { requestId: 'p' });
    replica.apply(encodeEntry(T0, [{ command }], { format: LEVEL_32_ENTRY_FORMAT - 1 }));
    expect(listedAfterRestart(replica)).toEqual(['']);
    return replica.store.rowsOf(runBucket(RUN.line, RUN.train, RUN.date)).get(ROW_RUN);
  });
  expect(named).toEqual(plain);
});
