/** Follows the manual's procedures for machines that return with new addresses, or at their old addresses with a new disk. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { connect, type RailkvClient } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { until } from '../until.js';
import { railkv, type Said } from './faults/command-line.js';
import { initInProcess, railkvInProcess } from './faults/in-process.js';
import { freePorts, NodeProcesses } from './node-processes.js';

let directory: string;
let cluster: NodeProcesses;
let client: RailkvClient | undefined;

beforeAll(async () => {
  directory = temporaryFolder();
  cluster = await NodeProcesses.start({ directory, made: initInProcess });
});
afterEach(async () => {
  await client?.close();
  client = undefined;
});
afterAll(async () => {
  await cluster.endAll('SIGKILL');
});

const cli = (...args: string[]): Promise<Said> =>
  railkvInProcess(args, { cwd: directory, env: { RAILKV_CLUSTER: cluster.seeds.join() } });

function rewrite(change: (text: string) => string): void {
  writeFileSync(cluster.configPath, change(readFileSync(cluster.configPath, 'utf8')));
}

/** Gives the nodes new ports in cluster.yaml, as an administrator would after their machines got new addresses. */
async function readdress(ids: readonly string[]): Promise<void> {
  const ports = await freePorts(3 * ids.length);
  for (const id of ids) {
    const at = cluster.nodes.findIndex((node) => node.id === id);
    const { peer, client: old, http } = cluster.nodes[at]!;
    const [a, b, c] = ports.splice(0, 3).map((port) => `127.0.0.1:${port}`) as [string, string, string];
    rewrite((text) =>
      text.replace(`'${peer}'`, `'${a}'`).replace(`'${old}'`, `'${b}'`).replace(`'${http}'`, `'${c}'`),
    );
    cluster.nodes[at] = { id, peer: a, client: b, http: c };
  }
}

/** Whether every node is reachable, and the cluster has recorded the address that the cluster file gives for it. */
async function isWell(): Promise<boolean> {
  client ??= await connect({ seeds: cluster.seeds, caller: 'operator' });
  const { nodes } = await client.operations.nodes();
  const up = nodes.flatMap(({ node }) =>
    node?.health === 0 ? [`${node.nodeId} ${node.clientAddress}`] : [],
  );
  return up.join() === cluster.nodes.map((node) => `${node.id} ${node.client}`).join() && nodes.length === 3;
}

async function restart(id: string): Promise<void> {
  await cluster.end(id, 'SIGTERM');
  cluster.start(id);
  await cluster.ready([id]);
}

describe('a cluster keeps working', () => {
  it('after all of its machines came up with other addresses', async () => {
    expect(await cli('kv', 'put', 'kept', 'yes')).toMatchObject({ code: 0 });
    await cluster.endAll('SIGTERM');
    await readdress(['n1', 'n2', 'n3']);
    cluster.startAll();
    await cluster.ready();
    await until(isWell);
    expect(await cli('kv', 'get', 'kept', '--read', 'linearizable')).toMatchObject({ code: 0, out: 'yes\n' });
  });

  it('after one machine changed its address, and only its own cluster file has the new one', async () => {
    const before = readFileSync(cluster.configPath, 'utf8');
    await cluster.end('n2', 'SIGTERM');
    await readdress(['n2']);
    cluster.start('n2');
    await cluster.ready(['n2']);
    await until(isWell);
    const after = readFileSync(cluster.configPath, 'utf8');
    writeFileSync(cluster.configPath, before); // the other nodes keep the old file
    await restart('n1');
    await until(isWell);
    writeFileSync(cluster.configPath, after);
  });

  it('after one disk of three died: the machine is back at its addresses, under a new id', async () => {
    await until(isWell);
    await client!.operations.setSettings({ disconnectedAfterMs: 1_000 });
    await cluster.end('n3', 'SIGKILL');
    for (const path of ['n3', 'n3.cluster.json'])
      rmSync(join(directory, 'data', path), { recursive: true, force: true });
    await until(async () => !(await isWell()));
    const lost = await railkv(['node', 'decommission', 'n3', '--lost', '--yes'], { cwd: directory }).ended;
    expect(lost).toMatchObject({ code: 0 });
    const [, seeds] = /railkv serve --node NEWID (--join \S+)/.exec(lost.err) ?? [];
    rewrite((text) => text.replace('id: n3,', 'id: n4,'));
    cluster.nodes[2] = { ...cluster.nodes[2]!, id: 'n4' };
    cluster.startWith('n4', seeds!.split(' '));
    await cluster.ready(['n4']);
    await until(isWell);
    // From now on, n4 restarts like any other node in the cluster file.
    await restart('n4');
    await until(isWell);
  });
});
