/** Seeded fault injection for the sandbox bank, in addition to the faults that test cards trigger. */
import type { Random } from '../../../../env/env.js';
import type { CardName } from './cards.js';

export interface FaultProfile {
  /** Draws the fault for a merchant call. `busy` rejects the call without effect, and `lost` executes it but drops the response. */
  call(): 'well' | 'slow' | 'busy' | 'lost';
  /** Draws the test card whose behaviour a payment gets when the payer uses the card `good`. */
  card(): CardName;
  /** Draws the delays at which copies of a webhook are sent. It can thus arrive once, late and out of order, twice, or never. */
  webhook(): readonly number[];
}

export const noFaults: FaultProfile = { call: () => 'well', card: () => 'good', webhook: () => [0] };

/** The delay of a `slow` call. */
export const SLOW_MS = 2_000;
const WEBHOOK_LATE_MS = 5_000;

/** @param share The fraction of calls, cards and webhooks that fail, from 0 to 1. */
export function seededFaults(random: Random, share: number): FaultProfile {
  const drawn =
    <T>(well: T, wrong: readonly T[]) =>
    (): T =>
      random.next() >= share ? well : (wrong[Math.floor(random.next() * wrong.length)] ?? well);
  return {
    call: drawn('well', ['slow', 'busy', 'lost']),
    card: drawn('good', ['declined', 'slow', 'lost', 'twice', 'late', 'unreturnable']),
    webhook: drawn([0], [[WEBHOOK_LATE_MS], [0, 0], [0, WEBHOOK_LATE_MS], []]),
  };
}
