/** The queue in a real NATS server. Where none is installed, these tests are reported as not run. */
import { type ChildProcess, spawn } from 'node:child_process';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePorts } from '../../../../test/cluster/node-processes.js';
import { lacksProgram } from '../../../../test/prerequisites.js';
import { until } from '../../../../test/until.js';
import type { OutboxTask } from '../../../client/ledger/ledger-api.js';
import { testEnv } from '../../../edge/grpc/testing.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { QueuedOrders } from '../notifications/queued-orders.js';
import { FakeLedger, orderOf } from '../notifications/testing/fake-ledger.js';
import { openNatsLink, subjectOf } from './nats-link.js';
import { NatsQueue } from './nats-queue.js';
import { QueueRefused } from './nats-refusals.js';

const CLUSTER = 'main.eu-1';
const STREAM = 'railkv-main_eu-1';

class Broker {
  readonly #directory = temporaryFolder();
  #process: ChildProcess | undefined;

  constructor(readonly port: number) {}

  async start(...more: readonly string[]): Promise<void> {
    const args = ['--addr', '127.0.0.1', '--port', String(this.port), ...more];
    const started = spawn('nats-server', args, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process = started;
    let log = '';
    started.stderr.setEncoding('utf8').on('data', (text: string) => {
      log += text;
    });
    await until(
      () => log.includes('Server is ready'),
      () => log,
    );
  }

  startWithStore(): Promise<void> {
    return this.start('--jetstream', '--store_dir', this.#directory);
  }

  /** @param jetstream More settings for the `jetstream` block. @param rest More top-level settings. */
  startConfigured(jetstream: string, rest = ''): Promise<void> {
    const file = join(this.#directory, 'nats.conf');
    writeFileSync(file, `jetstream { store_dir: "${this.#directory}"\n${jetstream} }\n${rest}\n`);
    return this.start('--config', file);
  }

  /** Returns true if a block file of the server contains the text. */
  stores(text: string): boolean {
    return globSync(join(this.#directory, '**/*.blk')).some((file) => readFileSync(file).includes(text));
  }

  /** kill -9, and its data are gone. */
  async lose(): Promise<void> {
    const ended = new Promise((resolve) => this.#process?.once('exit', resolve));
    if (this.#process?.kill('SIGKILL') === true) await ended;
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

const lacksNats = lacksProgram('nats-server --version');

let broker: Broker;
beforeEach(async () => {
  const [port = 0] = await freePorts(1);
  broker = new Broker(port);
});
afterEach(() => broker.lose());

const queueAt = ({ port }: Broker): NatsQueue =>
  new NatsQueue({ address: `nats://127.0.0.1:${port}`, clusterId: CLUSTER }, testEnv);

describe('a queue in NATS JetStream', () => {
  it("keeps an expired event in the server's files until the stream is purged, as `buyer erase` says", async (context) => {
    context.skip(lacksNats);
    await broker.startWithStore();
    const address = { address: `nats://127.0.0.1:${broker.port}`, clusterId: CLUSTER };
    const { connection, stream } = await openNatsLink(address);
    const { streams } = await jetstreamManager(connection);
    await streams.update(STREAM, { max_age: 1e9, duplicate_window: 1e8 });
    const publish = (buyer: string) => stream.publish(`${subjectOf(CLUSTER)}.line.sold`, buyer);
    await publish('erased-buyer');
    await until(
      async () => (await publish('other')) && (await streams.info(STREAM)).state.first_seq > 1,
      () => 'the event has not expired',
    );
    expect(broker.stores('erased-buyer')).toBe(true);
    await streams.purge(STREAM);
    expect(broker.stores('erased-buyer')).toBe(false);
    await connection.close();
  });

  it('delivers every message even if the server is killed and its data is deleted', async (context) => {
    context.skip(lacksNats);
    await broker.startWithStore();

    // Nodes hand over again what is untold after a minute, which is a second here.
    const minuteIsSecond = {
      ...testEnv.clock,
      after: (ms: number, work: () => void) => testEnv.clock.after(ms / 60, work),
    };
    const ledger = new FakeLedger(minuteIsSecond);
    const order = async (reference: string) => ledger.orders.get(reference)!.order;
    const queued = new QueuedOrders({
      queue: queueAt(broker),
      railkv: { tickets: { order }, ledger },
      clusterId: CLUSTER,
      env: testEnv,
    });
    const { promise: isBack, resolve: goOn } = Promise.withResolvers<void>();
    const taken: string[] = [];
    const tell = async ({ order: { reference } }: OutboxTask): Promise<void> => {
      taken.push(reference);
      if (taken.length > 50) await isBack;
      await queued.recordNotification(reference, { revision: 1 });
    };
    const following = queued.subscribe({ kinds: ['messages'], concurrency: 10 }, tell);
    const sell = (id: string) => ledger.sell('alice', orderOf(id, [{ kind: 'sold', atMs: Date.now() }]));
    for (let at = 0; at < 300; at += 1) sell(`o${at}`);
    const put = () => queued.metrics()[0]?.value;
    await until(
      () => put() === 300 && taken.length === 60,
      () => [put(), taken.length],
    );
    expect(ledger.said).toHaveLength(50); // 10 are in hand, and 240 in the queue alone

    await broker.lose();
    sell('while it is away');
    await broker.startWithStore();
    goOn();
    const told = () => new Set(ledger.said.map(([reference]) => reference));
    await until(
      () => told().size === 301,
      () => [put(), told().size],
    );
    await following.stop();
    expect(ledger.orders.size).toBe(301);
    expect(put()).toBeGreaterThanOrEqual(300 + 241);
  });

  it('is rejected if its stream is incompatible or JetStream is disabled', async (context) => {
    context.skip(lacksNats);
    await broker.start();
    const refused = queueAt(broker).check();
    await expect(refused).rejects.toThrow(QueueRefused);
    await expect(refused).rejects.toThrow('does not have JetStream enabled');

    await broker.lose();
    await queueAt(broker).check(); // it is away, and may come back
    await broker.startWithStore();
    const connection = await connect({ servers: `127.0.0.1:${broker.port}` });
    const { streams } = await jetstreamManager(connection);
    await streams.add({ name: STREAM, subjects: ['invoices.*'] });
    await expect(queueAt(broker).check()).rejects.toThrow('incompatible configuration: subjects invoices.*');
    await streams.delete(STREAM);
    await streams.add({ name: 'everything', subjects: ['railkv.>'] });
    await expect(queueAt(broker).check()).rejects.toThrow(`rejected the stream ${STREAM}`);
    await streams.delete('everything');
    await queueAt(broker).check();
    expect((await streams.info(STREAM)).config.subjects).toEqual(['railkv.main_eu-1.*.*']);
    await connection.close();
  });
});

describe.skipIf(lacksNats)('a NATS server with limits', () => {
  const EVENT = { id: 'o1#1', line: 'jinghu', kind: 'sold', body: '{}' };
  const user = (more: string) => `authorization { users: [{ user: shop, password: "50%off", ${more} }] }`;
  const account = (limits: string) =>
    `accounts { A { jetstream { ${limits} }, users: [{ user: shop, password: "50%off" }] } }`;
  const denying = (subject: string) => user(`permissions { publish { deny: ["${subject}"] } }`);
  const queueOf = (start = 'nats://shop:50%off@', password?: string) =>
    new NatsQueue({ address: `${start}127.0.0.1:${broker.port}`, password, clusterId: CLUSTER }, testEnv);

  it.each([
    ['max_file_store: 512MB', user('')],
    ['', account('max_file: 1G')],
    ['', account('disk_max_stream_bytes: 100MB')],
    ['limits { duplicate_window: "2m" }', user('')],
    ['limits { max_request_batch: 100 }', user('')],
  ])('delivers events with %j %j', async (jetstream, rest) => {
    await broker.startConfigured(jetstream, rest);
    const queue = queueOf();
    await queue.check();
    const taken: string[] = [];
    const consuming = queue.consume(10_000, async ({ body }) => void taken.push(body));
    await queue.publish(EVENT);
    await until(
      () => taken.length > 0,
      () => queue.faults(),
    );
    expect([taken, queue.faults()]).toEqual([['{}'], []]);
    await consuming.stop();
    await queue.close();
  });

  it.each([
    ['max_file_store: 1MB', user(''), 'insufficient storage'],
    ['', denying('railkv.>'), 'lacks a permission'],
    ['', denying('$JS.API.>'), 'lacks a permission'],
    ['', denying('$JS.API.CONSUMER.MSG.>'), 'lacks a permission'],
    ['', denying('$JS.ACK.>'), 'lacks a permission'],
    ['', user('permissions { subscribe { deny: ["_INBOX.>"] } }'), 'lacks a permission'],
  ])('refuses the start with %j %j', async (jetstream, rest, cause) => {
    await broker.startConfigured(jetstream, rest);
    await expect(queueOf().check()).rejects.toMatchObject({
      name: 'QueueRefused',
      message: expect.stringContaining(cause),
    });
  });

  it('refuses the start with a wrong password, or if it has no TLS', async () => {
    await broker.startConfigured('', user(''));
    await expect(queueOf('nats://shop@', 'wrong').check()).rejects.toThrow('authentication');
    await expect(queueOf('tls://shop@', '50%off').check()).rejects.toThrow('TLS with the NATS server failed');
  });

  it('stores only real events, as structured CloudEvents, and a failure is a fault until it ends', async () => {
    const queue = queueOf('nats://');
    await expect(queue.publish(EVENT)).rejects.toThrow();
    expect(queue.faults()).toMatchObject([{ kind: 'queue-unreachable' }]);
    await queue.close();

    await broker.startWithStore();
    const next = queueOf('nats://');
    await next.check();
    const connection = await connect({ servers: `127.0.0.1:${broker.port}` });
    const { streams } = await jetstreamManager(connection);
    await streams.update(STREAM, { max_msg_size: 8 });
    await expect(next.publish(EVENT)).rejects.toThrow();
    expect(next.faults()).toMatchObject([{ kind: 'queue-refuses', cause: expect.stringContaining('size') }]);
    await streams.update(STREAM, { max_msg_size: -1 });
    await next.publish(EVENT);
    expect([next.faults(), (await streams.info(STREAM)).state.messages]).toEqual([[], 1]);
    const stored = await streams.getMessage(STREAM, { seq: 1 });
    expect(stored?.header.get('Content-Type')).toBe('application/cloudevents+json; charset=utf-8');
    await Promise.all([connection.close(), next.close()]);
  });
});
