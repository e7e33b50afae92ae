/** Tests that a snapshot is refused by every version whose nodes could not run the restored cluster, and by no other. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { verifyDirectory } from '../../src/ops/backup/verify.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { Cluster } from '../sim/cluster.js';
import { JOB } from '../sim/recover.js';
import { connect } from '../sim/split-world.js';
import { saveFiles } from './snapshot-files.js';

async function savedAt(level: number): Promise<string> {
  const cluster = await Cluster.start({ seed: 1, versions: { ...VERSIONS, level } });
  await cluster.until(
    () => cluster.live().every((node) => node.running.core.view.level === level),
    'the level has risen',
  );
  return (await saveFiles(cluster, await connect(cluster, 'operator'))).directory;
}

it.each([
  [32, 17],
  [33, 18],
])('a snapshot of level %i has format %i', async (level, format) => {
  const directory = await savedAt(level);
  expect(JSON.parse(readFileSync(join(directory, 'manifest.json'), 'utf8')).railkvSnapshot).toBe(format);
  await verifyDirectory(JOB, directory);
});

it('a snapshot of an unsupported level is refused although its format is known', async () => {
  const directory = await savedAt(VERSIONS.level + 1);
  await expect(verifyDirectory(JOB, directory)).rejects.toThrow(
    `level ${VERSIONS.level + 1}, but this railkv supports only levels up to ${VERSIONS.level}`,
  );
});
