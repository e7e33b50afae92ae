/** Probes the payment providers, so that `railkv status` can report an outage or wrong credentials before a buyer notices. */
import { describe } from '../../../env/describe.js';
import type { Env, Timer } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { Fault, HasFaults, Worker } from '../services.js';
import type { PaymentProvider } from './provider.js';

/** The time between two probes of a provider without a rate limit, or of an unreachable one. No two probes are closer. */
const PERIOD_MS = 3_000;
/** A provider with a rate limit is probed less often while it responds, because the probes count against the account's quota. */
const RATE_LIMITED_PERIOD_MS = 300_000;
const REFUSED_PERIOD_MS = 15_000;
/** A probe starts a new attempt at this interval, even if earlier attempts are still waiting for their responses. */
const ATTEMPT_INTERVAL_MS = 1_000;
/** A provider is unreachable if this many attempts in a row get no useful response. */
const ATTEMPTS = 5;
/** A watched call that takes longer than this causes a probe. */
const SLOW_MS = 2_000;

/** Probes the providers. `isUnreachable` and `faults` return the latest results without any I/O. */
export class ProviderMonitor implements Worker, HasFaults {
  readonly #probers: readonly Prober[];

  /** @param providers The first one takes new payments. */
  constructor(
    providers: readonly PaymentProvider[],
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#probers = providers.map((provider, at) => new Prober(provider, at === 0, env));
  }

  /**
   * Whether this process cannot reach the provider that takes new payments. It becomes true within 8 s after an outage begins. For a
   * provider with a rate limit, that time counts from the first watched call that fails or is slow.
   */
  get isUnreachable(): boolean {
    return this.#probers[0]?.fault()?.kind === 'provider-unreachable';
  }

  start(): void {
    for (const prober of this.#probers) prober.start();
  }

  async stop(): Promise<void> {
    for (const prober of this.#probers) prober.stop();
  }

  /** Probes every provider as early as the minimum interval allows. */
  probeSoon(): void {
    for (const prober of this.#probers) prober.probeSoon();
  }

  /** Awaits work that calls a provider, and causes a probe if the work is slow, or fails in a way that a provider may have caused. */
  async watch<T>(work: Promise<T>): Promise<T> {
    if (!this.#probers.some((prober) => prober.isResting)) return await work;
    const slow = this.env.clock.after(SLOW_MS, () => this.probeSoon());
    try {
      return await work;
    } catch (error) {
      if (!(error instanceof RailkvError) || isOutage(error)) this.probeSoon();
      throw error;
    } finally {
      slow.cancel();
    }
  }

  faults(): readonly Fault[] {
    return this.#probers.flatMap((prober) => prober.fault() ?? []);
  }
}

class Prober {
  /** True while the next probe is further away than the minimum interval. */
  isResting = false;
  #fault: Fault | undefined;
  /** Starts the next attempt or the next probe. */
  #timer: Timer | undefined;
  /** Identifies the probe in progress, so that a late response to an earlier probe is ignored. */
  #probe = 0;
  /** When the last probe ended, on the monotonic clock. */
  #endedMs = 0;

  constructor(
    private readonly provider: PaymentProvider,
    private readonly takesPayments: boolean,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {}

  start(): void {
    this.isResting = false;
    const probe = this.#probe;
    const limitS = (ATTEMPTS * ATTEMPT_INTERVAL_MS) / 1_000;
    let failure: unknown = new RailkvError('SERVER_BUSY', `there was no response within ${limitS} s`);
    const attempt = (left: number): void => {
      this.#timer = this.env.clock.after(ATTEMPT_INTERVAL_MS, () =>
        left > 1 ? attempt(left - 1) : this.#end(probe, failure),
      );
      this.provider.probe().then(
        () => this.#end(probe, undefined),
        (error: unknown) => {
          if (!isBusy(error)) this.#end(probe, error);
          else if (isOutage(error)) failure = error;
          // A rate limit is no outage, but it does not show the end of one either, because this process enforces the limit too.
          else if (this.#fault === undefined) this.#end(probe, undefined);
        },
      );
    };
    attempt(ATTEMPTS);
  }

  stop(): void {
    this.#probe += 1;
    this.isResting = false;
    this.#timer?.cancel();
  }

  probeSoon(): void {
    if (!this.isResting) return;
    this.stop();
    const { clock } = this.env;
    this.#timer = clock.after(Math.max(0, this.#endedMs + PERIOD_MS - clock.monotonicMs()), () =>
      this.start(),
    );
  }

  fault(): Fault | undefined {
    const refusal = this.provider.refusal?.();
    if (this.#fault !== undefined || refusal === undefined) return this.#fault;
    return refusalOf(this.provider.name, 'some payments or refunds fail', refusal);
  }

  /** @param error Undefined if the probe has succeeded. */
  #end(probe: number, error: unknown): void {
    if (probe !== this.#probe) return;
    this.stop();
    const { name, callsPerSecond } = this.provider;
    const { clock, log } = this.env;
    const fault = error === undefined ? undefined : faultOf(name, this.takesPayments, error);
    if (fault !== undefined && this.#fault === undefined)
      log.warn({ provider: name, cause: fault.cause }, 'payment provider probe failed');
    this.#fault = fault;
    this.#endedMs = clock.monotonicMs();
    this.isResting = callsPerSecond !== undefined && !isBusy(error);
    const restMs = fault === undefined ? RATE_LIMITED_PERIOD_MS : REFUSED_PERIOD_MS;
    this.#timer = clock.after(this.isResting ? restMs : PERIOD_MS, () => this.start());
  }
}

const isBusy = (error: unknown): error is RailkvError =>
  error instanceof RailkvError && error.reason === 'SERVER_BUSY';

/** An error that names a delay comes from a rate limit or a pending refund, and not from an outage. */
const isOutage = (error: RailkvError): boolean => isBusy(error) && error.retryAfterMs === 0;

const settingsOf = (name: string): string =>
  name === 'sandbox' ? 'services.bank' : `services.payments.${name}`;

function faultOf(name: string, takesPayments: boolean, error: unknown): Fault {
  const effect = takesPayments ? 'buyers cannot pay and refunds wait' : 'refunds of its payments wait';
  if (!isBusy(error)) return refusalOf(name, effect, describe(error));
  return {
    kind: 'provider-unreachable',
    cause: `the payment provider ${name} is unavailable, so ${effect}: ${describe(error)}`,
    next: `check that the provider is running, and that the services can reach the address in ${settingsOf(name)}`,
  };
}

const refusalOf = (name: string, effect: string, why: string): Fault => ({
  kind: 'provider-refuses',
  cause: `the payment provider ${name} rejects the services' calls, so ${effect}: ${why}`,
  next: `check the account's permissions and settings at the provider, or correct ${settingsOf(name)} and restart the services`,
});
