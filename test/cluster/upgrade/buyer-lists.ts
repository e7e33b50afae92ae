/** Checks that the order service still finds the order list and the contact of every passenger. Both are plain keys under `railkv/`. */
import type { RailkvClient } from '../../../src/client/index.js';
import type { Seen } from '../orders/received.js';

const CALL = { timeoutMs: 60_000 };
const CONCURRENCY = 16;

/** Returns the problems found. */
export async function checkBuyers({ orders }: RailkvClient, seen: readonly Seen[]): Promise<string[]> {
  const wrong: string[] = [];
  const check = async ({ reference, state }: Seen): Promise<void> => {
    if (reference === '' || state.includes(', then ')) {
      // A train may sell out in a long run. Any other error means that the upgrade was noticed.
      if (!state.includes('SOLD_OUT')) wrong.push(`a passenger ended with ${state}`);
      return;
    }
    // A passenger has one order, whose id is the passenger's name.
    const buyer = reference.slice(reference.lastIndexOf('/') + 1);
    const listed = (await orders.list({ ...CALL, buyer })).orders.map(({ order }) => order.reference);
    if (listed.join() !== reference)
      wrong.push(`the list of ${buyer} is [${listed.join()}], expected ${reference}`);
    const { order } = await orders.get(reference, { ...CALL, buyer });
    if (order.state !== state) wrong.push(`${reference} is ${order.state}, but ${buyer} saw it ${state}`);
    const { email, webhook } = await orders.contact({ ...CALL, buyer });
    if ((email ?? webhook) === undefined) wrong.push(`the contact of ${buyer} is missing`);
  };
  for (let at = 0; at < seen.length; at += CONCURRENCY)
    await Promise.all(seen.slice(at, at + CONCURRENCY).map(check));
  return wrong;
}
