/**
 * Gives the seats that become free again on a sold-out run, such as those of expired holds, to the buyers with the earliest
 * places in the waiting room's queue. Without a waitlist, these seats would go to the bot that retries most often.
 *
 * A buyer who finds no seat stays on the waitlist for `LISTED_MS`, and renews the entry by ordering again. A buyer may take seats
 * only if enough remain for the listed buyers with earlier places. Each process keeps its own waitlists in memory,
 * so a position is no promise. Only the prepaid waitlist, which the nodes keep and serve first, guarantees an order of service.
 */
import type { RunDetail, RunKey } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';

export const LISTED_MS = 30_000;
/**
 * How often a listed buyer should order again. Even if the calls alternate between two processes, each gets one within
 * `LISTED_MS`.
 */
export const RENEW_MS = 10_000;
/** The maximum length of one waitlist. Buyers with later places are not recorded, and rank behind all listed buyers. */
const ENTRIES_MAX = 1_000;

export interface WantedSeats {
  readonly run: RunKey;
  readonly class: string;
  readonly fromStop: number;
  readonly toStop: number;
  readonly seats: number;
}

export interface Applicant {
  readonly buyer: string;
  readonly place: number;
  readonly wanted: WantedSeats;
}

interface Entry extends Applicant {
  readonly askedMs: number;
}

export class Waitlist {
  /** The entries of each class of each run, best place first. */
  readonly #lists = new Map<string, Entry[]>();

  constructor(private readonly clock: Clock) {}

  /** Whether any buyer waits for this class of this run. */
  isInUse(wanted: WantedSeats): boolean {
    return this.#lists.has(listKey(wanted));
  }

  /** Whether enough seats remain for the applicant once the buyers with earlier places are served. If not, it lists the applicant. */
  apply(applicant: Applicant, run: RunDetail): boolean {
    const { buyer, place, wanted } = applicant;
    const key = listKey(wanted);
    const entries = this.#lists.get(key) ?? [];
    const own = entries.findIndex((entry) => entry.buyer === buyer);
    const behind = entries.findIndex((entry, at) => entry.place > place || at === own);
    const position = behind < 0 ? entries.length : behind;
    if (hasSeatsAfter(entries.slice(0, position), wanted, run)) return true;
    if (own >= 0) entries.splice(own, 1);
    entries.splice(position, 0, { ...applicant, askedMs: this.clock.monotonicMs() });
    entries.length = Math.min(entries.length, ENTRIES_MAX);
    this.#lists.set(key, entries);
    return false;
  }

  /** Returns the applicant's position in the list, from 1, or 0 if the applicant is not listed. */
  positionOf({ buyer, wanted }: Applicant): number {
    return (this.#lists.get(listKey(wanted)) ?? []).findIndex((entry) => entry.buyer === buyer) + 1;
  }

  remove(applicant: Applicant): void {
    const position = this.positionOf(applicant);
    if (position > 0) this.#lists.get(listKey(applicant.wanted))?.splice(position - 1, 1);
  }

  /** Removes the buyers who have stopped asking. Call it once a second. */
  expire(): void {
    const oldestMs = this.clock.monotonicMs() - LISTED_MS;
    for (const [key, entries] of this.#lists) {
      const current = entries.filter(({ askedMs }) => askedMs > oldestMs);
      if (current.length === 0) this.#lists.delete(key);
      else this.#lists.set(key, current);
    }
  }
}

/**
 * Whether enough seats remain on each segment after the `better` entries have got theirs. If the sale is closed or the boarding
 * stop has a quota, the seat counts cannot answer that. The result is then true, which leaves the decision to the nodes.
 */
function hasSeatsAfter(better: readonly Entry[], wanted: WantedSeats, run: RunDetail): boolean {
  const { open, inventory, blocks = [] } = run;
  const hasQuota = blocks.some(
    ({ quota, fromStop, seats }) => quota && fromStop === wanted.fromStop && seats.length > 0,
  );
  if (!open || hasQuota) return true;
  const free = [...(inventory.find((each) => each.class === wanted.class)?.free ?? [])];
  const fits = ({ fromStop, toStop, seats }: WantedSeats): boolean =>
    free.slice(fromStop, toStop).every((count) => count >= seats);
  if (!fits(wanted)) return false;
  for (const { wanted: other } of better) {
    if (!fits(other)) continue;
    for (let at = other.fromStop; at < other.toStop; at += 1) free[at] = (free[at] ?? 0) - other.seats;
  }
  return fits(wanted);
}

const listKey = ({ run, class: name }: WantedSeats): string => `${run.line}\0${run.train}\0${name}`;
