/**
 * A sale in etcd. A seat is a key and its order is the value, which one transaction writes if the key does not exist. Buyers
 * never compete for a seat here, so etcd needs no retries.
 */
import { join } from 'node:path';
import { wanted } from '../cluster/trains.js';
import { GrpcConnection } from '../load/grpc-connection.js';
import type { Open } from '../load/load-process.js';
import { encode, PATH } from './etcd-messages.js';

export interface EtcdSaleOptions {
  readonly address: string;
  /** The prefix of all keys that this load writes. */
  readonly prefix: string;
  readonly trains: number;
}

export const etcdSale = join(import.meta.dirname, 'etcd-sale.js');

export const open: Open<EtcdSaleOptions> = async ({ address, prefix, trains }, caller) => {
  const calls = await GrpcConnection.open(address, PATH.txn);
  /** The encoded field `succeeded = true`, which is all that follows the header in the response to a successful transaction. */
  const SUCCEEDED = Buffer.from([0x10, 1]);
  const send = async (n: number): Promise<void> => {
    const { train, leg } = wanted(n, trains);
    const key = Buffer.from(`${prefix}${train}/${leg}/${caller}-${n}`);
    const value = Buffer.from(
      JSON.stringify({ id: `${caller}-${n}`, train, leg, passenger: `passenger-${n}` }),
    );
    const answer = await calls.call(
      encode('TxnRequest', {
        compare: [{ target: 1, key, createRevision: 0 }],
        success: [{ requestPut: { key, value } }],
      }),
    );
    if (!answer.includes(SUCCEEDED)) throw new Error('SOLD_TO_ANOTHER');
  };
  return {
    send,
    close: () => calls.close(),
  };
};
