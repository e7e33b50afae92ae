/** Redis: a primary and two replicas, all of which sync their log before they answer. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { createClient } from '@redis/client';
import { freePorts } from '../../test/cluster/node-processes.js';
import type { ServerProcess } from '../../test/cluster/server-process.js';
import { LEGS, SEATS } from '../cluster/trains.js';
import { makeDirectory, startServer, stopServer } from './peer-servers.js';
import { type RedisSaleOptions, redisSale } from './redis-sale.js';
import type { Prepared, RunningSystem, System, Way } from './system.js';
import type { Work } from './works.js';

const REPLICAS = 2;

const clientOf = (url: string) => createClient({ url });
type Client = ReturnType<typeof clientOf>;

export const redis: System = {
  name: 'Redis',
  needs: [{ program: 'redis-server', package: 'redis-server' }],
  start: async (directory, { pathOf }) => {
    const program = pathOf('redis-server');
    const [primary = 0, ...replicas] = await freePorts(1 + REPLICAS);
    const start = (port: number, ...more: string[]): ServerProcess => {
      const args = [
        ...['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--repl-diskless-sync-delay', '0'],
        ...[
          '--dir',
          makeDirectory(join(directory, String(port))),
          '--appendonly',
          'yes',
          '--appendfsync',
          'always',
        ],
      ];
      return startServer(program, [...args, ...more], join(directory, `${port}.log`));
    };
    const servers = [
      start(primary),
      ...replicas.map((port) => start(port, '--replicaof', '127.0.0.1', String(primary))),
    ];
    const url = `redis://127.0.0.1:${primary}`;
    const client = clientOf(url);
    client.on('error', () => {}); // it tries again until the server listens
    await client.connect();
    await servers[0]?.until(async () => {
      const online = (await client.info('replication')).match(/state=online/g) ?? [];
      return online.length === REPLICAS;
    });
    const version = /v=(\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[1];
    return new RunningRedis(version ?? '', servers, client, url);
  },
};

class RunningRedis implements RunningSystem {
  private sales = 0;

  constructor(
    readonly version: string,
    private readonly servers: readonly ServerProcess[],
    private readonly client: Client,
    private readonly url: string,
  ) {}

  get pids(): number[] {
    return this.servers.map(({ pid }) => pid);
  }

  ways(work: Work): readonly Way[] {
    if (work.kind === 'sale') return [{ name: 'Redis', prepare: () => this.sale(work.trains, SEATS) }];
    return work.kind === 'sold-out' ? [{ name: 'Redis', prepare: () => this.sale(1, 0) }] : [];
  }

  private async sale(trains: number, seats: number): Promise<Prepared> {
    this.sales += 1;
    const prefix = `sale-${this.sales}`;
    const legs = Array.from(
      { length: trains * LEGS },
      (_, i) => `${prefix}/${Math.floor(i / LEGS)}/${i % LEGS}`,
    );
    await Promise.all(legs.map((leg) => this.client.set(`${leg}/seats`, seats)));
    const options: RedisSaleOptions = { url: this.url, prefix, trains, soldOut: seats === 0 };
    const sold = async (): Promise<number> => {
      const orders = await Promise.all(legs.map((leg) => this.client.hLen(`${leg}/orders`)));
      return orders.reduce((sum, each) => sum + each, 0);
    };
    return { load: { module: redisSale, options }, ...(seats > 0 && { sold }) };
  }

  async stop(): Promise<void> {
    await this.client.close();
    await Promise.all(this.servers.map((server) => stopServer(server)));
  }
}
