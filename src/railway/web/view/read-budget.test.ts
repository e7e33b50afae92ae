import { expect, it } from 'vitest';
import { NodeClock, VirtualTime } from '../../../../test/sim/virtual-clock.js';
import type { RailkvError } from '../../../client/index.js';
import { BURST_S, LANE_RUNNING_MAX, READS_PER_SECOND, ReadBudget, RUNNING_MAX } from './read-budget.js';

it('refuses the reads that wait for a line that does not respond, and still serves the other lines', async () => {
  const time = new VirtualTime();
  const budget = new ReadBudget(new NodeClock(time));
  const reasons: string[] = [];
  const flood = BURST_S * READS_PER_SECOND.run;
  for (let each = 0; each < flood; each += 1)
    void budget
      .run('run', 'east', () => new Promise(() => {}))
      .catch(({ reason }: RailkvError) => reasons.push(reason));
  const others = Array.from({ length: 20 }, (_, at) => at);
  expect(await Promise.all(others.map((at) => budget.run('run', 'west', async () => at)))).toEqual(others);
  await time.runUntil(time.nowMs + 2_051);
  expect(reasons).toEqual(Array(flood - LANE_RUNNING_MAX).fill('SERVER_BUSY'));
});

it('begins no further read while the maximum is in progress, however long those take', async () => {
  const time = new VirtualTime();
  const budget = new ReadBudget(new NodeClock(time));
  let begun = 0;
  for (let line = 0; line < 40; line += 1)
    budget.run('run', `line-${line}`, () => new Promise(() => begun++)).catch(() => {});
  await time.runUntil(time.nowMs + 3_000);
  expect([begun, budget.refused]).toEqual([RUNNING_MAX, 40 - RUNNING_MAX]);
});
