/**
 * Rehearses a sale on a scratch cluster inside this process, so that V8 has compiled the code before real buyers arrive. The scratch
 * parts are the production classes, because V8 discards compiled code that meets objects of another shape.
 */
import { once } from 'node:events';
import { inParallel } from '../../../env/in-parallel.js';
import { RailkvError } from '../../../proto/errors.js';
import type { ListenerHost } from '../../../server/main/scratch-listener.js';
import { Scratch } from './scratch.js';
import { startScratchCluster } from './scratch-cluster.js';
import { type Buy, startPaidSale } from './scratch-orders.js';
import { publishScratchRuns, scratchPurchase } from './scratch-trains.js';

export interface RehearsalPlan {
  /** Whether the buyers purchase directly, or hold, pay and are notified. */
  readonly sales: 'open' | 'paid';
  /** The node's listener thread, in which the scratch listeners run. */
  readonly listenerHost: ListenerHost;
}

export interface Pacing {
  /** Ends the rehearsal early. */
  readonly signal: AbortSignal;
  /** Called after each burst of buyers, with the completed fraction of all bursts. The next burst waits for it. */
  rest(progress: number): Promise<void>;
}

/** The number of buyers in total, in one burst, and at one time. The total bounds the CPU and memory that a rehearsal takes. */
const BUYERS = {
  open: { total: 10_000, burst: 400, concurrent: 64 },
  paid: { total: 2_000, burst: 50, concurrent: 16 },
} as const;
const BUYERS_PER_SEARCH = 8;

/** @returns The number of scratch sales. Everything is closed before it returns or throws. */
export async function rehearse({ sales, listenerHost }: RehearsalPlan, pacing: Pacing): Promise<number> {
  const { signal } = pacing;
  if (signal.aborted) return 0;
  const scratch = new Scratch();
  let sold = 0;
  const sell = async (): Promise<void> => {
    const connect = await startScratchCluster(scratch, sales, listenerHost);
    const runs = await publishScratchRuns(await connect('railway'));
    const client = await connect(sales === 'open' ? 'seller' : 'service');
    const buy: Buy =
      sales === 'open' ? (wanted) => client.tickets.buy(wanted) : startPaidSale(scratch, client);
    const visit = async (n: number): Promise<void> => {
      const wanted = scratchPurchase(runs, n);
      const { run, from, to } = wanted.offer;
      if (n % BUYERS_PER_SEARCH === 0)
        await client.tickets.search({ from: from.station, to: to.station, date: run.date });
      try {
        await buy(wanted, `scratch-buyer-number-${n}`);
        sold += 1;
      } catch (error) {
        if (!(error instanceof RailkvError && error.reason === 'SOLD_OUT')) throw error;
      }
    };
    const { total, burst, concurrent } = BUYERS[sales];
    for (let first = 0; first < total && !signal.aborted; first += burst) {
      await inParallel(
        Array.from({ length: burst }, (_, n) => first + n),
        concurrent,
        visit,
      );
      await pacing.rest((first + burst) / total);
    }
  };
  try {
    await Promise.race([once(signal, 'abort'), scratch.failed, sell()]);
    return sold;
  } finally {
    await scratch.close();
  }
}
