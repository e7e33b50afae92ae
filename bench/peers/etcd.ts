/**
 * The etcd workloads: plain puts as its upper bound, one transaction per sale, and reads of the same size as railkv's responses.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '../../test/cluster/node-processes.js';
import type { ServerProcess } from '../../test/cluster/server-process.js';
import { answerTo, type RepeatedCall } from '../load/h2load.js';
import { type EtcdKeysOptions, etcdKeys } from './etcd-keys.js';
import { decode, encode, PATH } from './etcd-messages.js';
import { type EtcdSaleOptions, etcdSale } from './etcd-sale.js';
import { makeDirectory, startServer, stopServer } from './peer-servers.js';
import type { Prepared, RunningSystem, System, Way } from './system.js';
import type { Work } from './works.js';

const NODES = 3;
/** A value of the same size as an order. */
const ORDER = Buffer.alloc(100, 'x');
/** etcd's storage quota. The default of 2 GiB is meant for clusters that compact their history, which this one does not. */
const QUOTA_BYTES = 8 * 2 ** 30;

export const etcd: System = {
  name: 'etcd',
  needs: [{ program: 'etcd', package: 'etcd-server' }],
  start: async (directory, { answerBytes, pathOf }) => {
    const program = pathOf('etcd');
    const ports = await freePorts(NODES * 2);
    const nodes = Array.from({ length: NODES }, (_, i) => ({
      name: `n${i + 1}`,
      client: `127.0.0.1:${ports[2 * i]}`,
      peer: `http://127.0.0.1:${ports[2 * i + 1]}`,
    }));
    const members = nodes.map(({ name, peer }) => `${name}=${peer}`).join(',');
    const servers = nodes.map(({ name, client, peer }) => {
      const args = [
        ...['--name', name, '--data-dir', makeDirectory(join(directory, name)), '--log-level', 'error'],
        ...['--listen-client-urls', `http://${client}`, '--advertise-client-urls', `http://${client}`],
        ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ...['--initial-cluster', members, '--quota-backend-bytes', String(QUOTA_BYTES)],
      ];
      return startServer(program, args, join(directory, `${name}.log`));
    });
    const leads: string[] = [];
    for (const [at, { client }] of nodes.entries())
      await servers[at]?.until(async () => {
        const status = decode(
          'StatusResponse',
          await answerTo(called(client, PATH.status, 'StatusRequest', {})),
        );
        const { memberId } = status['header'] as { readonly memberId: string };
        if (status['leader'] === memberId) leads.push(client);
        return status['leader'] !== '0';
      });
    const [leader] = leads;
    if (leader === undefined) throw new Error('etcd changed its leader while it started');
    const version = /etcd Version: (\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }));
    return new RunningEtcd(version?.[1] ?? '', servers, leader, answerBytes);
  },
};

const called = (address: string, path: string, type: string, message: object): RepeatedCall => ({
  address,
  path,
  message: encode(type, message),
  headers: {},
});

export class RunningEtcd implements RunningSystem {
  private sales = 0;

  constructor(
    readonly version: string,
    private readonly servers: readonly ServerProcess[],
    readonly leader: string,
    private readonly answerBytes: number,
  ) {}

  get pids(): number[] {
    return this.servers.map(({ pid }) => pid);
  }

  ways(work: Work): readonly Way[] {
    switch (work.kind) {
      case 'sale': {
        const puts = { name: 'etcd, bare puts', prepare: () => Promise.resolve(this.puts()) };
        const sale = {
          name: 'etcd, compare-and-swap',
          prepare: () => Promise.resolve(this.sale(work.trains)),
        };
        if (work.trains > 1) return [sale];
        return work.atOnce === 256 ? [puts, sale] : [puts];
      }
      case 'plain-sale':
        return [{ name: 'etcd, compare-and-swap', prepare: () => Promise.resolve(this.sale(1)) }];
      case 'query':
        return [{ name: 'etcd, as many bytes', prepare: () => this.reads(work.read === 'stale') }];
      case 'txn':
      case 'lock':
      case 'watch': {
        const options: EtcdKeysOptions = { address: this.leader, kind: work.kind };
        return [{ name: 'etcd', prepare: async () => ({ load: { module: etcdKeys, options } }) }];
      }
      default:
        return [];
    }
  }

  private puts(): Prepared {
    return { load: called(this.leader, PATH.put, 'PutRequest', { key: Buffer.from('order'), value: ORDER }) };
  }

  private sale(trains: number): Prepared {
    this.sales += 1;
    const prefix = `sale-${this.sales}/`;
    const options: EtcdSaleOptions = { address: this.leader, prefix, trains };
    return { load: { module: etcdSale, options }, sold: () => this.count(prefix) };
  }

  private async count(prefix: string): Promise<number> {
    const rangeEnd = Buffer.from(`${prefix.slice(0, -1)}0`); // "0" is the character after "/"
    const range = { key: Buffer.from(prefix), rangeEnd, countOnly: true };
    const answer = await answerTo(called(this.leader, PATH.range, 'RangeRequest', range));
    return Number(decode('RangeResponse', answer)['count']);
  }

  private async reads(serializable: boolean): Promise<Prepared> {
    const key = Buffer.from('trains');
    await answerTo(
      called(this.leader, PATH.put, 'PutRequest', { key, value: Buffer.alloc(this.answerBytes, 'x') }),
    );
    return { load: called(this.leader, PATH.range, 'RangeRequest', { key, serializable }) };
  }

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => stopServer(server)));
  }
}
