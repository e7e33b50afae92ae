/**
 * Rehearses a sale on a scratch cluster inside this process, so that V8 has compiled the code before real buyers arrive. The scratch
 * parts are the production classes, because V8 discards compiled code that meets objects of another shape.
 */
import { once } from 'node:events';
import type { RailkvClient } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { RailkvError } from '../../proto/errors.js';
import { hostScratchListener, type ListenerHost } from '../../server/main/scratch-listener.js';
import { Scratch } from './scratch.js';
import { type Connect, startScratchCluster } from './scratch-cluster.js';
import { publishScratchRuns, type ScratchPurchase, scratchPurchase } from './scratch-trains.js';

export interface RehearsalPlan {
  /** Where the buyers order. At the services and the gateway they also pay, and are notified. */
  readonly at: 'nodes' | 'services' | 'gateway';
  /** The listener thread of a node. With it the scratch cluster has two nodes instead of one, so that replication runs too. */
  readonly listenerHost?: ListenerHost;
}

export interface Pacing {
  /** Ends the rehearsal early. */
  readonly signal: AbortSignal;
  /** Called after each burst of buyers, with the completed fraction of all bursts. The next burst waits for it. */
  rest(progress: number): Promise<void>;
}

/** The number of buyers in total, in one burst, and at one time. The total bounds the CPU and memory that a rehearsal takes. */
const BUYERS = {
  nodes: { total: 10_000, burst: 400, concurrent: 64 },
  services: { total: 1_000, burst: 50, concurrent: 16 },
  gateway: { total: 500, burst: 25, concurrent: 8 },
} as const;
const REGISTRATION_POLL_MS = 100;
const BUYERS_PER_SEARCH = 8;

type Buy = (wanted: ScratchPurchase, buyer: string) => Promise<unknown>;

/** @returns The number of scratch sales. Everything is closed before it returns or throws. */
export async function rehearse({ at, listenerHost }: RehearsalPlan, pacing: Pacing): Promise<number> {
  const { signal } = pacing;
  if (signal.aborted) return 0;
  const scratch = new Scratch();
  let sold = 0;
  const sell = async (): Promise<void> => {
    const mode = at === 'nodes' ? 'open' : 'paid';
    const connect = await startScratchCluster(
      scratch,
      listenerHost ? 2 : 1,
      mode,
      listenerHost ?? hostScratchListener,
    );
    const runs = await publishScratchRuns(await connect('railway'));
    const client = await connect('seller');
    const buy: Buy =
      at === 'nodes' ? (wanted) => client.tickets.buy(wanted) : await paidSale(scratch, connect, client, at);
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
    const { total, burst, concurrent } = BUYERS[at];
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

/** The services and the gateway are imported only here, so that a process does not load code that its rehearsal never runs. */
async function paidSale(
  scratch: Scratch,
  connect: Connect,
  client: RailkvClient,
  at: 'services' | 'gateway',
): Promise<Buy> {
  const { payByCard, sdkCheckout, startScratchServices } = await import('./scratch-services.js');
  const contact = await startScratchServices(scratch, connect);
  while ((await client.cluster.describe()).services.length === 0)
    await new Promise<void>((resolve) => scratch.env.clock.after(REGISTRATION_POLL_MS, resolve));
  const checkout =
    at === 'services'
      ? sdkCheckout(client)
      : await (await import('./scratch-gateway.js')).startScratchGateway(scratch, connect);
  return async (wanted, buyer) => {
    await client.orders.setContact(contact, { buyer });
    await payByCard(await checkout(wanted, buyer));
  };
}
