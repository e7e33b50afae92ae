/**
 * Lets a call move on to another service process while a slow attempt continues (request hedging). The slow attempt is not given a
 * short timeout instead, because the process would then abandon the order at that timeout, although it may only be waiting for a
 * leader. Its success still completes the call. Its error is ignored, because a later attempt may succeed.
 */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';

/** The attempts of one call. */
export class Hedging<R> {
  #succeeded: { readonly response: R } | undefined;
  #resolveLatest: (response: R) => void = () => {};
  readonly #sent: Promise<void>[] = [];

  /** @param mayLeave Called when an attempt has taken `afterMs`. If it returns false, the call keeps waiting for that attempt. */
  constructor(
    private readonly clock: Clock,
    private readonly afterMs: number,
    private readonly mayLeave: (address: string) => boolean,
  ) {}

  /**
   * Makes an attempt, and resolves with the first success of this attempt or an earlier one.
   * @param isHedged False if the call must wait for this attempt, however long it takes.
   * @throws RailkvError UNREACHABLE if the attempt is left behind and may still take effect, or the error of this attempt.
   */
  attempt(address: string, isHedged: boolean, send: () => Promise<R>): Promise<R> {
    if (this.#succeeded !== undefined) return Promise.resolve(this.#succeeded.response);
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        if (this.#succeeded === undefined && this.mayLeave(address))
          reject(
            new RailkvError(
              'UNREACHABLE',
              `${address} did not respond within ${Math.round(this.afterMs)} ms`,
            ),
          );
      };
      const timer = isHedged ? this.clock.after(this.afterMs, leave) : undefined;
      this.#resolveLatest = resolve;
      const sent = send().then(
        (response) => {
          timer?.cancel();
          this.#succeeded = { response };
          this.#resolveLatest(response);
        },
        (error: Error) => {
          timer?.cancel();
          reject(error);
        },
      );
      this.#sent.push(sent);
    });
  }

  /**
   * Waits for the attempts that were left behind, and resolves with the first success.
   * @throws `error` once all of them have failed.
   */
  earlierSuccess(error: Error): Promise<R> {
    if (this.#succeeded !== undefined) return Promise.resolve(this.#succeeded.response);
    return new Promise((resolve, reject) => {
      this.#resolveLatest = resolve;
      void Promise.all(this.#sent).then(() => reject(error));
    });
  }
}
