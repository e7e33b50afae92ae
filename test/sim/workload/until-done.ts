/** Retries until success, for the setup steps that a simulation needs before it can begin. */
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

export const pause = (world: World, ms: number): Promise<void> =>
  new Promise((resolve) => world.after(ms, resolve));
