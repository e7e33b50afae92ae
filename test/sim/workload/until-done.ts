/** How workloads deal with failing calls: they retry the setup steps until those succeed, and try other calls once. */
import { RailkvError } from '../../../src/proto/errors.js';
import type { World } from '../world.js';

const AGAIN_MS = 500;

export async function untilDone(world: World, call: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      await call();
      return;
    } catch {
      await pause(world, AGAIN_MS);
    }
  }
}

export const pause = (world: Pick<World, 'after'>, ms: number): Promise<void> =>
  new Promise((resolve) => world.after(ms, resolve));

/** @returns undefined if the cluster refuses the call or does not respond */
export async function attempt<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof RailkvError) return undefined;
    throw error;
  }
}

/**
 * Retries a call until its outcome is certain.
 * @returns undefined if the call was rejected
 */
export async function untilCertain<T>(world: World, call: () => Promise<T>): Promise<T | undefined> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED') return undefined;
      await pause(world, 200);
    }
  }
}

export function reasonOf(error: unknown): string {
  if (error instanceof RailkvError) return error.reason;
  throw error;
}
