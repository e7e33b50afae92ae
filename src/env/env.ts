/**
 * The interfaces through which deterministic code gets its clock, randomness and logger, instead of using globals. A running node
 * passes the real implementations. The simulator passes its own, which are all derived from one seed.
 */

/** A pending timer. */
export interface Timer {
  cancel(): void;
  /** Allows the process to exit before the timer fires. It is absent on clocks that do not keep a process alive. */
  unref?(): void;
}

export interface Clock {
  /** Wall-clock time in ms since the epoch. It may jump, so use it only for timestamps in log entries and for display. */
  wallMs(): number;
  /** Monotonic time in ms since an arbitrary start. Use it to measure every duration. */
  monotonicMs(): number;
  /** Calls `callback` once, `delayMs` from now or later. */
  after(delayMs: number, callback: () => void): Timer;
  /** Calls `callback` once, after the code that is running now. Callers use it to collect all pending work into one batch. */
  soon(callback: () => void): void;
}

export interface Random {
  /** Returns a number that is uniformly distributed in [0, 1). */
  next(): number;
}

/** Every log line already has a `node` field for the local node. Log another node as `peer`, or the key would appear twice. */
type Fields = Readonly<Record<string, unknown>> & { readonly node?: never };

/** Uses pino's signatures: an object of fields first, then a constant message. */
export interface Logger {
  debug(fields: Fields, message: string): void;
  info(fields: Fields, message: string): void;
  warn(fields: Fields, message: string): void;
  error(fields: Fields, message: string): void;
  /** @param options `level` replaces the configured log level for the child */
  child(fields: Readonly<Record<string, unknown>>, options?: { readonly level: 'info' }): Logger;
}

/** Ends the real or simulated process, because continuing could violate a guarantee. It does not return. */
export type Fatal = (reason: string, cause?: unknown) => never;

export interface Env {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly fatal: Fatal;
}

/** A logger that discards everything, for tests and tools. */
export const silentLogger: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  child() {
    return silentLogger;
  },
};
