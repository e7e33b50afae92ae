/** The SDK's environment on Node: the real clocks, and cryptographic randomness that is suitable for request ids. */
import { randomFillSync } from 'node:crypto';
import { silentLogger, type Timer } from '../../env/env.js';
import type { ClientEnv } from '../options.js';

/** Random numbers are generated in batches, to make fewer system calls. */
const POOL_NUMBERS = 256;

/** The longest delay that setTimeout supports, about 24 days. It turns a longer delay, including Infinity, into 1 ms. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** Waits in several steps if the delay is too long for one. */
function after(delayMs: number, callback: () => void): Timer {
  let timer = start(delayMs);
  function start(leftMs: number): NodeJS.Timeout {
    return leftMs > DELAY_MS_MAX
      ? setTimeout(() => {
          const next = start(leftMs - DELAY_MS_MAX);
          timer = timer.hasRef() ? next : next.unref();
        }, DELAY_MS_MAX)
      : setTimeout(callback, leftMs);
  }
  return {
    cancel: () => clearTimeout(timer),
    unref: () => {
      timer.unref();
    },
  };
}

export function nodeEnv(): ClientEnv {
  const pool = new Uint32Array(POOL_NUMBERS);
  let next = POOL_NUMBERS;
  return {
    clock: {
      wallMs: () => Date.now(),
      monotonicMs: () => performance.now(),
      after,
      soon: (callback) => {
        setImmediate(callback);
      },
    },
    random: {
      next: () => {
        if (next === POOL_NUMBERS) {
          randomFillSync(pool);
          next = 0;
        }
        const drawn = pool[next] ?? 0;
        next += 1;
        return drawn / 2 ** 32;
      },
    },
    log: silentLogger,
  };
}
