/** The state of the sandbox bank, derived deterministically by applying the lines of its ledger. */
import { fail } from '../../../../env/invariant.js';
import type { PaidOrder, ProviderPayment, ProviderRefund } from '../provider.js';

/** One event in the bank's ledger. */
export type Entry =
  | {
      readonly kind: 'opened';
      readonly payment: string;
      readonly order: PaidOrder;
      readonly amount: number;
      readonly currency: string;
      /** The idempotency key. It is absent for the duplicate payment that the bank creates when it charges a card twice. */
      readonly key?: string;
      /** The webhook URLs. Each webhook needs to be accepted by only one of them. */
      readonly notify: readonly string[];
      /** The merchant's page to which the payer is sent after paying. */
      readonly returnUrl?: string | undefined;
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
  /** Schedules `entry` to be written at `dueMs`. */
  | { readonly kind: 'later'; readonly dueMs: number; readonly entry: Entry }
  | { readonly kind: 'clock'; readonly forwardMs: number }
  /** The merchant has accepted the webhook for the given line. */
  | { readonly kind: 'told'; readonly line: number };

export interface Line {
  /** The line number. Numbers start at 1 and have no gaps. */
  readonly n: number;
  readonly atMs: number;
  readonly entry: Entry;
  /** The number of the `later` line that scheduled this entry. */
  readonly of?: number;
}

/** The bank's internal record of a payment. */
export interface Account extends Omit<ProviderPayment, 'url'> {
  readonly madeMs: number;
  readonly changedMs: number;
  readonly notify: readonly string[];
  readonly returnUrl?: string;
  /** The name of the test card that paid. */
  readonly card?: string;
}

interface Due {
  readonly dueMs: number;
  readonly entry: Entry;
}

/** The payment or refund that an idempotency key created, and when. */
interface Used {
  readonly id: string;
  readonly atMs: number;
}

/** The kinds of entry that trigger a webhook, because they can change an order. An opened, declined or pending payment changes no order. */
const HAS_WEBHOOK: ReadonlySet<Entry['kind']> = new Set(['paid', 'closed', 'refunded', 'refund failed']);

export class Book {
  /** Payments by id, in order of creation. */
  readonly accounts = new Map<string, Account>();
  /** The idempotency keys of both payments and refunds. */
  readonly keys = new Map<string, Used>();
  /** Scheduled entries, keyed by the number of the line that scheduled them. */
  readonly due = new Map<number, Due>();
  /** The lines whose webhook has not been accepted yet, each with its payment id. */
  readonly pendingWebhooks = new Map<number, string>();
  forwardMs = 0;
  lines = 0;

  apply({ n, atMs, entry, of }: Line): void {
    if (n !== this.lines + 1) fail(`line ${n} of the ledger follows ${this.lines}`);
    this.lines = n;
    if (of !== undefined) this.due.delete(of);
    if (entry.kind === 'clock') this.forwardMs += entry.forwardMs;
    else if (entry.kind === 'told') this.pendingWebhooks.delete(entry.line);
    else if (entry.kind === 'later') this.due.set(n, entry);
    else {
      this.accounts.set(entry.payment, this.#changed(entry, atMs));
      if (HAS_WEBHOOK.has(entry.kind)) this.pendingWebhooks.set(n, entry.payment);
    }
  }

  account(payment: string): Account {
    return this.accounts.get(payment) ?? fail(`the ledger has no payment ${payment}`);
  }

  #changed(entry: Exclude<Entry, { kind: 'clock' | 'told' | 'later' }>, atMs: number): Account {
    if (entry.kind === 'opened') {
      const { payment: id, order, amount, currency, notify, returnUrl, key } = entry;
      if (key !== undefined) this.keys.set(key, { id, atMs });
      return {
        id,
        order,
        amount,
        currency,
        notify,
        ...(returnUrl !== undefined && { returnUrl }),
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

/** The merchant's balance from a payment: the amount received minus the successful refunds. */
export function balanceOf({ paid, refunds }: Pick<ProviderPayment, 'paid' | 'refunds'>): number {
  const refunded = refunds
    .filter(({ state }) => state === 'made')
    .reduce((sum, { amount }) => sum + amount, 0);
  return (paid?.amount ?? 0) - refunded;
}
