/** Snapshots and the continuous backup, whose input is the whole railway. A size of 1 adds 50 orders to the log after the base. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunKey } from '../../src/client/index.js';
import type { ServerProcess } from '../../test/cluster/server-process.js';
import { times } from './meter.js';
import { CLASS, isSameRun, type Railway } from './railway.js';

/** The backup copies the log every second. */
const LAG_MS = 2_000;

export async function measureSnapshots({ meter, site }: Railway): Promise<void> {
  await meter.always('snapshot: save', 'CLI', () => site.cli('snapshot save snapshot'));
  await meter.measure('snapshot: verify', 'CLI', () => site.cli('snapshot verify snapshot'));
  await meter.measure('snapshot: restore', 'CLI', () =>
    site.cli('snapshot restore snapshot --data restored'),
  );
}

/**
 * The backup process counts as a client.
 * @param cancelled A run that sells nothing.
 */
export async function measureContinuousBackup(
  { meter, site, timetable, size }: Railway,
  cancelled: RunKey,
): Promise<void> {
  const { directory } = site;
  await site.cli('cert backup');
  const cluster = readFileSync(join(directory, 'cluster.yaml'), 'utf8');
  writeFileSync(
    join(directory, 'backup.yaml'),
    `${cluster}\nbackup: { to: backup, keyFrom: keys/backup.key }\n`,
  );
  const trips = timetable.journeys(
    50 * size,
    timetable.runs.filter(({ run }) => !isSameRun(run, cancelled)),
  );
  let backup: ServerProcess | undefined;
  await meter.always('backup: start and save a base', 'CLI', async () => {
    const started = site.startCli('backup', 'backup run --config backup.yaml');
    backup = started;
    await started.until(async () => started.logTail().includes('base saved'));
  });
  await meter.always('backup: sell and copy the log', 'SDK', async () => {
    await times(trips.length, (n) =>
      site.client.tickets.buy({ offer: trips[n]!, class: CLASS, passengers: [`logged-${n}`], noPrice: true }),
    );
    await sleep(LAG_MS);
  });
  await backup?.end('SIGTERM');
  await site.cli('backup off');
  for (const line of ['list', 'verify', 'restore --data restored-backup'])
    await meter.measure(`backup: ${line.split(' ')[0]}`, 'CLI', () =>
      site.cli(`backup ${line} --config backup.yaml`),
    );
}
