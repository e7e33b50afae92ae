/**
 * Notices that this node's wall clock has stepped, by comparing it with the monotonic clock. While no peer is reachable, that is
 * the only sign of a wrong clock. The step may also be a correction, and no absent peer can confirm that. The node therefore accepts
 * a new time once it has been steady for a while, as it accepts any time after a restart.
 */

export class ClockStep {
  /** The wall clock minus the monotonic clock, as last accepted. It is undefined until the node has met a peer. */
  #acceptedMs: number | undefined;
  /** The same difference after a step, and the monotonic time since which it has been steady. */
  #step: { readonly aheadMs: number; readonly sinceMs: number } | undefined;

  constructor(
    private readonly offsetMsMax: number,
    private readonly steadyMs: number,
  ) {}

  /** Accepts the present time, because a peer's heartbeat can now show whether it is wrong. */
  accept(nowMs: number, wallMs: number): void {
    this.#acceptedMs = wallMs - nowMs;
  }

  tick(nowMs: number, wallMs: number): void {
    const aheadMs = wallMs - nowMs;
    if (!this.hasStepped(nowMs, wallMs)) this.#step = undefined;
    else if (this.#step === undefined || Math.abs(aheadMs - this.#step.aheadMs) > this.offsetMsMax)
      this.#step = { aheadMs, sinceMs: nowMs };
    else if (nowMs - this.#step.sinceMs >= this.steadyMs) {
      this.accept(nowMs, wallMs);
      this.#step = undefined;
    }
  }

  hasStepped(nowMs: number, wallMs: number): boolean {
    return this.#acceptedMs !== undefined && Math.abs(wallMs - this.withoutStep(nowMs)) > this.offsetMsMax;
  }

  /** Returns the time that the wall clock would show had it not stepped. */
  withoutStep(nowMs: number): number {
    return nowMs + (this.#acceptedMs ?? 0);
  }
}
