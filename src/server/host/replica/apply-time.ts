/**
 * Limits the time that all replicas of a node, leaders included, spend applying entries in one turn of the event loop. An entry's work is
 * bounded, but many entries of many groups can commit together, and the node sends no heartbeat while it applies them.
 */

/** No entry begins after this time. A turn can exceed it by one entry. */
export const APPLY_MS_MAX = 50;

export class ApplyTime<Replica> {
  #spentMs = 0;
  #passedOver: Replica[] = [];

  get isSpent(): boolean {
    return this.#spentMs >= APPLY_MS_MAX;
  }

  spend(ms: number): void {
    this.#spentMs += ms;
  }

  /** Notes a replica that could apply nothing in this turn. */
  passOver(replica: Replica): void {
    this.#passedOver.push(replica);
  }

  /** Returns the replicas of the next turn. Those that were passed over come first, so that a busy group cannot starve them. */
  nextTurn(scheduled: Replica[]): Replica[] {
    this.#spentMs = 0;
    if (this.#passedOver.length === 0) return scheduled;
    return [...new Set([...this.#passedOver.splice(0), ...scheduled])];
  }
}
