/** Lets the services finish all pending tasks, as the end of every scene with paid orders does. */
import { setTimeout as sleep } from 'node:timers/promises';
import { RailkvError } from '../../../src/client/index.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import { eventually } from '../../eventually.js';
import type { Stage } from '../stage.js';

const SETTLE_MS_MAX = 10 * 60_000;
/** The maximum number of times that the bank's clock is advanced. */
const ROUNDS_MAX = 5;
const SAY_MS = 30_000;

/**
 * Waits until no order has a pending task. Reconciliation finds the payments for which the bank sent no webhook, and the cards that it
 * charged twice.
 * @param hasLateMoney Whether events that take days at the bank are triggered, by advancing its clock.
 */
export async function settle(stage: Stage, hasLateMoney = false): Promise<void> {
  await untilNothingIsPending(stage);
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    // A payment may arrive an hour late, and its refund may fail three days later. Staff must then retry the refund manually.
    if (hasLateMoney) await stage.cluster.forwardBank(4 * DAY_MS);
    const differences = await reconcile(stage);
    await untilNothingIsPending(stage);
    if (differences + (hasLateMoney ? await retryRefunds(stage) : 0) === 0) return;
    await untilNothingIsPending(stage);
  }
}

export async function untilNothingIsPending(stage: Stage): Promise<void> {
  const endMs = Date.now() + SETTLE_MS_MAX;
  let sayMs = Date.now() + SAY_MS;
  for (let quiet = 0; quiet < 3; await sleep(500)) {
    const owed = await stage.cluster.railkv.ledger.listOutbox({ limit: 3 }).catch(() => undefined);
    quiet = owed?.waiting === 0 && owed.unanswered === undefined ? quiet + 1 : 0;
    const pending = `${owed?.waiting ?? 'some'} orders have pending tasks`;
    if (Date.now() > endMs)
      throw new Error(`${pending}, such as ${owed?.orders.map(({ order }) => order.reference)}`);
    if (quiet > 0 || Date.now() < sayMs) continue;
    sayMs = Date.now() + SAY_MS;
    stage.say(`${pending}; a task that has failed is dispatched again within two minutes`);
  }
}

/** It is retried, because the bank injects faults. @returns the number of differences */
function reconcile({ cluster }: Stage): Promise<number> {
  const once = async (): Promise<number> => {
    let found = 0;
    for await (const { differences } of cluster.railkv.payments.reconcile()) found += differences.length;
    return found;
  };
  return eventually('a reconciliation', once, 500, SETTLE_MS_MAX);
}

/** @returns the number of refunds that had failed */
async function retryRefunds(stage: Stage): Promise<number> {
  const { ledger, payments } = stage.cluster.railkv;
  const { orders } = await ledger.listOutbox({ kinds: ['money'], givenUp: true, limit: 1_000 });
  for (const { order, buyer } of orders)
    await payments.retryRefunds(order.reference, { buyer, notPaid: true }).catch((error: unknown) => {
      if (!(error instanceof RailkvError)) throw error; // The bank injects faults, and the next round retries this refund.
    });
  if (orders.length > 0)
    stage.say(`${orders.length} refunds had failed after days, and were repeated manually`);
  return orders.length;
}
