/** Remembers the calls that a provider has refused because of the account, so that `railkv status` can report them. */
import type { Clock } from '../../../env/env.js';

/** How long a refusal is reported if its kind of call is not made again. It exceeds the period of reconciliation. */
const KEPT_MS = 15 * 60_000;

/** Providers grant permissions for each kind of call, so only a successful call of the same kind ends a refusal. */
export class RefusedCalls {
  readonly #refusals = new Map<string, { readonly why: string; readonly atMs: number }>();

  constructor(private readonly clock: Clock) {}

  refused(call: string, why: string): void {
    this.#refusals.set(call, { why, atMs: this.clock.monotonicMs() });
  }

  accepted(call: string): void {
    this.#refusals.delete(call);
  }

  /** Describes one refusal that has not ended. */
  current(): string | undefined {
    for (const [call, { why, atMs }] of this.#refusals)
      if (this.clock.monotonicMs() - atMs < KEPT_MS) return `${call}: ${why}`;
    return undefined;
  }
}
