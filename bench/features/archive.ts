/** The archive, whose input is the whole railway. It comes last, because it moves the clock and deletes the runs. */
import assert from 'node:assert/strict';
import { DAY_S } from '../day/timetable.js';
import type { PaidTrain } from './orders.js';
import type { Railway } from './railway.js';

/** The runs leave in four days, and stay in the store for 35 more. */
const SHIFT_DAYS = 45;

export async function measureArchive(
  { meter, site }: Railway,
  { run, reference, buyer }: PaidTrain,
): Promise<void> {
  await site.shiftClock(SHIFT_DAYS * DAY_S * 1_000);
  await meter.watch(site.pids);
  await meter.always('archive: all runs', 'CLI', async () => {
    const output = await site.cli('archive archive --single-copy --timeout 120s -o json');
    const { runs, kept } = JSON.parse(output) as { runs: number; kept: unknown[] };
    assert.ok(runs > 0 && kept.length === 0, `the archive has left runs in the store: ${output}`);
  });
  await meter.measure('archive: report by travel', 'CLI', () =>
    site.cli(`report --date ${run.date} --archive archive`),
  );
  await meter.measure('archive: read one order', 'CLI', () =>
    site.cli('order --archive archive', reference, { buyer }),
  );
}
