/** Tracks when this node's view of group 0 was last known to be up to date, from the heartbeats of that group's leader. */

export class ViewAge {
  #freshMs = Number.NEGATIVE_INFINITY;
  /** The oldest heartbeat whose revision the view has not reached yet. The newest might never be reached while group 0 is busy. */
  #awaited: { readonly revision: number; readonly atMs: number } | undefined;

  /** Records that the leader of group 0 had `revision` at the monotonic time `atMs`, or later. */
  note(revision: number, atMs: number, viewRevision: number): void {
    this.#settle(viewRevision);
    if (revision <= viewRevision) this.#freshMs = Math.max(this.#freshMs, atMs);
    else this.#awaited ??= { revision, atMs };
  }

  /** Returns the last monotonic time at which the view was up to date, or -Infinity. */
  freshMs(viewRevision: number): number {
    this.#settle(viewRevision);
    return this.#freshMs;
  }

  #settle(viewRevision: number): void {
    if (this.#awaited === undefined || this.#awaited.revision > viewRevision) return;
    this.#freshMs = Math.max(this.#freshMs, this.#awaited.atMs);
    this.#awaited = undefined;
  }
}
