/** Measures `backup list`, a restore of the oldest point and `backup prune` on a generated backup, each in a process of its own. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { silentLogger } from '../src/env/env.js';
import { readContents } from '../src/ops/backup/continuous/backup-contents.js';
import { pieceName } from '../src/ops/backup/continuous/bases.js';
import { positionsAt, readSegment } from '../src/ops/backup/continuous/segments.js';
import { Shipper } from '../src/ops/backup/continuous/shipper.js';
import { MemoryTarget, seededStore } from '../src/ops/backup/continuous/testing/memory-target.js';
import { DAY_MS } from '../src/rules/dates.js';
import { counts, developmentCommand } from '../test/command-line.js';
import { Cluster } from '../test/sim/cluster.js';
import { connect } from '../test/sim/split-world.js';
import { NodeClock } from '../test/sim/virtual-clock.js';
import { prepareTarget, type Template } from './backup/generated-target.js';
import { markdown } from './markdown.js';

const COMMAND = fileURLToPath(new URL('backup/command.js', import.meta.url));

const { days } = developmentCommand('bench --backup-size')
  .option('--days <list>', 'the lengths of the backups, in busy days', counts, [1, 10])
  .parse()
  .opts<{ days: number[] }>();

async function backUpEmptyCluster(): Promise<Template> {
  const cluster = await Cluster.start({ seed: 1, nodes: 1, replicas: 1, ackQuorum: 1 });
  const store = seededStore(new MemoryTarget(), 'sim', cluster.random);
  const env = { clock: new NodeClock(cluster.time), log: silentLogger };
  const client = await connect(cluster, 'backup');
  const shipper = new Shipper({ client, env, store, keepMs: DAY_MS, version: 'bench' });
  await Promise.race([shipper.run(new AbortController().signal), cluster.run(10_000)]);
  cluster.shutDown();
  const base = (await readContents(store)).bases[0]!;
  const { header } = await readSegment(store, base.first.number);
  const piece = await store.read(pieceName(base.number, 0));
  return { base, pieceBase64: piece.toString('base64'), positions: [...(await positionsAt(store, header))] };
}

const folder = mkdtempSync(join(tmpdir(), 'railkv-bench-'));
try {
  prepareTarget(folder, await backUpEmptyCluster(), Math.max(...days));
  const rows = [['segments', 'command', 'LIST', 'GET', 'DELETE', 'ms', 'MiB before', 'peak MiB']];
  for (const each of days)
    for (const command of ['list', 'restore', 'prune']) {
      // The shell forks once more, because on Linux a direct child inherits the peak memory of this process.
      const args = ['-c', '"$@"; exit', 'sh', process.execPath, COMMAND, command, folder, String(each)];
      rows.push(JSON.parse(execFileSync('sh', args, { encoding: 'utf8' })) as string[]);
    }
  process.stdout.write(`${markdown(rows)}\n`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
