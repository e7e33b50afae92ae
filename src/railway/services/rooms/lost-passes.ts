/**
 * Keeps a queue moving for the holders of passes that a restore or a recovery has lost. Such a pass is still valid, but the counter has
 * gone back, and admission stops at the counter. The store cannot know how many passes were lost, so the room skips numbers: it keeps
 * the counter just ahead of admission, as if buyers kept joining. A new buyer therefore waits for at most three more steps.
 */
import { type QueueState, STEP_MS_MAX } from './queue-state.js';

/** A room skips numbers until the counter has risen by this many. */
const LOST_PASSES_MAX = 1_000_000;

/** The latest events that may have moved the store back in time. Each value is 0 if there was none. */
export interface Rollbacks {
  readonly recoveryEpoch: number;
  readonly restoredMs: number;
}

/** Records the rollbacks in a queue. A new queue has lost no pass in them. */
export const withRollbacks = (state: QueueState, { recoveryEpoch, restoredMs }: Rollbacks): QueueState => ({
  ...state,
  ...(recoveryEpoch > 0 && { recoveryEpoch }),
  ...(restoredMs > 0 && { restoredMs }),
});

/** Starts skipping numbers if the queue has not seen the latest rollback. Otherwise it returns `state` itself. */
export function afterRollbacks(state: QueueState, latest: Rollbacks, joined: number): QueueState {
  const hasSeen =
    latest.recoveryEpoch <= (state.recoveryEpoch ?? 0) && latest.restoredMs <= (state.restoredMs ?? 0);
  return hasSeen ? state : { ...withRollbacks(state, latest), skipsUntil: joined + LOST_PASSES_MAX };
}

/** Returns the number up to which passes count as given out. None is skipped before the lottery, because it would get a place. */
export const skippedNumbers = ({ seed, serving, rate, skipsUntil = 0 }: QueueState): number =>
  seed === undefined ? 0 : Math.min(skipsUntil, Math.floor(serving + (rate * STEP_MS_MAX) / 1_000));
