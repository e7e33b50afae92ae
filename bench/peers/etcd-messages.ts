/** etcd's messages, as far as the benchmark needs them. */
import { join } from 'node:path';
import protobuf from 'protobufjs';
import { projectRoot } from '../../test/cluster/project-root.js';

const root = protobuf.loadSync(join(projectRoot, 'bench/peers/etcd.proto'));

export const encode = (type: string, message: object): Uint8Array =>
  root.lookupType(`etcdserverpb.${type}`).encode(message).finish();

/** Decodes an etcd message. 64-bit integers become strings, because member ids use all 64 bits. */
export function decode(type: string, bytes: Uint8Array): Record<string, unknown> {
  const known = root.lookupType(`etcdserverpb.${type}`);
  return known.toObject(known.decode(bytes), { longs: String, defaults: true });
}

const KV = '/etcdserverpb.KV';
export const PATH = {
  put: `${KV}/Put`,
  range: `${KV}/Range`,
  deleteRange: `${KV}/DeleteRange`,
  txn: `${KV}/Txn`,
  watch: '/etcdserverpb.Watch/Watch',
  leaseGrant: '/etcdserverpb.Lease/LeaseGrant',
  lock: '/v3lockpb.Lock/Lock',
  unlock: '/v3lockpb.Lock/Unlock',
  status: '/etcdserverpb.Maintenance/Status',
} as const;
