/** Does the work of one backup command on a generated target, checks the result, and prints its costs as a row in JSON. */
import assert from 'node:assert/strict';
import { periodsOf, readContents } from '../../src/ops/backup/continuous/backup-contents.js';
import { BackupStore } from '../../src/ops/backup/continuous/backup-store.js';
import { changesAfter } from '../../src/ops/backup/continuous/later-changes.js';
import { snapshotOfPoint } from '../../src/ops/backup/continuous/point-snapshot.js';
import { choosePoint } from '../../src/ops/backup/continuous/restore-point.js';
import { pruneCluster } from '../../src/ops/backup/continuous/retention.js';
import { verifyDirectory } from '../../src/ops/backup/verify.js';
import { whole } from '../markdown.js';
import {
  GeneratedTarget,
  KEYS,
  PURCHASES_PER_SEGMENT,
  SEGMENTS_PER_DAY,
  SEGMENTS_PER_ERASURE,
} from './generated-target.js';

const [command, folder = '', days] = process.argv.slice(2);
const segments = Number(days) * SEGMENTS_PER_DAY;
const job = {
  version: 'bench',
  environment: {},
  nowMs: Date.now,
  progress: () => ({ update() {}, stop() {} }),
};
const target = new GeneratedTarget(folder, Number(days));
const [beganMs, beforeBytes] = [performance.now(), process.memoryUsage.rss()];

const contents = await readContents(new BackupStore(target, KEYS, target.clusterId));
if (command === 'list') {
  const periods = await periodsOf(contents, assert.ifError);
  assert.deepEqual(
    periods.map(({ from, to }) => [from.number, to.number]),
    [[1, segments]],
  );
} else if (command === 'restore') {
  const chosen = await choosePoint(job, contents, { number: 1 });
  const { purchases, erased } = await changesAfter(job, contents, chosen);
  assert.equal(purchases, (segments - 1) * PURCHASES_PER_SEGMENT);
  assert.equal(erased.size, segments / SEGMENTS_PER_ERASURE);
  await verifyDirectory(job, await snapshotOfPoint(job, contents, chosen, [...erased], folder));
} else {
  await pruneCluster(contents.store);
  assert.ok(target.isEmpty);
}
target.close();

const costs = [
  ...Object.values(target.requests),
  performance.now() - beganMs,
  beforeBytes / 2 ** 20,
  process.resourceUsage().maxRSS / 1_024,
];
process.stdout.write(JSON.stringify([whole(segments), command, ...costs.map(whole)]));
