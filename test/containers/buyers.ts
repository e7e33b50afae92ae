/** Buyers on the host, who reach the trial only through its published ports, and the audit of their orders. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { connect, type RailkvClient } from '../../src/client/index.js';
import { TEXTS_IN } from '../../src/railway/web/shop/texts/texts.js';
import { addDays } from '../../src/rules/dates.js';
import { eventually } from '../eventually.js';
import { booksOf } from '../hosts/books.js';
import { faultsOf } from '../hosts/checker.js';
import type { Entry } from '../rig/history.js';
import { buyTicket } from '../rig/load/passengers.js';
import { launchBrowser } from '../web/browser.js';
import type { Reader } from './reader.js';

const JOURNEY = { from: 'VNP', to: 'AOH', date: addDays(new Date().toISOString().slice(0, 10), 5) };
const CONCURRENCY = 4;

export function connectFromHost(reader: Reader, seeds: string[], addressMap = {}): Promise<RailkvClient> {
  const path = (name: string): string => join(reader.folder, 'trial-certs', name);
  const files = { ca: path('client-ca.crt'), certificate: path('operator.crt'), key: path('operator.key') };
  return connect({ seeds, addressMap, caller: 'operator', files, commandTimeoutMs: 60_000 });
}

/** Opens the three links, and pays for a ticket in the shop. */
export async function payInBrowser(links: string): Promise<void> {
  const linkOf = (site: string): string => new RegExp(`${site}: +(https:\\S+)`).exec(links)?.[1] ?? '';
  const browser = await launchBrowser();
  try {
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
    for (const site of ['Staff', 'Console', 'Shop']) {
      assert.equal((await page.goto(linkOf(site)))?.status(), 200, site);
      assert.doesNotMatch(page.url(), /sign-in|token/);
    }
    await page.goto(`https://localhost:7500/en/trains?${new URLSearchParams(JOURNEY)}`);
    await page.locator('a.fare').first().click();
    await page.locator('#document-0').fill('E10000001');
    await page.getByRole('button', { name: TEXTS_IN.en.reserve }).click();
    await page.locator('a[href$="/pay"]').click();
    await page.locator('button[value=good]').click();
    await page.locator('.ticket').first().waitFor();
  } finally {
    await browser.close();
  }
}

export class Buyers {
  readonly #seen: Entry[] = [];
  #buyers = 0;

  constructor(private readonly reader: Reader) {}

  /** Buys until `work` has ended, and at least one ticket for each concurrent buyer. Every purchase must succeed. */
  async buyDuring(work: () => Promise<unknown> = async () => {}): Promise<void> {
    await this.#connected(async (client) => {
      const { offers } = await client.tickets.search(JOURNEY);
      const counter = { railkv: client, write: (entry: Entry) => this.#seen.push(entry) };
      let isWorking = true;
      const buying = async (): Promise<void> => {
        do await buyTicket(`buyer-${++this.#buyers}`, offers[this.#buyers % offers.length]!, counter);
        while (isWorking);
      };
      const working = work().finally(() => (isWorking = false));
      await Promise.all([working, ...Array.from({ length: CONCURRENCY }, buying)]);
    });
  }

  /** Compares the buyers' records with the cluster and the bank. @returns how much was checked */
  async audit(): Promise<string> {
    const secret = await this.reader.run('docker compose exec admin cat /site/authority/bank.secret');
    const bank = { url: 'http://localhost:7600', secret };
    const books = await eventually('the orders and payments', () =>
      this.#connected((client) => booksOf(client, ['jinghu'], bank, this.#seen)),
    );
    assert.deepEqual(faultsOf(books), []);
    return `${books.orders.length} orders and ${books.payments.length} payments agree`;
  }

  async #connected<T>(use: (client: RailkvClient) => Promise<T>): Promise<T> {
    const seeds = ['localhost:7201', 'localhost:7202', 'localhost:7203'];
    const client = await connectFromHost(this.reader, seeds, { 'services:7401': 'localhost:7401' });
    return await use(client).finally(() => client.close());
  }
}
