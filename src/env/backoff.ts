/** Exponential backoff. A caller that needs jitter applies it to the result. */

/** Returns the pause that begins at `firstMs` and has doubled once for each of the `earlier` pauses, but at most `maxMs`. */
export const backoffMs = (firstMs: number, maxMs: number, earlier: number): number =>
  Math.min(maxMs, firstMs * 2 ** earlier);
