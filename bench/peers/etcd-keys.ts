/** The workloads on plain keys in etcd. All watchers share one stream, as they do in etcd's own client. */
import { once } from 'node:events';
import { join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import { GrpcConnection } from '../load/grpc-connection.js';
import type { Open, Requests } from '../load/load-process.js';
import { decode, encode, PATH } from './etcd-messages.js';
import { Deliveries, LOCK, onFreePair, VALUE } from './key-loads.js';
import { type KeyWork, WATCHERS } from './works.js';

export interface EtcdKeysOptions {
  readonly address: string;
  readonly kind: KeyWork['kind'];
}

export const etcdKeys = join(import.meta.dirname, 'etcd-keys.js');

export const open: Open<EtcdKeysOptions> = ({ address, kind }, caller) =>
  ({ txn: transactions, watch: watchedWrites, lock: lockTurns })[kind](address, caller);

/** Uses etcd's lock service, in which the server waits. Each worker has its own lease, which outlasts the measurement. */
async function lockTurns(address: string): Promise<Requests> {
  const grants = await GrpcConnection.open(address, PATH.leaseGrant);
  const locks = await GrpcConnection.open(address, PATH.lock);
  const unlocks = await GrpcConnection.open(address, PATH.unlock);
  const grant = async (): Promise<unknown> =>
    decode('LeaseGrantResponse', await grants.call(encode('LeaseGrantRequest', { ttl: 3_600 })))['id'];
  const leases: unknown[] = [];
  return {
    send: async () => {
      const lease = leases.pop() ?? (await grant());
      const { key } = decode(
        'LockResponse',
        await locks.call(encode('LockRequest', { name: Buffer.from(LOCK), lease })),
      );
      await unlocks.call(encode('UnlockRequest', { key }));
      leases.push(lease);
    },
    close: () => {
      for (const calls of [grants, locks, unlocks]) calls.close();
    },
  };
}

async function transactions(address: string, caller: string): Promise<Requests> {
  const calls = await GrpcConnection.open(address, PATH.txn);
  const send = onFreePair(caller, async (names, version) => {
    const keys = names.map((name) => Buffer.from(name));
    const compare = keys.map((key) => ({ key, version }));
    const success = keys.map((key) => ({ requestPut: { key, value: VALUE } }));
    const response = await calls.call(encode('TxnRequest', { compare, success }));
    return decode('TxnResponse', response)['succeeded'] ? version + 1 : undefined;
  });
  return { send, close: () => calls.close() };
}

async function watchedWrites(address: string, caller: string): Promise<Requests> {
  const deliveries = new Deliveries(caller);
  const puts = await GrpcConnection.open(address, PATH.put);
  const client = new Client(address, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  const stream = client.makeBidiStreamRequest(
    PATH.watch,
    (request: object) => Buffer.from(encode('WatchRequest', request)),
    (bytes) => decode('WatchResponse', bytes),
  );
  stream.on('error', () => {}); // Closing cancels the stream. An earlier error shows as failed deliveries.
  stream.on(
    'data',
    ({ events }: { readonly events: readonly { readonly kv: { readonly key: Buffer } }[] }) => {
      for (const { kv } of events) deliveries.arrived(kv.key.toString());
    },
  );
  for (let n = 0; n < WATCHERS; n += 1) {
    stream.write({ createRequest: { key: Buffer.from(deliveries.keyOf(n)) } });
    await once(stream, 'data');
  }
  return {
    send: (n) =>
      deliveries.of(n, (key) => puts.call(encode('PutRequest', { key: Buffer.from(key), value: VALUE }))),
    close: () => {
      stream.cancel();
      client.close();
      return puts.close();
    },
  };
}
