/** Repeats the failed reads and deletions of a target, so that a short outage does not end a restore. */
import { backoffMs } from '../../../env/backoff.js';
import type { Clock } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import { type Listed, type Target, TargetUnusable } from './target.js';

/** The commands that read a backup repeat each request for this long after its first failure. */
export const READ_RETRY_MS = 300_000;
const PAUSE_MS = { min: 250, max: 4_000 };

export interface RetryOptions {
  readonly clock: Clock;
  /** How long one request is repeated after its first failure. */
  readonly forMs: number;
  /** Called before each pause. */
  readonly onWait?: (error: unknown, leftMs: number) => void;
}

/** `create` is not repeated, because only its caller can distinguish its own earlier attempt from another writer. */
export function retryingTarget(target: Target, { clock, forMs, onWait }: RetryOptions): Target {
  const closed = new AbortController();

  /** Returns a function that waits after each failure of one request, or throws that failure. */
  function newBackoff(): (error: unknown) => Promise<void> {
    const endMs = clock.monotonicMs() + forMs;
    let pauses = 0;
    return async (error) => {
      const leftMs = endMs - clock.monotonicMs();
      if (closed.signal.aborted || leftMs <= 0 || (error instanceof TargetUnusable && error.isPermanent))
        throw error;
      onWait?.(error, leftMs);
      await sleep(clock, Math.min(backoffMs(PAUSE_MS.min, PAUSE_MS.max, pauses), leftMs), closed.signal);
      if (closed.signal.aborted) throw error;
      pauses += 1;
    };
  }

  async function retry<Result>(attempt: () => Promise<Result>): Promise<Result> {
    for (let backoff: ReturnType<typeof newBackoff> | undefined; ;)
      try {
        return await attempt();
      } catch (error) {
        backoff ??= newBackoff();
        await backoff(error);
      }
  }

  async function* list(folder: string, after?: string): AsyncGenerator<Listed> {
    let rest: TargetUnusable['rest'] = () => target.list(folder, after);
    for (let backoff: ReturnType<typeof newBackoff> | undefined; rest !== undefined;)
      try {
        for await (const entry of rest()) {
          // Starting again would now list names twice.
          rest = undefined;
          backoff = undefined;
          yield entry;
        }
        return;
      } catch (error) {
        if (error instanceof TargetUnusable) rest = error.rest ?? rest;
        if (rest === undefined) throw error;
        backoff ??= newBackoff();
        await backoff(error);
      }
  }

  return {
    name: target.name,
    create: (name, bytes) => target.create(name, bytes),
    get: (name) => retry(() => target.get(name)),
    list,
    delete: (names) => retry(() => target.delete(names)),
    close(): void {
      closed.abort();
      target.close();
    },
  };
}
