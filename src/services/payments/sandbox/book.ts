/** What the lines of the sandbox bank's ledger add up to. Pure: the same lines give the same payments. */
import { fail } from '../../../env/invariant.js';
import type { PaidOrder, ProviderPayment, ProviderRefund } from '../provider.js';

/** Something that happened at the bank. */
export type Entry =
  | {
      readonly kind: 'opened';
      readonly payment: string;
      readonly order: PaidOrder;
      readonly amount: number;
      readonly currency: string;
      /** Absent: the bank's own mistake, a card that was charged twice. */
      readonly key?: string;
      /** Where webhooks go: one that takes them is enough. */
      readonly notify: readonly string[];
    }
  | { readonly kind: 'declined'; readonly payment: string; readonly card: string }
  | { readonly kind: 'pending'; readonly payment: string; readonly card: string }
  | {
      readonly kind: 'paid';
      readonly payment: string;
      readonly card: string;
      readonly amount: number;
      readonly currency: string;
    }
  | { readonly kind: 'closed'; readonly payment: string }
  | {
      readonly kind: 'refunded';
      readonly payment: string;
      readonly refund: string;
      readonly key: string;
      readonly amount: number;
    }
  | {
      readonly kind: 'refund failed';
      readonly payment: string;
      readonly refund: string;
      readonly failure: string;
    }
  /** Comes by itself at its time. */
  | { readonly kind: 'later'; readonly dueMs: number; readonly entry: Entry }
  | { readonly kind: 'clock'; readonly forwardMs: number }
  /** The shop has taken the webhook of a line. */
  | { readonly kind: 'told'; readonly line: number };

export interface Line {
  /** From 1, without a gap. */
  readonly n: number;
  readonly atMs: number;
  readonly entry: Entry;
  /** The line that said this would come. */
  readonly of?: number;
}

/** A payment as the bank keeps it. */
export interface Account extends Omit<ProviderPayment, 'url'> {
  readonly madeMs: number;
  readonly changedMs: number;
  readonly notify: readonly string[];
  /** With which it was paid. */
  readonly card?: string;
}

interface Due {
  readonly dueMs: number;
  readonly entry: Entry;
}

/** A key, and what it was first used for. */
interface Used {
  readonly id: string;
  readonly atMs: number;
}

/** The entries that can change an order. A payment that is opened, declined or pending leaves its order waiting. */
const HAS_WEBHOOK: ReadonlySet<Entry['kind']> = new Set(['paid', 'closed', 'refunded', 'refund failed']);

export class Book {
  /** By id, in the order in which they were made. */
  readonly accounts = new Map<string, Account>();
  /** Of payments and of refunds. */
  readonly keys = new Map<string, Used>();
  /** What comes by itself, by the line that said so. */
  readonly due = new Map<number, Due>();
  /** Lines whose webhook no shop has accepted yet, with their payment. */
  readonly untold = new Map<number, string>();
  forwardMs = 0;
  lines = 0;

  apply({ n, atMs, entry, of }: Line): void {
    if (n !== this.lines + 1) fail(`line ${n} of the ledger follows ${this.lines}`);
    this.lines = n;
    if (of !== undefined) this.due.delete(of);
    if (entry.kind === 'clock') this.forwardMs += entry.forwardMs;
    else if (entry.kind === 'told') this.untold.delete(entry.line);
    else if (entry.kind === 'later') this.due.set(n, entry);
    else {
      this.accounts.set(entry.payment, this.#changed(entry, atMs));
      if (HAS_WEBHOOK.has(entry.kind)) this.untold.set(n, entry.payment);
    }
  }

  account(payment: string): Account {
    return this.accounts.get(payment) ?? fail(`the ledger has no payment ${payment}`);
  }

  #changed(entry: Exclude<Entry, { kind: 'clock' | 'told' | 'later' }>, atMs: number): Account {
    if (entry.kind === 'opened') {
      const { payment: id, order, amount, currency, notify, key } = entry;
      if (key !== undefined) this.keys.set(key, { id, atMs });
      return {
        id,
        order,
        amount,
        currency,
        notify,
        state: 'open',
        refunds: [],
        madeMs: atMs,
        changedMs: atMs,
      };
    }
    const known = { ...this.account(entry.payment), changedMs: atMs };
    switch (entry.kind) {
      case 'declined':
        return { ...known, state: 'open' };
      case 'pending':
        return { ...known, state: 'pending', card: entry.card };
      case 'closed':
        return { ...known, state: 'closed' };
      case 'paid': {
        const { amount, currency, card } = entry;
        return { ...known, state: 'paid', card, paid: { amount, currency, atMs } };
      }
      case 'refunded': {
        const { refund: id, key, amount } = entry;
        this.keys.set(key, { id, atMs });
        return { ...known, refunds: [...known.refunds, { id, key, amount, state: 'made' }] };
      }
      case 'refund failed':
        return { ...known, refunds: known.refunds.map((refund) => failed(refund, entry)) };
    }
  }
}

function failed(refund: ProviderRefund, entry: { refund: string; failure: string }): ProviderRefund {
  return refund.id === entry.refund ? { ...refund, state: 'failed', failure: entry.failure } : refund;
}

/** What the shop has of a payment: what came in, less what went back. */
export function balanceOf({ paid, refunds }: Pick<ProviderPayment, 'paid' | 'refunds'>): number {
  const back = refunds.filter(({ state }) => state === 'made').reduce((sum, { amount }) => sum + amount, 0);
  return (paid?.amount ?? 0) - back;
}
