/** A simulated thread on which work costs time. As in Node.js, each turn runs the due timers and then the `soon` callbacks. */
import type { Clock, Timer } from '../../../src/env/env.js';
import { EPOCH_MS } from '../virtual-clock.js';

interface Slot {
  readonly atMs: number;
  readonly run: () => void;
}

export class EventLoop implements Clock {
  longestTurnMs = 0;
  #nowMs = 0;
  readonly #timers = new Set<Slot>();
  readonly #soon: (() => void)[] = [];

  readonly monotonicMs = (): number => this.#nowMs;
  readonly wallMs = (): number => EPOCH_MS + this.#nowMs;

  after(delayMs: number, run: () => void): Timer {
    const slot = { atMs: this.#nowMs + delayMs, run };
    this.#timers.add(slot);
    return { cancel: () => void this.#timers.delete(slot) };
  }

  soon(run: () => void): void {
    this.#soon.push(run);
  }

  /** Occupies the thread. */
  compute(ms: number): void {
    this.#nowMs += ms;
  }

  /** Waits without occupying the thread, as for a disk or a peer. */
  wait(ms: number): Promise<void> {
    return new Promise((done) => this.after(ms, done));
  }

  async runUntil(untilMs: number): Promise<void> {
    while (this.#nowMs < untilMs) {
      const timers = [...this.#timers].sort((a, b) => a.atMs - b.atMs);
      if (this.#soon.length === 0)
        this.#nowMs = Math.max(this.#nowMs, Math.min(untilMs, timers[0]?.atMs ?? untilMs));
      const beganMs = this.#nowMs;
      for (const slot of timers)
        if (slot.atMs <= beganMs && this.#timers.delete(slot)) await settled(slot.run);
      for (const run of this.#soon.splice(0)) await settled(run);
      this.longestTurnMs = Math.max(this.longestTurnMs, this.#nowMs - beganMs);
    }
  }
}

/** Runs a callback, and waits for the promises that follow from it. */
function settled(run: () => void): Promise<void> {
  run();
  return new Promise((done) => process.nextTick(done));
}
