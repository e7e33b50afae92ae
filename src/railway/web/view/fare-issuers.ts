/**
 * Tracks which fares and transfer rules the service processes have. Fares stay in force while any process has them, so two processes
 * with different files cause no reloads, and neither does a restart with the same files.
 */
import type { FareTables } from '../../../client/index.js';
import { type TransferRules, transferRulesFrom } from '../../sales/rules/transfer-rules.js';

const MISSED_CHECKS_MAX = 256;

interface Issuer {
  readonly version: number;
  /** The hash of the process's fares. */
  readonly edition: string;
  readonly rulesText: string | undefined;
  /** The number of checks that had succeeded when the process last responded. */
  readonly check: number;
}

export class FareIssuers {
  readonly #issuers = new Map<string, Issuer>();
  #editions: ReadonlySet<string> = new Set();
  #rules: { readonly text: string; readonly rules: TransferRules } | undefined;
  #checks = 0;

  get transferRules(): TransferRules | undefined {
    return this.#rules?.rules;
  }

  isInForce(edition: string): boolean {
    return this.#editions.has(edition);
  }

  /** @returns True if an earlier edition, or that of the response, is no longer in force. */
  record(response: FareTables): boolean {
    const { issuer, version, contentHash: edition, transfers } = response;
    const known = this.#issuers.get(issuer);
    if (version >= (known?.version ?? 0)) {
      const rulesText = transfers ? JSON.stringify(transfers) : known?.rulesText;
      this.#issuers.set(issuer, {
        version,
        edition,
        rulesText,
        check: this.#checks,
      });
    }
    if (transfers !== undefined) this.#checked(transfers);
    const before = [...this.#editions, edition];
    this.#editions = new Set([...this.#issuers.values()].map((each) => each.edition));
    return before.some((each) => !this.isInForce(each));
  }

  /**
   * The SDK asks the processes in turn, so a process that has missed two turns is gone. Checks are counted instead of time, because
   * nothing may expire while no process responds.
   */
  #checked(transfers: NonNullable<FareTables['transfers']>): void {
    this.#checks += 1;
    const missedMax = Math.min(MISSED_CHECKS_MAX, 2 * this.#issuers.size);
    for (const [name, { check }] of this.#issuers)
      if (this.#checks - check > missedMax) this.#issuers.delete(name);
    const kept = this.#rules;
    if (kept === undefined || ![...this.#issuers.values()].some(({ rulesText }) => rulesText === kept.text))
      this.#rules = { text: JSON.stringify(transfers), rules: transferRulesFrom(transfers) };
  }
}
