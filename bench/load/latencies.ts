/**
 * A latency histogram with buckets of 0.1 ms. It holds millions of samples in little memory, and can be merged across processes.
 */

const TENTHS_MAX = 100_000; // 10 s: longer latencies are counted as 10 s

/** Maps a latency, in tenths of a millisecond, to the number of requests that had this latency. */
export type Latencies = Readonly<Record<number, number>>;

export class LatencyCounts {
  private readonly counts: number[] = [];

  add(ms: number): void {
    const tenths = Math.min(TENTHS_MAX, Math.max(0, Math.round(ms * 10)));
    while (this.counts.length <= tenths) this.counts.push(0);
    this.counts[tenths] = (this.counts[tenths] ?? 0) + 1;
  }

  all(): Latencies {
    const all: Record<number, number> = {};
    this.counts.forEach((count, tenths) => {
      if (count > 0) all[tenths] = count;
    });
    return all;
  }
}

/**
 * Returns a percentile of the latencies in milliseconds, or NaN if there are no samples.
 * @param share For example 0.99 for the 99th percentile.
 */
export function percentile(latencies: readonly Latencies[], share: number): number {
  const counts = new Map<number, number>();
  for (const each of latencies)
    for (const [tenths, count] of Object.entries(each))
      counts.set(Number(tenths), (counts.get(Number(tenths)) ?? 0) + count);
  const sorted = [...counts].sort(([a], [b]) => a - b);
  let left = sorted.reduce((sum, [, count]) => sum + count, 0) * share;
  for (const [tenths, count] of sorted) {
    left -= count;
    if (left <= 0) return tenths / 10;
  }
  return Number.NaN;
}
