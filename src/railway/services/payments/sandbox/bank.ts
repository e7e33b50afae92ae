/**
 * The logic of the sandbox bank. Payments and refunds are entries in an append-only ledger, and each response waits until the
 * state that it reports is on disk.
 */

import type { Env, Timer } from '../../../../env/env.js';
import { HOUR_MS } from '../../../../rules/dates.js';
import type { PaidOrder } from '../provider.js';
import type { Account, Book, Entry, Line } from './book.js';
import { balanceOf } from './book.js';
import { type Card, cardOf } from './cards.js';
import { writeLine } from './ledger-lines.js';

/** Stores the ledger's lines. A failed write terminates the process. */
export interface Journal {
  append(text: string): void;
  /** Resolves once everything appended so far is on disk. */
  synced(): Promise<void>;
}

export interface NewPayment {
  readonly order: PaidOrder;
  readonly amount: number;
  readonly currency: string;
  readonly key: string;
  readonly notify: readonly string[];
  readonly returnUrl?: string | undefined;
}

/** The bank rejected a request. */
export class BankRefusal extends Error {
  override readonly name = 'BankRefusal';
  constructor(
    readonly code: 'NO_SUCH_PAYMENT' | 'KEY_REUSED' | 'CANNOT_PAY' | 'CANNOT_REFUND' | 'INVALID_REQUEST',
    message: string,
  ) {
    super(message);
  }
}

/** Called for each ledger line that needs a webhook, once the line is on disk. */
export type Listener = (line: number, account: Account) => void;

/** Idempotency keys expire after this time, as they do at Stripe. The same key then creates a new payment. */
export const KEY_LIFE_MS = 24 * HOUR_MS;
/** An unpaid payment closes automatically after this time. */
const OPEN_MS_MAX = 24 * HOUR_MS;
const PAGE_MAX = 1_000;

export class Bank {
  #timer: Timer | undefined;
  #listener: Listener = () => {};

  constructor(
    private readonly book: Book,
    private readonly journal: Journal,
    private readonly env: Pick<Env, 'clock' | 'random'>,
  ) {}

  /** Resumes after the ledger has been replayed: it resends undelivered webhooks and runs scheduled entries. */
  begin(listener: Listener): void {
    this.#listener = listener;
    for (const [line, payment] of this.book.pendingWebhooks) listener(line, this.book.account(payment));
    this.#runScheduled();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#listener = () => {};
  }

  /** The bank's time, which `forward` can move ahead of the wall clock. */
  get nowMs(): number {
    return this.env.clock.wallMs() + this.book.forwardMs;
  }

  async open({ key, ...asked }: NewPayment): Promise<Account> {
    const used = this.#used(key);
    if (used !== undefined) {
      const known = this.#account(used);
      const same =
        known.amount === asked.amount &&
        known.currency === asked.currency &&
        known.order.reference === asked.order.reference;
      if (!same) throw new BankRefusal('KEY_REUSED', `the key ${key} was used for another payment`);
      return await this.#answer(known.id);
    }
    const payment = this.#newId('pay');
    this.#write({ kind: 'opened', payment, key, ...asked });
    return await this.#answer(payment);
  }

  async get(payment: string): Promise<Account> {
    return await this.#answer(payment);
  }

  async close(payment: string): Promise<Account> {
    if (this.#account(payment).state === 'open') this.#write({ kind: 'closed', payment });
    return await this.#answer(payment);
  }

  async pay(payment: string, cardName: string): Promise<Account> {
    const { state } = this.#account(payment);
    if (state !== 'open') throw new BankRefusal('CANNOT_PAY', WHY_NOT[state]);
    this.#charge(payment, cardName, cardOf(cardName));
    return await this.#answer(payment);
  }

  async refund(payment: string, amount: number, key: string): Promise<Account> {
    const account = this.#account(payment);
    if (account.refunds.some((refund) => refund.key === key) && this.#used(key) !== undefined)
      return await this.#answer(payment);
    const left = balanceOf(account);
    if (amount > left)
      throw new BankRefusal('CANNOT_REFUND', `${amount} cannot go back: ${left} is left of this payment`);
    const refund = this.#newId('ref');
    const line = this.#write({ kind: 'refunded', payment, refund, key, amount });
    const failsMs = cardOf(account.card ?? '').refundFailsMs;
    if (failsMs !== undefined && account.refunds.length === 0)
      this.#later(line.atMs + failsMs, {
        kind: 'refund failed',
        payment,
        refund,
        failure: 'the account of the payer is closed',
      });
    return await this.#answer(payment);
  }

  /**
   * Returns one page of the payments that changed since `sinceMs`, in order of creation.
   * @param after The id of the last payment on the previous page.
   */
  async list(sinceMs: number, after = ''): Promise<readonly Account[]> {
    await this.journal.synced();
    const page: Account[] = [];
    let isPast = after === '';
    for (const account of this.book.accounts.values()) {
      if (isPast && account.changedMs >= sinceMs) page.push(this.#asOfNow(account));
      if (page.length === PAGE_MAX) break;
      isPast ||= account.id === after;
    }
    return page;
  }

  /** Advances the bank's clock, and runs the scheduled entries that become due. */
  async forward(forwardMs: number): Promise<number> {
    this.#write({ kind: 'clock', forwardMs });
    this.#runScheduled();
    await this.journal.synced();
    return this.nowMs;
  }

  /**
   * Records that the merchant accepted the webhook for a ledger line. The write is not awaited, because a crash would only repeat
   * the webhook.
   */
  webhookDelivered(line: number): void {
    if (this.book.pendingWebhooks.has(line)) this.#write({ kind: 'told', line });
  }

  #charge(payment: string, name: string, card: Card): void {
    const { amount, currency, order } = this.#account(payment);
    if (card.declined !== undefined) {
      this.#write({ kind: 'declined', payment, card: name });
      return;
    }
    const paid: Entry = {
      kind: 'paid',
      payment,
      card: name,
      amount: Math.max(0, amount - (card.less ?? 0)),
      currency: card.currency ?? currency,
    };
    if (card.decidesMs !== undefined) {
      this.#write({ kind: 'pending', payment, card: name });
      this.#later(this.nowMs + card.decidesMs, paid);
    } else if (card.lateMs !== undefined) this.#later(this.nowMs + card.lateMs, paid);
    else this.#write(paid);
    if (card.chargedTwice !== true) return;
    const again = this.#newId('pay');
    this.#write({
      kind: 'opened',
      payment: again,
      order,
      amount,
      currency,
      notify: this.#account(payment).notify,
    });
    this.#write({ ...paid, payment: again });
  }

  #account(payment: string): Account {
    const account = this.book.accounts.get(payment);
    if (account === undefined) throw new BankRefusal('NO_SUCH_PAYMENT', `there is no payment ${payment}`);
    return this.#asOfNow(account);
  }

  #asOfNow(account: Account): Account {
    const isOver = account.state === 'open' && this.nowMs - account.madeMs >= OPEN_MS_MAX;
    return isOver ? { ...account, state: 'closed' } : account;
  }

  async #answer(payment: string): Promise<Account> {
    const account = this.#account(payment);
    await this.journal.synced();
    return account;
  }

  /** Returns the id of the payment or refund that an idempotency key created, unless the key has expired. */
  #used(key: string): string | undefined {
    const used = this.book.keys.get(key);
    return used !== undefined && this.nowMs - used.atMs < KEY_LIFE_MS ? used.id : undefined;
  }

  #newId(kind: string): string {
    const part = (): string =>
      Math.floor(this.env.random.next() * 36 ** 8)
        .toString(36)
        .padStart(8, '0');
    return `${kind}_${part()}${part()}`;
  }

  #later(dueMs: number, entry: Entry): void {
    this.#write({ kind: 'later', dueMs, entry });
    this.#runScheduled();
  }

  /** Writes the scheduled entries that are due, and sets a timer for the next one. */
  #runScheduled(): void {
    this.#timer?.cancel();
    const due = [...this.book.due].sort(([, a], [, b]) => a.dueMs - b.dueMs);
    for (const [line, { dueMs, entry }] of due) {
      const waitMs = dueMs - this.nowMs;
      if (waitMs > 0) {
        this.#timer = this.env.clock.after(Math.min(waitMs, HOUR_MS), () => this.#runScheduled());
        return;
      }
      this.#write(entry, line);
    }
  }

  #write(entry: Entry, of?: number): Line {
    const line: Line = { n: this.book.lines + 1, atMs: this.nowMs, entry, ...(of !== undefined && { of }) };
    this.book.apply(line);
    this.journal.append(writeLine(line));
    const payment = this.book.pendingWebhooks.get(line.n);
    if (payment !== undefined)
      void this.journal.synced().then(() => this.#listener(line.n, this.book.account(payment)));
    return line;
  }
}

const WHY_NOT = {
  pending: 'a card is already being processed for this payment',
  paid: 'this payment is already paid',
  closed: 'this payment is closed: the time to pay is over',
} as const;
