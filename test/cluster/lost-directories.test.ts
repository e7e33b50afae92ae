/**
 * Tests a node whose data directory is missing or outdated. It is refused with instructions, and the other nodes keep selling.
 */
import { cpSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../until.js';
import { TicketCluster } from './faults/ticket-cluster.js';

let cluster: TicketCluster;
beforeAll(async () => {
  cluster = await TicketCluster.start();
});
afterAll(() => cluster.end());

describe('a missing or outdated data directory', () => {
  it('is refused when it is a copy from before the node’s last start, and serves again once the newest is restored', async () => {
    const directory = cluster.nodes.dataDirectory('n3');
    const [copy, newest] = [join(cluster.directory, 'copy'), join(cluster.directory, 'newest')];
    await cluster.buyEverywhere();
    await cluster.nodes.end('n3', 'SIGTERM');
    cpSync(directory, copy, { recursive: true });
    cluster.nodes.start('n3');
    await cluster.nodes.ready(['n3']);
    await cluster.buyEverywhere();
    await cluster.nodes.end('n3', 'SIGTERM');

    renameSync(directory, newest);
    renameSync(copy, directory);
    cluster.nodes.start('n3');
    expect(await cluster.nodes.ended('n3')).toBe(70);
    const last = cluster.lastLine('n3');
    expect(last).toMatchObject({ level: 'fatal', node: 'n3' });
    expect(last['msg']).toMatch(
      /^node n[12] refuses this node: node n3 .* its data directory is an old copy and has forgotten votes and sales\. Put the newest data directory back .* run railkv status/,
    );
    await cluster.buyEverywhere();

    rmSync(directory, { recursive: true });
    renameSync(newest, directory);
    cluster.nodes.start('n3');
    await cluster.nodes.ready(['n3']);
    await cluster.buyEverywhere();
    await until(async () => ((await cluster.status('n3'))?.groups.length ?? 0) >= 4);
  });

  // This test is the last, because the cluster loses a node.
  it('is refused when it is missing, and is not recreated', async () => {
    const sold = await cluster.buy();
    await cluster.nodes.end('n2', 'SIGKILL');
    rmSync(cluster.nodes.dataDirectory('n2'), { recursive: true });
    cluster.nodes.start('n2');
    expect(await cluster.nodes.ended('n2')).toBe(1);
    const said = cluster.nodes.logTail('n2', 8);
    expect(said).toContain(`error: n2 has no directory: ${cluster.nodes.dataDirectory('n2')} (NOT_FOUND)\n`);
    expect(said).toMatch(
      /its disk is lost: railkv node decommission .*n2 --lost; then rename the node to n4 /,
    );
    expect(said).toContain('A node that restarts empty has lost its votes and sales');
    expect(existsSync(cluster.nodes.dataDirectory('n2'))).toBe(false);
    await cluster.buyEverywhere();
    expect(await cluster.client.tickets.order(sold.reference)).toMatchObject({ state: 'sold' });
    const { code, out } = await cluster.cliProcess(['status']);
    expect(code).toBe(5);
    expect(out).toMatch(/problem: n2 \(\S+\) does not respond/);
    expect(out).toMatch(/next: start n2: railkv serve --node n2/);
  });
});
