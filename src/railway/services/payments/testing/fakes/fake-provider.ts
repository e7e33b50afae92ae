/**
 * The common part of the servers that imitate Stripe and Alipay for tests: state, a rate limit, injected faults and the delivery of
 * webhooks. A fake listens on the loopback interface only, and the provider's real SDK talks to it.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../../../../../env/env.js';
import type { HttpRequest, HttpResponse, HttpSend } from '../../../http-exchange.js';
import type { ProviderPayment, ProviderRefund } from '../../provider.js';
import { CUT } from '../../sandbox/bank-api.js';
import { listen } from '../../sandbox/main/http-listener.js';

/** A payment as a fake records it. Audits compare orders with these records, and not with what an adapter reports. */
export interface FakeAccount extends Pick<ProviderPayment, 'id' | 'order' | 'amount' | 'currency'> {
  state: ProviderPayment['state'];
  paid?: NonNullable<ProviderPayment['paid']>;
  refunds: { -readonly [Field in keyof ProviderRefund]: ProviderRefund[Field] }[];
  /** The test card that paid. */
  card?: string;
  /** The time at which the test card's delayed effect is due, such as a late payment or a refund that fails later. */
  dueMs?: number | undefined;
}

/**
 * A fault in one API call. `lost` executes the call and drops the response. A number returns an error response with that HTTP
 * status, and does not execute the call.
 */
export type InjectedFault = 'lost' | 'lock_timeout' | number;

export interface FakeOptions {
  readonly clock: Clock;
  /** Delivers webhooks. */
  readonly send: HttpSend;
  /** The folder in which the state survives a kill. If it is absent, the state is kept only in memory. */
  readonly directory?: string;
  /** Chooses the fault, if any, for each call of the API. */
  readonly fault?: () => InjectedFault | undefined;
}

const WEBHOOK_TRIES = 20;
const WEBHOOK_RETRY_MS = 2_000;

/** A map that appends each change to a file, so that it survives a kill. Without a folder, it is kept only in memory. */
export class Table<Row> {
  readonly rows = new Map<string, Row>();
  readonly #path: string | undefined;

  constructor(directory: string | undefined, name: string) {
    this.#path = directory && join(directory, `${name}.jsonl`);
    if (this.#path === undefined || !existsSync(this.#path)) return;
    for (const line of readFileSync(this.#path, 'utf8').split('\n').slice(0, -1))
      this.rows.set(...(JSON.parse(line) as [string, Row]));
  }

  set(key: string, row: Row): void {
    this.rows.set(key, row);
    if (this.#path !== undefined) appendFileSync(this.#path, `${JSON.stringify([key, row])}\n`);
  }
}

export const accountsIn = <Account extends FakeAccount>(directory: string | undefined): Table<Account> =>
  new Table(directory, 'accounts');

export const json = (status: number, value: unknown, headers: Record<string, string> = {}): HttpResponse => ({
  status,
  headers: { 'content-type': 'application/json', ...headers },
  body: JSON.stringify(value),
});

export abstract class FakeProvider<Account extends FakeAccount = FakeAccount> {
  address = '';
  readonly accounts: Table<Account>;
  /** The faults to inject into the next API calls, in order. */
  readonly faults: (InjectedFault | undefined)[] = [];
  /** The rate limit. Calls beyond this number within one second get status 429. */
  callsPerSecond = Number.POSITIVE_INFINITY;
  /** A call that matches this pattern, as in `GET /v1/refunds`, gets status 403 for lack of a permission. */
  denied: RegExp | undefined;
  /** The number of calls of the API so far. */
  calls = 0;
  #window = { second: 0, calls: 0 };

  constructor(protected readonly options: FakeOptions) {
    this.accounts = accountsIn(options.directory);
  }

  /** Starts listening, and returns the function that stops it. */
  async listen(port = 0): Promise<() => void> {
    const { server, port: bound } = await listen('127.0.0.1', port, async (request) => this.#answer(request));
    this.address = `http://127.0.0.1:${bound}`;
    return () => server.close().closeAllConnections();
  }

  /** Brings the delayed effects of test cards forward, for one payment or for all. */
  forward(ms: number, payment?: string): void {
    for (const account of this.accounts.rows.values())
      if (account.dueMs !== undefined && (payment ?? account.id) === account.id) account.dueMs -= ms;
    this.#runDue();
  }

  /** Handles a call of the merchant API. */
  protected abstract api(request: HttpRequest, url: URL): HttpResponse;
  /** Handles a buyer who opens a payment link. With a card the buyer also pays. */
  protected abstract page(url: URL, card: string | undefined): HttpResponse;
  /** Builds an error response in the provider's format. */
  protected abstract error(status: number, code: string, message: string): HttpResponse;
  /** Applies the delayed effect of an account's card. */
  protected abstract due(account: Account): void;

  protected save(account: Account): void {
    this.accounts.set(account.id, account);
  }

  /** Posts a webhook, and repeats it until `isAccepted` is satisfied with the response. */
  protected post(
    request: () => HttpRequest,
    isAccepted: (response: HttpResponse) => boolean,
    tries = 1,
  ): void {
    const retry = (): void => {
      if (tries < WEBHOOK_TRIES)
        this.options.clock.after(WEBHOOK_RETRY_MS, () => this.post(request, isAccepted, tries + 1));
    };
    this.options.send(request()).then((response) => isAccepted(response) || retry(), retry);
  }

  #answer(request: HttpRequest): HttpResponse | typeof CUT {
    const url = new URL(request.url, this.address);
    this.#runDue();
    if (url.pathname === '/clock') {
      this.forward((JSON.parse(request.body) as { forwardMs: number }).forwardMs);
      return json(200, {});
    }
    if (!/^\/v\d\//.test(url.pathname))
      return this.page(url, new URLSearchParams(request.body).get('card') ?? undefined);
    this.calls += 1;
    const second = Math.floor(this.options.clock.wallMs() / 1_000);
    this.#window = { second, calls: second === this.#window.second ? this.#window.calls + 1 : 1 };
    const fault =
      this.#window.calls > this.callsPerSecond ? 429 : (this.faults.shift() ?? this.options.fault?.());
    if (fault === 'lock_timeout') return this.error(429, fault, 'another request has locked the object');
    if (typeof fault === 'number') return this.error(fault, 'injected', 'an injected fault');
    if (this.denied?.test(`${request.method} ${url.pathname}`))
      return this.error(403, 'insufficient-isv-permissions', 'the key lacks a permission');
    const response = this.api(request, url);
    return fault === 'lost' ? CUT : response;
  }

  #runDue(): void {
    const nowMs = this.options.clock.wallMs();
    for (const account of this.accounts.rows.values()) {
      if (account.dueMs === undefined || account.dueMs > nowMs) continue;
      account.dueMs = undefined;
      this.due(account);
      this.save(account);
    }
  }
}
