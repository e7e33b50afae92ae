/** The demonstration in a short form. Its audit must find nothing when nodes are killed or lose power, and must find the
 *  sales that are gone when the nodes do not sync: an audit that cannot fail would prove nothing. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Said, watch } from './faults/command-line.js';
import { projectRoot } from './project-root.js';

const demo = (...args: string[]): Promise<Said> => play('--pressure', '20', '--buyers', '400', ...args);

async function play(...args: string[]): Promise<Said> {
  const script = join(projectRoot, 'dist/test/cluster/demo.js');
  const playing = watch(process.execPath, [script, ...args], { cwd: projectRoot });
  onTestFinished(() => {
    if (playing.isOver) return;
    playing.child.kill('SIGKILL');
    throw new Error(`the demonstration did not end. It had said:\n${playing.out}\n${playing.err}`);
  });
  const said = await playing.ended;
  const kept = /everything is kept in (\S+)/.exec(said.out)?.[1];
  if (kept !== undefined) rmSync(kept, { recursive: true, force: true });
  return said;
}

it('sells every seat once and loses nothing while leaders are killed', async () => {
  const said = await demo('--scenario', 'kill-leaders', '--kills', '1', '--seconds', '6');
  expect(said.out).toMatch(/audit: nothing sold twice, nothing lost/);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});

it('does so too with a cache that evicts all the time', async () => {
  const said = await demo('--kills', '1', '--seconds', '6', '--cache', '16KiB');
  expect(said.out).toMatch(/cache of n\d since its last start: [1-9]\d+ evictions/);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});

it('loses nothing when the power fails on all nodes simultaneously', async () => {
  const said = await demo('--scenario', 'power-cut', '--seconds', '6');
  expect(said.out).toMatch(/power cut on n1: /);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});

it('fails its audit when the nodes do not sync their writes', async () => {
  const said = await demo('--scenario', 'power-cut', '--unsynced', '--seconds', '6');
  expect(said.code).toBe(1);
  // A separately synced slot file records the last durable batch. The nodes thus detect that LevelDB lost data, and refuse to
  // run.
  expect(said.out).toMatch(/demo: FAILED/);
  expect(said.out).toMatch(/it ends at batch \d+, but batch \d+ was durable/);
});

/**
 * The timeout of the orders demo. Besides starting and killing processes, it may have to wait for the nodes to redeliver failed
 * tasks: two minutes for a payment task, and two more for the notification that follows it.
 */
const ORDERS_MS_MAX = 600_000;

it(
  'charges, notifies and refunds to the cent while services, bank and nodes are killed in turn',
  async () => {
    const said = await play('orders', '--scene', 'sale', '--short', '--orders', '12', '--at-once', '4');
    expect(said.out).toMatch(/audit: nothing sold without money, nothing paid without a ticket or a refund/);
    expect(said.out).toMatch(/demo: passed\n$/);
    expect(said.code).toBe(0);
  },
  ORDERS_MS_MAX,
);

it(
  'sells out fairly through a waiting room while a gateway and a leader are killed',
  async () => {
    const said = await play('rush', '--short');
    expect(said.out).toMatch(/kill -9 gateway-1/);
    expect(said.out).toMatch(/kill -9 n\d, the leader/);
    expect(said.out).toMatch(/bypass: purchase at a node: PAYMENT_REQUIRED/);
    expect(said.out).toMatch(/audit: 150 of 150 seats sold/);
    expect(said.out).toMatch(/demo: passed\n$/);
    expect(said.code).toBe(0);
  },
  ORDERS_MS_MAX,
);

it(
  'refunds and re-seats to the cent when trains change while the leader and the services are killed',
  async () => {
    const said = await play('storm', '--short');
    expect(said.out).toMatch(/audit: previews, bank, orders, report and messages agree to the cent/);
    expect(said.out).toMatch(/demo: passed\n$/);
    expect(said.code).toBe(0);
  },
  ORDERS_MS_MAX,
);
