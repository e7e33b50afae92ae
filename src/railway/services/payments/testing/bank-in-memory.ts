/** A sandbox bank for tests that needs no disk or socket, together with a provider that calls it. */
import type { Clock } from '../../../../env/env.js';
import { seededRandom } from '../../../../env/seeded-random.js';
import type { HttpRequest, HttpResponse, HttpSend } from '../../http-exchange.js';
import { Bank } from '../sandbox/bank.js';
import { BankApi, CUT } from '../sandbox/bank-api.js';
import { type FaultProfile, noFaults } from '../sandbox/fault-profile.js';
import { readLedger } from '../sandbox/ledger-lines.js';
import { SandboxProvider } from '../sandbox/sandbox-provider.js';
import { WebhookSender } from '../sandbox/webhook-sender.js';

export const SECRET = 'whsec_c2FuZGJveC1iYW5rLWluLXRlc3Rz';

export class BankInMemory {
  /** The contents of the simulated ledger file. */
  ledger = '';
  readonly provider: SandboxProvider;
  bank: Bank;
  #api: BankApi;
  /** Increases with each restart. */
  #generation = 0;

  constructor(
    private readonly clock: Clock,
    /** Receives the bank's webhooks. */
    private readonly shop: HttpSend = () => Promise.reject(new Error('no shop listens')),
    private readonly faults: FaultProfile = noFaults,
  ) {
    const send: HttpSend = (request) => this.call(request);
    const options = { address: 'http://bank', secret: SECRET, notify: ['http://shop/webhooks/sandbox'] };
    this.provider = new SandboxProvider(options, send, clock);
    [this.bank, this.#api] = this.#started();
  }

  /** Restarts the bank from its ledger, as after kill -9. */
  restart(): void {
    this.bank.stop();
    [this.bank, this.#api] = this.#started();
  }

  async call(request: HttpRequest): Promise<HttpResponse> {
    const api = this.#api;
    const answer = await api.answer(request);
    if (answer === CUT || api !== this.#api) throw new Error('the connection ended');
    return answer;
  }

  /** Pays with a test card, as `railkv pay` does. */
  async pay(payment: string, card = 'good'): Promise<HttpResponse> {
    const headers = { accept: 'application/json' };
    return await this.call({
      method: 'POST',
      url: `http://bank/pay/${payment}`,
      headers,
      body: `card=${card}`,
    });
  }

  #started(): [Bank, BankApi] {
    const { book } = readLedger(Buffer.from(this.ledger));
    this.#generation += 1;
    const generation = this.#generation;
    const journal = {
      append: (text: string) => {
        if (generation === this.#generation) this.ledger += text; // A crashed instance must not write.
      },
      synced: () => Promise.resolve(),
    };
    const bank = new Bank(book, journal, { clock: this.clock, random: seededRandom(book.lines + 1) });
    const sender = new WebhookSender(this.shop, SECRET, this.clock, this.faults, (line) =>
      bank.webhookDelivered(line),
    );
    bank.begin((line, account) => sender.schedule(line, account));
    return [bank, new BankApi(bank, SECRET, this.faults, this.clock, () => 'http://bank')];
  }
}
