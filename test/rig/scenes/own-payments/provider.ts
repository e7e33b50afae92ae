/** The payment provider of the scene. Its ledger knows only what the backend has asked of it, and nothing of railkv. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { Provider } from '../../../../examples/own-payments/booking.js';

/** How long a buyer takes to pay, and whether the card is then accepted. */
export interface Fate {
  readonly takesMs: number;
  readonly pays: boolean;
}

interface Payment {
  readonly amount: number;
  readonly endsMs: number;
  isPaid?: boolean;
  readonly refunds: Map<string, number>;
}

export class LedgerProvider implements Provider {
  readonly payments = new Map<string, Payment>();

  constructor(private readonly fateOf: (id: string) => Fate) {}

  async isPending(id: string, amount: number): Promise<boolean> {
    const payment = this.#open(id, amount, Date.now() + this.fateOf(id).takesMs);
    return payment.isPaid === undefined && Date.now() < payment.endsMs;
  }

  async close(id: string): Promise<boolean> {
    const payment = this.#open(id, 0, Infinity);
    payment.isPaid ??= Date.now() >= payment.endsMs && this.fateOf(id).pays;
    return payment.isPaid;
  }

  async refund(id: string, refund: string, amount: number): Promise<void> {
    this.#open(id, 0, Infinity).refunds.set(refund, amount);
  }

  #open(id: string, amount: number, endsMs: number): Payment {
    const payment = this.payments.get(id) ?? { amount, endsMs, refunds: new Map() };
    this.payments.set(id, payment);
    return payment;
  }

  /** What a buyer has paid, and got back. A payment that the backend has left open counts if the buyer would finish it. */
  balanceOf(id: string): { charged: number; refunded: number } {
    const { amount = 0, isPaid = this.fateOf(id).pays, refunds = new Map() } = this.payments.get(id) ?? {};
    return { charged: isPaid ? amount : 0, refunded: [...refunds.values()].reduce((a, b) => a + b, 0) };
  }

  /** Serves each method as `POST /NAME`, with its arguments as a JSON array. */
  async listen(): Promise<{ server: Server; url: string }> {
    const server = createServer((request, response) => {
      const method = this[request.url?.slice(1) as keyof Provider] as (
        ...args: unknown[]
      ) => Promise<unknown>;
      json(request)
        .then((args) => method.apply(this, args as unknown[]))
        .then(
          (result) => response.end(JSON.stringify(result ?? null)),
          () => response.destroy(), // The backend was killed during its request.
        );
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    return { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  }
}
