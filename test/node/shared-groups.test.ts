/** Tests lines that share a group, through the SDK and the CLI. */

import { describe, expect, it, vi } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { pb } from '../../src/proto/index.js';
import { describeRange } from '../../src/rules/cluster/boundary.js';
import { keyAfterLine } from '../../src/rules/cluster/line-ranges.js';
import { changeGroup } from '../sim/change-group.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import { OPERATOR } from '../sim/operators.js';
import { readFeed } from '../sim/read-feed.js';
import { runOn } from '../sim/site/cli.js';
import { connect } from '../sim/split-world.js';
import { CLASS, DATES, planOf, stationOf } from '../sim/workload/timetable.js';
import { reasonOf } from '../sim/workload/until-done.js';

let cluster: Cluster;
let client: RailkvClient;
let passengers = 0;

const LINES = ['a', 'c', 'e', 'g'];
const GROUP = 2;
const ISOLATED = ['lines from a before c', 'c', 'lines after c to g'];

const runOf = (line: string) => ({ line, train: 'G1', date: DATES[0] });
const railkv = (line: string) => runOn(cluster, line);
const outcome = (call: Promise<unknown>): Promise<string> => cluster.finish(call.then(() => 'ok', reasonOf));
const register = (lines: readonly string[], linesPerGroup = 1) =>
  client.tickets.registerLines(
    lines.map((line) => ({ line, name: line, stations: [] })),
    { linesPerGroup },
  );
const routes = async () =>
  (await cluster.finish(client.cluster.routes())).filter(({ group }) => group >= GROUP);
const ranges = async () => (await routes()).map(({ range }) => describeRange(range));

function publish(line: string): Promise<unknown> {
  const plan = planOf(runOf(line), 30);
  const coaches = Array.from({ length: 16 }, (_, at) => ({ ...plan.coaches[0]!, number: at + 1 }));
  return client.tickets.publish({ ...plan, coaches });
}

function buy(line: string) {
  passengers += 1;
  const end = (stop: number) => ({ station: stationOf(stop), stop });
  const offer = { run: runOf(line), from: end(0), to: end(1) };
  return client.tickets.buy({ offer, class: CLASS, passengers: [`p${passengers}`] });
}

async function start(options: Partial<ClusterOptions> = {}): Promise<void> {
  cluster = await Cluster.start({ seed: 1, ...options });
  client = await connect(cluster, 'railway');
}

async function onSale(options?: Partial<ClusterOptions>): Promise<void> {
  await start(options);
  await cluster.finish(register(LINES, 10));
  await cluster.finish(Promise.all(LINES.map(publish)));
}

describe('a registration', () => {
  it('fills its groups although the stations need several messages', async () => {
    await start();
    const stations = Array.from({ length: 150 }, (_, at) => ({ code: `s${at}`, name: 'n'.repeat(250) }));
    const lines = [...'hgfedcba'].map((line) => ({ line, name: line, stations }));
    await cluster.finish(client.tickets.registerLines(lines, { linesPerGroup: 4 }));
    await cluster.run(1_000);
    expect(await ranges()).toEqual(['lines from a to d', 'lines from e to h']);
    expect((await cluster.finish(client.tickets.lines())).map((line) => line.stations)).toEqual(
      Array(8).fill(150),
    );
  });

  it.each([
    [64, 3, 64],
    [65, 3, 11],
    [400, 3, 12],
    [400, 5, 20],
  ])(
    'puts %i lines on %i nodes into %i groups by default, whose leaders are spread',
    async (count, nodes, groups) => {
      await start({ nodes });
      const lines = Array.from({ length: count }, (_, at) => ({ line: `l${at}`, name: '-', stations: [] }));
      expect((await cluster.finish(client.tickets.registerLines(lines))).created).toBe(groups);
      expect((await cluster.finish(client.tickets.registerLines(lines))).created).toBe(0);
      await cluster.run(1_000);
      const led = Object.values(Object.groupBy(await routes(), ({ replicas }) => replicas[0]!.nodeId));
      expect(led).toHaveLength(nodes);
      expect(Math.max(...led.map((each) => each!.length))).toBeLessThanOrEqual(Math.ceil(groups / nodes) + 1);
    },
  );

  it('changes nothing with an invalid number of lines', async () => {
    await start();
    for (const count of [0, 1.5, 65]) expect(await outcome(register(LINES, count))).toBe('INVALID_REQUEST');
    expect(await ranges()).toEqual([]);
  });
});

describe('a line inside a shared range', () => {
  it('is not found until it is registered, and an earlier feed of all lines then delivers its orders', async () => {
    await onSale();
    const { tickets, staff } = client;
    for (const call of [
      () => publish('b'),
      () => buy('b'),
      () => tickets.run(runOf('b')),
      () => tickets.order(`b/G1/${DATES[0]}/x`),
      () => tickets.runs('b')[Symbol.asyncIterator]().next(),
      () => staff.orders(runOf('b'))[Symbol.asyncIterator]().next(),
      () => readFeed(staff.changes({ lines: ['b'], follow: false })),
      () => readFeed(tickets.changes({ lines: ['b'], follow: false })),
    ])
      expect(await outcome(call()), String(call)).toBe('LINE_NOT_FOUND');
    for (const command of ['group locate b', 'group set-ack-quorum 3 --line b', 'line isolate b'])
      expect(JSON.stringify(await railkv(`${command} -o json`))).toContain('LINE_NOT_FOUND');
    const { cursor } = await cluster.finish(readFeed(staff.changes({ follow: false })));
    const { reference } = await cluster.finish(
      register(['b'])
        .then(() => publish('b'))
        .then(() => buy('b')),
    );
    const { changes } = await cluster.finish(readFeed(staff.changes({ follow: false, cursor })));
    expect(changes.map(({ order }) => order.reference)).toEqual([reference]);
  });

  const listRuns = (node: string, line: string): Promise<string> =>
    cluster
      .node(node)
      .services.tickets.listRuns(
        OPERATOR,
        new pb.ListRunsRequest({ routed: { group: GROUP }, line }),
        Infinity,
      )
      .then(() => 'ok', reasonOf);

  it('is looked up in shared calls by a node without group 0, which remembers a hit', async () => {
    await onSale({ withoutPlacement: 2 });
    await cluster.finish(register(['d']));
    const forward = vi.spyOn(cluster.node('n3').services.forwarding, 'forward');
    const asked = [...'bdfbdf'].map((line) => listRuns('n3', line));
    expect((await cluster.finish(Promise.all(asked))).slice(3)).toEqual([
      'LINE_NOT_FOUND',
      'ok',
      'LINE_NOT_FOUND',
    ]);
    expect(await cluster.finish(listRuns('n3', 'd'))).toBe('ok');
    expect(forward).toHaveBeenCalledTimes(1);
  });

  it('is never denied by a node that has missed its registration', async () => {
    await onSale();
    const { id } = cluster.live().find((node) => node !== cluster.leaderOf(0))!;
    cluster.network.isolate(id, ['n1', 'n2', 'n3']);
    await cluster.finish(register(['b']));
    expect(await cluster.finish(listRuns(id, 'b'))).toBe('SERVER_BUSY');
  });

  it('sells while group 0 is down, even after a restart, if it is published', async () => {
    await onSale({ withoutPlacement: 2 });
    expect(cluster.node('n1').running.core.view.group(0)?.replicas).toHaveLength(1);
    for (const node of cluster.nodes) node.kill();
    await cluster.finish(Promise.all(['n2', 'n3'].map((id) => cluster.node(id).start())));
    await cluster.run(10_000);
    const mistyped = buy('b').then(() => 'ok', reasonOf);
    for (const line of LINES) expect(await outcome(buy(line))).toBe('ok');
    expect(await cluster.finish(mistyped)).toMatch(/SERVER_BUSY|DEADLINE_EXCEEDED/);
  });
});

describe('isolation', () => {
  it('happens to a line with 80 % of the load, and no sale fails', async () => {
    await onSale();
    await cluster.finish(client.operations.setSettings({ splitCommandsPerSecond: 50, splitAfterMs: 2_000 }));
    const sales: Promise<string>[] = [];
    for (let turn = 0; turn < 170; turn += 1) {
      for (const line of 'accccccccg') sales.push(buy(line).then(() => 'ok', reasonOf));
      await cluster.run(100);
    }
    expect(new Set(await cluster.finish(Promise.all(sales)))).toEqual(new Set(['ok']));
    expect(await ranges()).toEqual(ISOLATED);
  });

  it.each([false, true])(
    'by railkv line isolate can be repeated (after an interruption: %s)',
    async (wasInterrupted) => {
      await onSale();
      expect((await railkv('line show c')).out).toContain('shared  with a, e, g');
      if (wasInterrupted) await changeGroup(cluster, GROUP, { splitGroup: { key: keyAfterLine('c') } });
      expect(await railkv('line isolate c')).toMatchObject({
        code: EXIT.ok,
        out: 'done line c is alone in group 4\n',
      });
      await cluster.run(1_000);
      expect(JSON.parse((await railkv('line isolate c -o json')).out)).toMatchObject({ changed: false });
      expect(await ranges()).toEqual(ISOLATED);
      for (const line of LINES) expect(await outcome(buy(line))).toBe('ok');
    },
  );

  it('needs one split at either end of a group, and covers both parts of a split line', async () => {
    await onSale();
    await railkv('group split 2 --line e --train G1');
    for (const line of 'age') {
      expect((await railkv(`line isolate ${line}`)).code).toBe(EXIT.ok);
      await cluster.run(1_000);
    }
    expect(await ranges()).toEqual([
      'a',
      'lines after a before e',
      'e before G1',
      'e from G1',
      'lines after e before g',
      'g',
    ]);
  });

  it('is needed before a setting of one line, which then changes no other line', async () => {
    await onSale();
    const settings = ['group set-ack-quorum 3 --yes --line c', 'leaders prefer b --line c'];
    for (const command of settings)
      expect(await railkv(command)).toMatchObject({
        code: EXIT.refused,
        err: expect.stringContaining('railkv line isolate'),
      });
    expect((await railkv('group set-ack-quorum 3 --dry-run --line a,c,e,g')).code).toBe(EXIT.ok);
    for (const command of ['line isolate c', 'leaders prefer a', ...settings])
      expect(await railkv(command)).toMatchObject({ code: EXIT.ok });
    await cluster.run(60_000);
    const placed = (await routes()).map(
      ({ group, ackQuorum }) => `${ackQuorum} ${cluster.leaderOf(group)?.id}`,
    );
    expect(placed).toEqual(['2 n1', '3 n2', '2 n1']);
  });
});
