/**
 * Compares the gateway's settings that name buyers with the cluster's record, which the first gateway writes. While they differ, every
 * account would sign in as a new buyer, so the gateway refuses sign-ins until an operator corrects the settings or accepts them.
 */
import { describe } from '../../../env/describe.js';
import { PeriodicTask } from '../../../env/periodic-task.js';
import { LEVEL_OF } from '../../../proto/versions.js';
import {
  acceptNamingCommand,
  differingSettings,
  namingFingerprint,
} from '../../../rules/orders/buyer-naming.js';
import type { Gateway } from '../gateway.js';
import type { OidcSettings } from './identity-provider.js';
import { SignInBlocked } from './sign-in-failure.js';

const POLL_MS = 5_000;
const TIMEOUT = { timeoutMs: 3_000 };

export class NamingGuard {
  readonly #own: string;
  readonly #poller: PeriodicTask;
  /** The cluster's fingerprint as of the last successful read. It is empty if the cluster's level cannot store one. */
  #recorded: string | undefined;

  constructor(
    private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>,
    settings: Pick<OidcSettings, 'issuer' | 'clientId' | 'subjectClaim' | 'nameKey'>,
  ) {
    this.#own = namingFingerprint(settings, settings.nameKey);
    this.#poller = new PeriodicTask(gateway.clock, POLL_MS, () => this.#read());
  }

  start(): void {
    this.#poller.start({ immediately: true });
  }

  async close(): Promise<void> {
    this.#poller.stop();
  }

  /** @throws SignInBlocked unless the settings are known to be the cluster's */
  async check(): Promise<void> {
    if (this.#recorded === undefined) await this.#read();
    const refusal = this.#refusal();
    if (refusal !== undefined) throw refusal;
  }

  #refusal(): SignInBlocked | undefined {
    if (this.#recorded === undefined)
      return new SignInBlocked(
        'the cluster has not confirmed how buyers are named',
        'check that group 0 has a leader: railkv status',
      );
    if (this.#recorded === '' || this.#recorded === this.#own) return undefined;
    return new SignInBlocked(
      `the cluster's buyers were named with another ${differingSettings(this.#own, this.#recorded).join(' and ')}, so they would lose access to their orders`,
      `set the earlier value again; if the change is intended, run ${acceptNamingCommand(this.#own)}`,
    );
  }

  async #read(): Promise<void> {
    const { railkv, log } = this.gateway;
    try {
      const { revision, level = 0, buyerNaming } = await railkv.cluster.describe(TIMEOUT);
      if (revision === 0) return;
      const recorded =
        buyerNaming ??
        (level < LEVEL_OF.buyerNaming ? '' : await railkv.operations.recordBuyerNaming(this.#own, TIMEOUT));
      // A node with an old view may not know the record yet.
      if (recorded === this.#recorded || (recorded === '' && this.#recorded)) return;
      this.#recorded = recorded;
      const refusal = this.#refusal();
      if (refusal !== undefined)
        log.error({ why: refusal.message, next: refusal.next }, 'sign-ins are refused');
    } catch (error) {
      log.debug({ error: describe(error) }, 'the naming of buyers could not be compared');
    }
  }
}
