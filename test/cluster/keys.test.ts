/** Transactions and locks on three real nodes. `ETCD_TRANSACTIONS=10000` lengthens the comparison with etcd. */

import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { lacksProgram } from '../prerequisites.js';
import { until } from '../until.js';
import { type Watched, watch } from './faults/command-line.js';
import { TicketCluster } from './faults/ticket-cluster.js';
import { compareWithEtcd, transactions } from './keys/etcd-model.js';
import { freePorts } from './node-processes.js';
import { projectRoot } from './project-root.js';

let cluster: TicketCluster;
const started: Watched[] = [];
beforeAll(async () => {
  cluster = await TicketCluster.start({ lines: 1 });
});
afterAll(async () => {
  for (const { child } of started) child.kill('SIGKILL');
  await Promise.all(started.map(({ ended }) => ended));
  await cluster.end();
});

function start(program: string, ...args: string[]): Watched {
  const watched = watch(program, args, { cwd: cluster.directory });
  started.push(watched);
  return watched;
}

const lacksEtcd = lacksProgram('etcd --version');

it.skipIf(lacksEtcd)(
  'random transactions take the same branches and return the same values as in etcd',
  async () => {
    const [url = '', peer = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    start(
      'etcd',
      ...['--listen-client-urls', url, '--advertise-client-urls', url, '--listen-peer-urls', peer],
      ...[
        '--initial-advertise-peer-urls',
        peer,
        '--initial-cluster',
        `default=${peer}`,
        '--log-level',
        'error',
      ],
    );
    await until(async () => (await fetch(`${url}/health`).catch(() => undefined))?.ok === true);
    const all = await fc.sample(transactions, { numRuns: Number(process.env['ETCD_TRANSACTIONS'] ?? 1_000) });
    const tags = 25;
    const counts = await Promise.all(
      Array.from({ length: tags }, (_, tag) =>
        compareWithEtcd(
          cluster.client.kv,
          url,
          `{${tag}}/`,
          all.filter((_, at) => at % tags === tag),
        ),
      ),
    );
    const succeeded = counts.reduce((sum, count) => sum + count);
    expect(Math.min(succeeded, all.length - succeeded)).toBeGreaterThan(all.length / 10);
  },
);

it('a fenced counter loses no update of eight processes, while holders are paused and leaders are killed', async () => {
  const { nodes, client } = cluster;
  const [processes, paused, increments] = [8, 2, 10];
  const script = join(projectRoot, 'dist/test/cluster/keys/contender.js');
  const contenders = Array.from({ length: processes }, (_, at) =>
    start(
      process.execPath,
      script,
      nodes.seeds.join(),
      String(increments),
      ...(at < paused ? ['pause'] : []),
    ),
  );
  const read = (key: string) => client.kv.get(key, { read: 'linearizable', timeoutMs: 60_000 });
  const restartLeader = async (): Promise<void> => {
    let leader = '';
    await until(async () => {
      for (const { id } of nodes.nodes)
        if ((await cluster.status(id))?.groups.some(({ group, role }) => group === 1 && role === 'leader'))
          leader = id;
      return leader !== '';
    });
    await nodes.end(leader, 'SIGKILL');
    nodes.start(leader);
    await nodes.ready([leader]);
  };
  let restarts = Promise.resolve();
  await Promise.all(
    contenders.slice(0, paused).map(async (holder) => {
      const [, token] = await holder.printed(/paused (\d+)\n/);
      restarts = restarts.then(restartLeader);
      await restarts;
      await until(async () => (await read('{counter}/lock'))?.revision !== Number(token));
      holder.child.kill('SIGCONT');
      await holder.printed(new RegExp(`fenced ${token}`));
    }),
  );
  const said = await Promise.all(contenders.map(({ ended }) => ended));
  for (const each of said) expect(each).toMatchObject({ code: 0, err: '' });
  const valuesByToken = said
    .flatMap(({ out }) => [...out.matchAll(/wrote (\d+) (\d+)/g)])
    .sort((a, b) => Number(a[2]) - Number(b[2]))
    .map(([, value]) => Number(value));
  expect(valuesByToken).toEqual(Array.from({ length: processes * increments }, (_, at) => at + 1));
  expect((await read('{counter}/value'))?.text).toBe(String(processes * increments));
});
