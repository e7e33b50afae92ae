/** Errors for rows that cannot be decoded or that contradict each other. The replica then stops, and its data stays on disk. */
import { StoreError } from '../store-error.js';

export function damage(message: string, cause?: unknown): StoreError {
  return new StoreError('DAMAGED', message, cause === undefined ? undefined : { cause });
}

/** Runs decoding steps, and converts any error other than a StoreError to DAMAGED. */
export function* decodeOrFail(what: string, steps: Iterable<number>): Generator<number, void> {
  try {
    yield* steps;
  } catch (cause) {
    if (cause instanceof StoreError) throw cause;
    throw damage(`${what} cannot be read: ${cause instanceof Error ? cause.message : String(cause)}`, cause);
  }
}
