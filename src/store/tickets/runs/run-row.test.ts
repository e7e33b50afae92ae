import { expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import { RunPlan } from '../run-plan.js';
import { publish, RUN } from '../testing/commands.js';
import { decodeRunRow, SHARED_BYTES_MAX } from './run-row.js';

const PLAN = publish().publish!;
const planOf = (change: pb.Publish.$Properties = {}): RunPlan =>
  new RunPlan(decodeRunRow(pb.RunRow.encode({ plan: { ...PLAN, ...change } }).finish()).plan!);

it.each([{ plan: PLAN, closed: true, linkedMs: 7 }, { plan: {} }, { deleting: true }])(
  'decodes row %# like the generated codec',
  (row) => {
    const bytes = pb.RunRow.encode(row).finish();
    expect(decodeRunRow(bytes)).toEqual(pb.RunRow.decode(bytes));
    expect(pb.RunRow.encode(decodeRunRow(bytes)).finish()).toEqual(bytes);
  },
);

it('shares equal stops and coaches between runs, and no others', () => {
  const first = planOf();
  expect(planOf({ run: { ...RUN, date: '2031-01-01' }, dayStartMs: 1 }).stops).toBe(first.stops);
  const moved = planOf({ stops: PLAN.stops!.map((stop) => ({ ...stop, platform: '9' })) });
  expect(moved.stops[0]?.platform).toBe('9');
  expect(moved.layouts).toBe(first.layouts);
});

it('keeps a bounded amount for sharing', () => {
  const { stops } = planOf();
  planOf({ stops: [{ name: 'x'.repeat(SHARED_BYTES_MAX) }] });
  expect(planOf().stops).not.toBe(stops);
});
