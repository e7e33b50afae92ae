/**
 * The state of a waiting room's queue, and its transitions. It is one JSON value in the key-value store, which any service
 * process may advance by compare-and-set, so the queue needs no leader.
 *
 * Buyers are admitted at a rate per second, regardless of whether earlier buyers have finished. A buyer who has left therefore
 * does not stall the queue. The rate rises steadily while buyers wait and is halved on overload, as in TCP congestion control.
 */
import { z } from 'zod';
import { parseJson } from '../../../env/json.js';
import { RATE_GROWTH } from '../../../rules/orders/room-pass.js';

/** The rates are in buyers per second. */
export const RATE_START = 25;
/** After a slowdown the rate stays unchanged for this long, because the buyers who were admitted before it are still ordering. */
export const CALM_MS = 5_000;
/** One step admits buyers for at most this long, so that an outage is not followed by a burst. */
export const STEP_MS_MAX = 2_000;

export const OVERLOADS = ['store', 'provider', 'gateway', 'service'] as const;
export type Overload = (typeof OVERLOADS)[number];

/**
 * The lowest rate for each cause. Any caller can overload a service, so that cause cannot slow a room much. A flood can overload a
 * gateway too, but the room must then slow down, because people cannot order while scripts that call the service can.
 */
export const RATES_MIN: Readonly<Record<Overload, number>> = {
  store: 1,
  provider: 1,
  gateway: 5,
  service: RATE_START,
};

// Unknown fields are kept, so that a process does not delete the fields of a newer version.
const schema = z.looseObject({
  /** The key that signs the passes. */
  secret: z.string(),
  /** The seed of the lottery. Absent until the room has opened. */
  seed: z.string().optional(),
  /** The number of passes that were given out before the lottery. */
  drawn: z.int().min(0),
  /** How much longer the first admission waits, so that the buyers can learn their places (see `announcementMs`). */
  announceMs: z.number().min(0),
  /** The highest place in the queue that has been admitted. It is fractional, because a step can admit a fraction of a buyer. */
  serving: z.number().min(0),
  rate: z.number().positive(),
  /** How much longer the rate stays unchanged. */
  calmMs: z.number().min(0),
  /** The number of steps so far. It shows a process whether another one is advancing the queue. */
  steps: z.int().min(0),
  /** The latest recovery and restore that the queue has seen, and the pass number up to which it skips numbers (lost-passes.ts). */
  recoveryEpoch: z.number().optional(),
  restoredMs: z.number().optional(),
  skipsUntil: z.number().optional(),
});

export type QueueState = Readonly<z.output<typeof schema>>;

export const newQueue = (secret: string, rateMax: number): QueueState => ({
  secret,
  drawn: 0,
  announceMs: 0,
  serving: 0,
  rate: Math.min(RATE_START, rateMax),
  calmMs: 0,
  steps: 0,
});

/**
 * Advances the queue by admitting as many buyers as the rate allows in `elapsedMs`.
 * @param joined The highest pass number that was given out.
 */
export function stepped(state: QueueState, joined: number, elapsedMs: number, rateMax: number): QueueState {
  const stepMs = Math.min(elapsedMs, STEP_MS_MAX);
  const { rate, announceMs } = state;
  if (announceMs > 0)
    return { ...state, announceMs: Math.max(0, announceMs - stepMs), steps: state.steps + 1 };
  // `serving` may run ahead of the last buyer by one second of admissions. A lone buyer is then admitted immediately, whereas a
  // sudden crowd still has to wait.
  const serving = Math.max(state.serving, Math.min(state.serving + (rate * stepMs) / 1_000, joined + rate));
  // The rate grows only while buyers are waiting. Otherwise the current rate is not reached, so it is unknown whether the cluster
  // can handle it.
  const mayGrow = state.calmMs === 0 && serving < joined;
  const growth = mayGrow ? (Math.max(1, rate * RATE_GROWTH) * stepMs) / 1_000 : 0;
  return {
    ...state,
    serving,
    rate: Math.min(rateMax, rate + growth),
    calmMs: Math.max(0, state.calmMs - stepMs),
    steps: state.steps + 1,
  };
}

/** Halves the admission rate, unless it was halved within the last CALM_MS. */
export function slowed(state: QueueState, overload: Overload): QueueState {
  const least = RATES_MIN[overload];
  if (state.calmMs > 0 || state.rate <= least) return state;
  return { ...state, rate: Math.max(least, state.rate / 2), calmMs: CALM_MS };
}

/** Returns undefined if the value is not a valid state. */
export function decodeQueue(value: Uint8Array): QueueState | undefined {
  return schema.safeParse(parseJson(Buffer.from(value).toString())).data;
}
