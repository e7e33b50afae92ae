/**
 * Three nodes on small file systems fill up during paid sales, while one of them lags. The test then follows "A full cluster" in
 * docs/operations.md. It needs root to mount the file systems, or `unshare -rm npx vitest run ...`.
 */
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { RailkvError } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { lacks } from '../prerequisites.js';
import { auditOrders } from '../rig/checks/orders.js';
import { ALL_SERVICES, Cluster } from '../rig/cluster/cluster.js';
import { paidOrders } from '../rig/load/paid-orders.js';
import { Stage } from '../rig/stage.js';
import { settle } from '../rig/steps/settle.js';
import { until } from '../until.js';
import { railkvInProcess } from './faults/in-process.js';
import { mountSmallDisk, resizeDisk, unmountDisk } from './faults/small-disk.js';

const NODES = ['n1', 'n2', 'n3'];
const DISK_MIB = 128;
const VALUE_BYTES = 60_000;
const WRITERS = 8;
/** The third node misses the writes from this key on, which are too many for the other nodes' logs. */
const LAG_FROM = 400;

/** Writes values under ten prefixes. */
class Filler {
  stored = 0;
  #next = 0;

  constructor(private readonly stage: Stage) {}

  /** Writes until `keys` have been tried, or every writer has been refused for several seconds. */
  async fill(keys = Number.POSITIVE_INFINITY): Promise<void> {
    const write = async (): Promise<void> => {
      let wasAbandoned = false;
      while (this.#next < keys) {
        const at = this.#next++;
        try {
          await this.stage.cluster.railkv.kv.put(`blob/${at % 10}/${at}`, randomBytes(VALUE_BYTES), {
            timeoutMs: 12_000,
          });
          this.stored += 1;
        } catch (error) {
          if (!(error instanceof RailkvError)) throw error;
          if (error.metadata['fullDisks'] !== undefined) return;
          // A write is abandoned if one attempt got no response and the others were refused. That is allowed once.
          if (error.reason !== 'ABANDONED' || wasAbandoned) throw error;
          wasAbandoned = true;
        }
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, write));
  }
}

async function play(stage: Stage): Promise<void> {
  const { nodes, options } = stage.cluster;
  const cli = (...args: string[]) =>
    railkvInProcess(args, { cwd: options.directory, env: { RAILKV_CLUSTER: nodes.seeds.join(',') } });
  const status = async (): Promise<string> => (await cli('status')).out.replaceAll(/\s+/g, ' ');
  const sale = await stage.startLoad(await paidOrders(stage, { fates: 'quick', buyersMin: 30, atOnce: 4 }));
  const filler = new Filler(stage);

  await filler.fill(LAG_FROM);
  await nodes.end('n3', 'SIGTERM');
  await filler.fill(LAG_FROM + 200);
  nodes.start('n3');
  await nodes.ready(['n3']);
  await filler.fill();
  const full = await status();
  console.log(`${filler.stored} values are stored, and ${sale.served} passengers were served: ${full}`);
  expect(sale.served).toBeGreaterThan(0);
  expect(full).toMatch(/passengers (cannot buy|can buy only in part).*\(disks are full\)/i);
  expect(full).toMatch(/the disk of n\d is full: it has no space for new data/);

  expect(await cli('kv', 'del', 'blob/0/', '--prefix')).toMatchObject({ code: 0 });
  await until(async () => !(await status()).includes('disks are full'));
  const served = sale.served;
  await until(() => sale.served > served + 10);
  console.log(`a tenth is deleted: ${await status()}`);
  await stage.endLoads();
  await stage.cluster.railkv.kv.put('blob/again', randomBytes(VALUE_BYTES));

  // The lagging node needs a snapshot, and twice the group's size for it.
  resizeDisk(nodes.dataDirectory('n3'), 8 * DISK_MIB);
  const applied = async (node: string): Promise<number> =>
    (await stage.cluster.railkv.cluster.nodeStatus(node, { groups: true })).groups.find(
      ({ group }) => group === 1,
    )?.applied ?? 0;
  const target = await applied('n1');
  await until(async () => (await applied('n3')) >= target);
  await settle(stage);
  await auditOrders(stage);
  expect(stage.failures).toEqual([]);
  expect([...nodes.running.keys()].sort()).toEqual(NODES);
  await nodes.endAll('SIGTERM');
  for (const node of NODES)
    expect((await cli('store', 'audit', nodes.dataDirectory(node))).out).toContain('no corruption found');
}

it('ends no node when all disks fill up during paid sales, and sells again after a tenth of the data is deleted', {
  tags: ['campaign'],
  timeout: 600_000,
}, async (context) => {
  const directory = temporaryFolder();
  const mounted: string[] = [];
  let cluster: Cluster | undefined;
  let problem: string | undefined;
  try {
    cluster = await Cluster.start({
      directory,
      services: [ALL_SERVICES],
      days: 2,
      beforeInit(directoryOf) {
        for (const disk of NODES.map(directoryOf)) {
          problem ??= mountSmallDisk(disk, DISK_MIB);
          if (problem === undefined) mounted.push(disk);
        }
      },
    });
    context.skip(
      lacks(() => problem === undefined),
      problem,
    );
    expect(problem).toBeUndefined();
    await play(new Stage(cluster));
  } finally {
    await cluster?.end();
    for (const disk of mounted) unmountDisk(disk);
  }
});
