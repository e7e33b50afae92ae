/** Probes the payment providers, so that `railkv status` can report an outage or wrong credentials before a buyer notices. */
import { describe } from '../../env/describe.js';
import type { Env, Timer } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { Fault, HasFaults, Worker } from '../services.js';
import type { PaymentProvider } from './provider.js';
import { withRetries } from './provider-calls.js';

const PERIOD_MS = 15_000;
/** A provider with a rate limit is probed less often while it works, because the probes count against the account's quota. */
const RATE_LIMITED_PERIOD_MS = 300_000;

interface Probed {
  readonly provider: PaymentProvider;
  /** When the next probe is due, on the monotonic clock. It is infinite while a probe is in progress. */
  dueMs: number;
  fault?: Fault | undefined;
}

export class ProviderMonitor implements Worker, HasFaults {
  readonly #probed: readonly Probed[];
  #timer: Timer | undefined;

  /** @param providers The first one takes new payments. */
  constructor(
    providers: readonly PaymentProvider[],
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#probed = providers.map((provider) => ({ provider, dueMs: 0 }));
  }

  start(): void {
    const { clock } = this.env;
    for (const each of this.#probed) if (each.dueMs <= clock.monotonicMs()) void this.#probe(each);
    this.#timer = clock.after(PERIOD_MS, () => this.start());
  }

  async stop(): Promise<void> {
    this.#timer?.cancel();
  }

  /** Makes the next round probe every provider. */
  probeSoon(): void {
    for (const each of this.#probed) if (Number.isFinite(each.dueMs)) each.dueMs = 0;
  }

  faults(): readonly Fault[] {
    return this.#probed.flatMap(({ fault }) => fault ?? []);
  }

  async #probe(probed: Probed): Promise<void> {
    const { provider } = probed;
    const { clock, log } = this.env;
    probed.dueMs = Number.POSITIVE_INFINITY;
    const fault = await withRetries(clock, () => provider.probe()).then(
      () => undefined,
      (error: unknown) => faultOf(provider.name, probed === this.#probed[0], error),
    );
    if (fault !== undefined && probed.fault === undefined)
      log.warn({ provider: provider.name, cause: fault.cause }, 'payment provider probe failed');
    probed.fault = fault;
    const mayRest = fault === undefined && provider.callsPerSecond !== undefined;
    probed.dueMs = mayRest ? clock.monotonicMs() + RATE_LIMITED_PERIOD_MS : 0;
  }
}

function faultOf(name: string, takesPayments: boolean, error: unknown): Fault {
  const effect = takesPayments ? 'buyers cannot pay and refunds wait' : 'refunds of its payments wait';
  const settings = name === 'sandbox' ? 'services.bank' : `services.payments.${name}`;
  return error instanceof RailkvError && error.reason === 'SERVER_BUSY'
    ? {
        kind: 'provider-unreachable',
        cause: `the payment provider ${name} is unavailable, so ${effect}: ${describe(error)}`,
        next: `check that the provider is running, and that the services can reach the address in ${settings}`,
      }
    : {
        kind: 'provider-refuses',
        cause: `the payment provider ${name} rejects the services' calls, so ${effect}: ${describe(error)}`,
        next: `correct the credentials in ${settings}, and restart the services`,
      };
}
