import { createServer } from 'node:net';
import { join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { freePorts } from '../../../test/cluster/node-processes.js';
import { until } from '../../../test/until.js';
import { call } from '../../edge/grpc/testing.js';
import { silentLogger } from '../../env/env.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import type { pb } from '../../proto/index.js';
import { KV, PLACEMENT } from '../../proto/services.js';
import { LevelDisk } from '../../store/level/level-disk.js';
import { DEFAULT_LIMITS } from '../config/limits.js';
import type { StoreConfig } from '../config/store-config.js';
import { RailNode } from '../node.js';
import { realEnv } from './real-env.js';
import { nodeConfig, type RunningNode, type RunOptions, runNode } from './run-node.js';

const CLEANUP: (() => unknown)[] = [];
afterEach(async () => {
  for (const clean of CLEANUP.splice(0).reverse()) await clean();
});

/** A cluster of one node, whose peer address alone has to be known beforehand. */
async function oneNode(http = '127.0.0.1:0'): Promise<StoreConfig> {
  const peer = `127.0.0.1:${(await freePorts(1))[0]}`;
  return {
    file: 'cluster.yaml',
    cluster: { name: 'test', replicas: 1, ackQuorum: 1, sales: 'open' },
    security: undefined,
    dataDirectory: 'data',
    logLevel: 'error',
    nodes: [{ id: 'n1', peer, client: '127.0.0.1:0', http, labels: {}, placement: true }],
    limits: DEFAULT_LIMITS,
  };
}

async function prepared(config: StoreConfig): Promise<RunOptions> {
  const directory = temporaryFolder();
  const options: RunOptions = {
    config,
    nodeId: 'n1',
    directory: join(directory, 'n1'),
    clusterId: 'test-1',
    version: '0.0.0',
    environment: { UV_THREADPOOL_SIZE: '16' },
    listenerProgram: new URL('../../../dist/src/server/main/listener-program.js', import.meta.url),
  };
  await RailNode.init({
    config: nodeConfig(options),
    env: { ...realEnv('error', 'n1'), log: silentLogger },
    disk: new LevelDisk(options.directory),
  });
  return options;
}

async function run(options: RunOptions): Promise<RunningNode> {
  const node = await runNode(options, (parts) => new RailNode(parts));
  CLEANUP.push(() => node.stop());
  return node;
}

async function untilReady({ addresses }: RunningNode): Promise<void> {
  await until(async () => (await fetch(`http://${addresses.http}/readyz`)).status === 200);
}

describe('a node with real disks and sockets', () => {
  it('listens, becomes ready, answers clients, and exports metrics', async () => {
    const node = await run(await prepared(await oneNode()));
    await untilReady(node);
    const client = new Client(node.addresses.client, credentials.createInsecure());
    CLEANUP.push(() => client.close());
    const cluster = await call(client, PLACEMENT.getCluster, {});
    expect(cluster).toMatchObject({ clusterId: 'test-1', answeredBy: 'n1', defaultAckQuorum: 1 });
    const metrics = await (await fetch(`http://${node.addresses.http}/metrics`)).text();
    expect(metrics).toMatch(/^railkv_groups_led [12]$/m);
    expect(metrics).toMatch(/^railkv_synced_write_seconds_count\{database="log"\} [1-9]/m);
    expect(metrics).toMatch(/^railkv_calls_total\{method="Placement\/GetCluster",reason="OK"\} 1$/m);
  });

  it('stops gracefully, and restarts on the same directory', async () => {
    const options = await prepared(await oneNode());
    const first = await run(options);
    await untilReady(first);
    await Promise.all([first.stop(), first.stop()]);
    await expect(fetch(`http://${first.addresses.http}/healthz`)).rejects.toThrow();
    const second = await run(options);
    await untilReady(second);
  });

  it('transfers its leaderships before the open calls have ended', async () => {
    const options = await prepared(await oneNode());
    const config = { ...options.config, limits: { ...options.config.limits, drain: 3_600_000 } };
    let answer: () => void = () => {};
    let asked = false;
    let handedOver = false;
    const node = await runNode({ ...options, config }, (parts) => {
      const inside = new RailNode(parts);
      const get = (): Promise<pb.KvGetResponse.$Properties> => {
        asked = true;
        return new Promise((resolve) => {
          answer = () => resolve({});
        });
      };
      const kv = { get, scan: inside.services.kv.scan.bind(inside.services.kv) };
      return {
        services: { ...inside.services, kv },
        start: () => inside.start(),
        handOver: async () => {
          await inside.handOver();
          handedOver = true;
        },
        stop: () => inside.stop(),
        notReady: () => inside.notReady(),
      };
    });
    const client = new Client(node.addresses.client, credentials.createInsecure());
    CLEANUP.push(() => client.close());
    const open = call(client, KV.get, { key: 'k' }, undefined, Date.now() + 3_600_000);
    await until(() => asked);
    const stopped = node.stop();
    await until(() => handedOver);
    answer();
    await open;
    await stopped;
  });

  it('leaves nothing open when an address is in use', async () => {
    const blocker = createServer();
    await new Promise<void>((resolve) => blocker.listen(0, '127.0.0.1', resolve));
    const address = blocker.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const options = await prepared(await oneNode());
    const taken: StoreConfig = {
      ...options.config,
      nodes: options.config.nodes.map((node) => ({ ...node, client: `127.0.0.1:${port}` })),
    };
    await expect(run({ ...options, config: taken })).rejects.toMatchObject({
      code: 'ADDRESS_IN_USE',
      message: expect.stringContaining(`clients on 127.0.0.1:${port}: the port is in use`),
    });
    await new Promise((resolve) => blocker.close(resolve));
    await untilReady(await run(options));
  });

  it('rejects a data directory that was never initialised', async () => {
    const options = await prepared(await oneNode());
    const missing = join(options.directory, 'elsewhere');
    await expect(run({ ...options, directory: missing })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  it('refuses to run without a thread pool, or as a node that the file does not list', async () => {
    const options = await prepared(await oneNode());
    await expect(run({ ...options, environment: {} })).rejects.toThrow(/UV_THREADPOOL_SIZE .* to 16/);
    await expect(run({ ...options, environment: { UV_THREADPOOL_SIZE: '4' } })).rejects.toMatchObject({
      code: 'THREAD_POOL',
    });
    await expect(run({ ...options, nodeId: 'n7' })).rejects.toThrow(
      /cluster\.yaml lists no node n7: it has n1/,
    );
  });
});
