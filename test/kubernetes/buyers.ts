/**
 * The buyers, who run in a pod of their own and take one JSON command from each line of standard input. They repeat nothing beyond the
 * SDK's own retries, and keep their own record of what they bought.
 */

import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../src/client/index.js';
import { addDays } from '../../src/rules/dates.js';
import { eventually } from '../eventually.js';
import { booksOf } from '../hosts/books.js';
import { type Books, faultsOf } from '../hosts/checker.js';
import type { Entry } from '../rig/history.js';
import { askGateway } from '../rig/load/gateway.js';
import { buyTicket } from '../rig/load/passengers.js';

export type BuyersCommand =
  | { do: 'start'; token: string }
  | { do: 'stop' }
  | { do: 'audit'; secret: string }
  /** Adds the record of the buyers of a lost cluster, and returns the whole record. */
  | { do: 'remember'; seen: Books['seen'] };

export interface Round {
  orders: number;
  writes: number;
  searches: number;
  slowestWriteMs: number;
  readonly failures: string[];
}

const [release = '', domain = ''] = process.argv.slice(2);
const BANK = `http://${release}-bank.${domain}:7600`;
const JOURNEY = { from: 'VNP', to: 'AOH', date: addDays(new Date().toISOString().slice(0, 10), 5) };
const files = { ca: 'certs/client-ca.crt', certificate: 'certs/operator.crt', key: 'certs/operator.key' };
const seeds = [0, 1, 2].map((pod) => `${release}-${pod}.${release}.${domain}:7201`);
const client = await connect({ seeds, caller: 'operator', files });
const seen: Books['seen'][number][] = [];

async function start(token: string): Promise<() => Promise<Round>> {
  const offers = await eventually('offers', async () => {
    const found = (await client.tickets.search(JOURNEY)).offers;
    return found.length > 0 && found;
  });
  const round: Round = { orders: 0, writes: 0, searches: 0, slowestWriteMs: 0, failures: [] };
  const order = async (): Promise<void> => {
    const counter = { railkv: client, bank: BANK, write: (entry: Entry) => seen.push(entry) };
    await buyTicket(`buyer-${seen.length}`, offers[seen.length % offers.length]!, counter);
    round.orders += 1;
  };
  const write = async (): Promise<void> => {
    const startMs = performance.now();
    await client.kv.put('counter', String(round.writes));
    round.slowestWriteMs = Math.max(round.slowestWriteMs, Math.round(performance.now() - startMs));
    round.writes += 1;
  };
  const search = async (): Promise<void> => {
    const shop = { url: `https://${release}-shop.${domain}:7500`, ca: readFileSync(files.ca, 'utf8') };
    const headers = { authorization: `Bearer ${token}` };
    const { status, body } = await askGateway(shop, `/v1/offers?${new URLSearchParams(JOURNEY)}`, {
      headers,
      servername: 'localhost',
    });
    if (status !== 200) throw new Error(`status ${status}, ${body}`);
    round.searches += 1;
  };
  let isBuying = true;
  const repeat = async (work: () => Promise<void>, pauseMs: number): Promise<void> => {
    do {
      await work().catch((error) =>
        round.failures.push(`${new Date().toISOString()} ${work.name}: ${error}`),
      );
      await sleep(pauseMs);
    } while (isBuying);
  };
  const all = Promise.all([repeat(order, 500), repeat(write, 200), repeat(search, 500)]);
  return async () => {
    isBuying = false;
    await all;
    return round;
  };
}

async function audit(secret: string): Promise<string[]> {
  const books = await eventually('the orders and payments', () =>
    booksOf(client, ['jinghu'], { url: BANK, secret }, seen),
  );
  return [`${books.orders.length} orders and ${books.payments.length} payments`, ...faultsOf(books)];
}

let stop: (() => Promise<Round>) | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line) as BuyersCommand;
  if (command.do === 'start') stop = await start(command.token);
  if (command.do === 'remember') seen.push(...command.seen);
  if (command.do === 'remember') console.log(JSON.stringify(seen));
  else if (command.do === 'audit') console.log(JSON.stringify(await audit(command.secret)));
  else console.log(JSON.stringify(command.do === 'stop' ? await stop?.() : 'started'));
}
process.exit(0);
