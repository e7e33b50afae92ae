/**
 * Measures how many orders per second are paid and notified end to end, and the delay of a notification at half that rate. Each
 * order follows a passenger's steps: contact, order, payment page, tickets.
 */
import { rmSync } from 'node:fs';
import { cpuUsOf } from '../../../bench/load/process-usage.js';
import { type Received, readReceived } from './received.js';
import { Sale } from './sale.js';
import type { Stage } from './stage.js';

interface Measured {
  readonly orders: number;
  readonly atOnce: number;
  readonly rate?: number;
}

const at = (sorted: readonly number[], share: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;

/** The messages per second. It leaves out the first and last 10 %, because fewer passengers are in flight then. */
export function steadyRate(messages: readonly Received[]): number {
  const arrived = messages.map(({ atMs }) => atMs).sort((a, b) => a - b);
  return (0.8 * arrived.length * 1_000) / (at(arrived, 0.9) - at(arrived, 0.1));
}

const cpuMs = ({ nodes, services }: Stage): number[] =>
  [[...nodes.running.values()].map(({ pid }) => pid), services.map(({ pid }) => pid)].map((pids) =>
    cpuUsOf(pids).reduce((sum, us) => sum + us / 1_000, 0),
  );

export async function measure(
  stage: Stage,
  { orders, atOnce, rate }: Measured,
  say: (text: string) => void,
): Promise<boolean> {
  /** Runs one sale, and returns the number of orders per second that were paid and notified. */
  const once = async (some: { readonly rate?: number; readonly named: string }): Promise<number> => {
    rmSync(stage.receiving.ledger, { force: true });
    const sale = new Sale(stage, { orders, atOnce, kills: false, fates: 'plain', say, ...some });
    const before = cpuMs(stage);
    await sale.run();
    const left = await sale.settle();
    if (left !== undefined) throw new Error(left);
    const sold = readReceived(stage.receiving.ledger).filter(({ kind }) => kind === 'sold');
    const delays = sold.map(({ atMs, changedMs = atMs }) => atMs - changedMs).sort((a, b) => a - b);
    const told = steadyRate(sold);
    say(
      `${sold.length} orders paid and told, ${told.toFixed(1)} a second; the message came ${at(delays, 0.5)} ms after the sale (median), ${at(delays, 0.99)} ms (99th percentile)`,
    );
    const each = cpuMs(stage).map((ms, at) => ((ms - before[at]!) / orders).toFixed(1));
    say(`CPU an order: ${each[0]} ms of all nodes, ${each[1]} ms of the services`);
    return told;
  };
  const most = await once({ named: 'fast', ...(rate === undefined ? {} : { rate }) });
  say('at half that rate:');
  await once({ named: 'half', rate: most / 2 });
  return true;
}
