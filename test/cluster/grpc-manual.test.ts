/** Runs the examples of docs/grpc.md with grpcurl and Python, against three real nodes with the sample timetable. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sampleLayout } from '../../src/railway/timetable/layout/layout-file.js';
import { parseOrderReference } from '../../src/rules/orders/order-reference.js';
import { lacksProgram } from '../prerequisites.js';
import { until } from '../until.js';
import { type Watched, watch } from './faults/command-line.js';
import { TicketCluster } from './faults/ticket-cluster.js';
import { grpcExample, PYTHON } from './grpc-examples.js';
import { projectRoot } from './project-root.js';

const DATE = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);

const lacksGrpcurl = lacksProgram('command -v grpcurl');
const lacksPython = lacksProgram(
  `command -v grpc_python_plugin && ${PYTHON} -c 'import grpc, google.protobuf'`,
);

describe.skipIf(lacksGrpcurl && lacksPython)('the gRPC manual', () => {
  let cluster: TicketCluster;
  beforeAll(async () => {
    cluster = await TicketCluster.start({ lines: 0 });
    await cli(
      'timetable',
      'import',
      join(projectRoot, 'examples/sample-feed'),
      '--layout',
      sampleLayout(),
      '--from',
      DATE,
      '--days',
      '1',
    );
  });
  afterAll(() => cluster.end());

  async function cli(...args: string[]): Promise<void> {
    expect(await cluster.cli(args)).toMatchObject({ code: 0 });
  }

  async function leaderOf(group: number): Promise<string> {
    let leader = '';
    await until(async () => {
      for (const id of cluster.nodes.running.keys())
        if ((await cluster.status(id))?.groups.some((each) => each.group === group && each.role === 'leader'))
          leader = id;
      return leader !== '';
    });
    return leader;
  }

  /** Returns the block that contains `text`. Its first address is that of the group's leader, and the others are followers. */
  async function block(text: string, group = 1): Promise<string> {
    const leader = await leaderOf(group);
    const nodes = cluster.nodes.nodes.toSorted((a, b) => Number(b.id === leader) - Number(a.id === leader));
    return grpcExample(
      text,
      nodes.map(({ client }) => client),
    );
  }

  const run = (program: string, ...args: string[]): Watched =>
    watch(program, args, { cwd: cluster.directory, env: { DATE, PROTO: join(projectRoot, 'proto') } });

  async function printed(program: string, ...args: string[]): Promise<string> {
    const said = await run(program, ...args).ended;
    expect(said).toMatchObject({ code: 0, err: '' });
    return said.out;
  }

  const lineGroup = async (): Promise<number> =>
    (await cluster.client.tickets.lines()).find(({ line }) => line === 'jinghu')!.group;

  it.skipIf(lacksGrpcurl)(
    'grpcurl puts, watches and buys at a follower, and shows error details',
    async () => {
      const put = await block('Keys/Put');
      expect(await printed('sh', '-ec', put)).toContain(`"value": "${btoa('hello')}"`);
      const watching = run('sh', '-c', `exec ${await block('Keys/Watch')}`);
      try {
        await watching.printed(/"key": "greeting"/);
        await cluster.client.kv.put('greeter', 'bob');
        await watching.printed(/"key": "greeter"/);
      } finally {
        watching.child.kill('SIGKILL');
      }
      const buy = await block('Sales/Buy', await lineGroup());
      const order = await printed('sh', '-ec', buy);
      expect(JSON.parse(order)).toMatchObject({ reference: `jinghu/G1/${DATE}/trip-1`, state: 'sold' });
      expect(JSON.parse(await printed('sh', '-ec', buy))).toEqual({ ...JSON.parse(order), replayed: true });
      const { err } = await run('sh', '-ec', put.replace('greeting', '')).ended;
      expect(err).toMatch(/InvalidArgument.*google.rpc.ErrorInfo.*"field": "key"/s);
      expect(err).toContain('"domain": "railkv"');
    },
  );

  it.skipIf(lacksPython)('Python puts, buys and watches, also after splits and killed leaders', async () => {
    await printed('sh', '-ec', await block('--python_out'));
    writeFileSync(join(cluster.directory, 'cluster.py'), await block('healthCheckConfig'));
    expect(await printed(PYTHON, '-c', await block('Unpack'))).toBe(
      'INVALID_ARGUMENT INVALID_REQUEST ttl_ms\n',
    );
    const program = await block('SalesStub');
    expect(program.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
    const visit = async (passenger: string): Promise<string> => {
      const out = await printed(PYTHON, '-c', program, DATE, passenger);
      const [reference = '', state] = out.split(' ');
      expect([parseOrderReference(reference)?.orderId, state]).toEqual([`trip-${passenger}`, 'sold']);
      expect((await cluster.client.kv.get('visitor', { read: 'linearizable' }))?.text).toBe(passenger);
      expect(out).toContain(`watched ${passenger}\n`);
      return out;
    };
    const first = await visit('A');
    const group = await lineGroup();
    await cli('group', 'split', '1', '--plain-key', 'u');
    await cli('group', 'split', String(group), '--at', `jinghu/G1/${DATE}`);
    await visit('B');
    const routes = await cluster.client.cluster.routes();
    // The groups that the two splits created hold the key and the run.
    for (const [at, child] of routes
      .map((route) => route.group)
      .sort((a, b) => a - b)
      .slice(-2)
      .entries()) {
      const leader = await leaderOf(child);
      await cluster.nodes.end(leader, 'SIGKILL');
      await visit(`C${at}`);
      expect(await visit('A')).toBe(first);
      cluster.nodes.start(leader);
      await cluster.nodes.ready([leader]);
    }
  });
});
