/**
 * A sale in Redis: a script on the primary, acknowledged once a replica has it on disk too. WAIT blocks its connection, so the
 * sales that arrive meanwhile share the next WAIT. The sales of all buyers can thus wait for the same disk writes.
 */
import { join } from 'node:path';
import { createClient, defineScript } from '@redis/client';
import { wanted } from '../cluster/trains.js';
import type { Open } from '../load/load-process.js';

export interface RedisSaleOptions {
  readonly url: string;
  /** The prefix of all keys that this load writes. */
  readonly prefix: string;
  readonly trains: number;
  readonly soldOut: boolean;
}

export const redisSale = join(import.meta.dirname, 'redis-sale.js');

const REPLICAS = 1;
/** Each load process has two connections: one collects sales while the other waits for the disk writes. */
const CONNECTIONS = 2;
const NO_SEAT = -1;

const sell = defineScript({
  NUMBER_OF_KEYS: 2,
  SCRIPT: `
    local left = tonumber(redis.call('GET', KEYS[1]))
    if left <= 0 then return ${NO_SEAT} end
    redis.call('DECR', KEYS[1])
    if redis.call('HSETNX', KEYS[2], left, ARGV[1]) == 0 then return redis.error_reply('the seat has an order') end
    return left`,
  parseCommand: (parser, leg: string, order: string) => {
    parser.pushKey(`${leg}/seats`);
    parser.pushKey(`${leg}/orders`);
    parser.push(order);
  },
  transformReply: (reply: number) => reply,
});

interface Sale {
  readonly leg: string;
  readonly order: string;
  readonly answered: (seat: number) => void;
  readonly failed: (error: unknown) => void;
}

export const open: Open<RedisSaleOptions> = async ({ url, prefix, trains, soldOut }, caller) => {
  const connect = () => createClient({ url, scripts: { sell } }).connect();
  const clients = await Promise.all(Array.from({ length: CONNECTIONS }, connect));
  const free = [...clients];
  let waiting: Sale[] = [];

  const flush = async (): Promise<void> => {
    const client = waiting.length > 0 ? free.pop() : undefined;
    if (client === undefined) return;
    const sales = waiting;
    waiting = [];
    try {
      const seats = sales.map(({ leg, order }) => client.sell(leg, order));
      const replicas = client.wait(REPLICAS, 0);
      const sold = await Promise.all(seats);
      if ((await replicas) < REPLICAS) throw new Error('no replica has it');
      for (const [i, { answered }] of sales.entries()) answered(sold[i] ?? NO_SEAT);
    } catch (error) {
      for (const { failed } of sales) failed(error);
    }
    free.push(client);
    void flush();
  };

  const send = async (n: number): Promise<void> => {
    const { train, leg } = wanted(n, trains);
    const order = JSON.stringify({ id: `${caller}-${n}`, passenger: `passenger-${n}` });
    const seat = await new Promise<number>((answered, failed) => {
      if (waiting.length === 0) setImmediate(() => void flush());
      waiting.push({ leg: `${prefix}/${train}/${leg}`, order, answered, failed });
    });
    if (soldOut !== (seat === NO_SEAT)) throw new Error(soldOut ? 'SOLD' : 'SOLD_OUT');
  };
  const close = async (): Promise<void> => {
    await Promise.all(clients.map((client) => client.close()));
  };
  return { send, close };
};
