/** Reads the orders of a cluster and the payments of its sandbox bank, for the checker. */
import type { ListedOrder, RailkvClient } from '../../src/client/index.js';
import type { Books } from './checker.js';

export interface BankAccess {
  readonly url: string;
  readonly secret: string;
}

/** The number of payments in a full page of the bank's list. */
const BANK_PAGE = 1_000;

export async function booksOf(
  client: RailkvClient,
  lines: readonly string[],
  bank: BankAccess,
  seen: Books['seen'],
): Promise<Books> {
  const payments = await bankPayments(bank);
  const read = 'linearizable';
  const orders: ListedOrder[] = [];
  for (const line of lines)
    for await (const { run } of client.tickets.runs(line, { read }))
      for await (const order of client.staff.orders(run, { read })) orders.push(order);
  const listed = new Set<string>();
  for await (const { key } of client.kv.scan({ from: 'railkv/orders/', to: 'railkv/orders0', read }))
    listed.add(decodeURIComponent(key.split('/')[2] ?? ''));
  return { seen, orders, payments, listed };
}

async function bankPayments({ url, secret }: BankAccess): Promise<Books['payments']> {
  const headers = { authorization: `Bearer ${secret.trim()}` };
  const all: (Books['payments'][number] & { readonly id: string })[] = [];
  for (let after = ''; ; after = `&after=${all.at(-1)?.id}`) {
    const response = await fetch(`${url}/payments?since=0${after}`, {
      headers,
      signal: AbortSignal.timeout(30_000),
    });
    const { payments } = (await response.json()) as { payments: typeof all };
    all.push(...payments);
    if (payments.length < BANK_PAGE) return all;
  }
}
