/**
 * Pure functions that compute statistics of a steady sale, per second and per phase, from its samples. Latency counts from when a
 * request was due, so that requests that waited to be sent do not hide a stall.
 */
import { compareText } from '../../../src/env/sorted.js';
import type { Entry } from '../history.js';

export type Sample = Pick<Entry, 'kind' | 'line' | 'dueMs' | 'startMs' | 'endMs' | 'outcome'>;

export interface Span {
  readonly name: string;
  /** Unix ms, half-open. */
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Figures {
  readonly name: string;
  readonly seconds: number;
  /** Requests that were due in the span. */
  readonly due: number;
  /** The responses per second that arrived in the span. */
  readonly answeredPerSecond: number;
  /** Latencies of the requests that were due in the span and were answered. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly slowestMs: number;
  /** The number of requests due in the span whose outcome is unknown: they may or may not have been applied. */
  readonly unknown: number;
  /** Business refusals by reason, such as no free seat or no such train. They count as answers, not as failures. */
  readonly saidNo: ReadonlyMap<string, number>;
  /** Valid requests that failed, by reason. An administrative operation must not cause any. */
  readonly failed: ReadonlyMap<string, number>;
  /** 99th percentile of how late the load generator sent. */
  readonly lateMs: number;
}

export interface Pause {
  readonly line: string;
  readonly lengthMs: number;
  /** The start of the pause, in Unix ms. */
  readonly atMs: number;
}

/** The reasons that count as business refusals. */
const TRADE = new Set([
  'SOLD_OUT',
  'SALE_CLOSED',
  'HOLD_EXPIRED',
  'PASSENGER_HOLDS_TRAIN',
  'NOT_A_HOLD',
  'ALREADY_REFUNDED',
]);

export const answered = ({ outcome }: Sample): boolean => outcome === 'ok' || TRADE.has(outcome);
const isUnknown = ({ outcome }: Sample): boolean => outcome === 'UNKNOWN';

/** Returns a percentile of `sorted`, which must be in ascending order. Returns NaN if it is empty. */
export function percentile(sorted: readonly number[], part: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * part))] ?? Number.NaN;
}

function tally(samples: readonly Sample[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { outcome } of samples) counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  return new Map([...counts].sort((a, b) => b[1] - a[1] || compareText(a[0], b[0])));
}

export function figuresOf(samples: readonly Sample[], span: Span): Figures {
  const due = samples.filter(({ dueMs }) => dueMs >= span.fromMs && dueMs < span.toMs);
  const ended = samples.filter(
    (each) => answered(each) && each.endMs >= span.fromMs && each.endMs < span.toMs,
  );
  const latencies = due
    .filter(answered)
    .map(({ dueMs, endMs }) => endMs - dueMs)
    .sort((a, b) => a - b);
  const seconds = (span.toMs - span.fromMs) / 1_000;
  return {
    name: span.name,
    seconds,
    due: due.length,
    answeredPerSecond: seconds > 0 ? ended.length / seconds : 0,
    p50Ms: percentile(latencies, 0.5),
    p99Ms: percentile(latencies, 0.99),
    slowestMs: latencies.at(-1) ?? Number.NaN,
    unknown: due.filter(isUnknown).length,
    saidNo: tally(due.filter((each) => each.outcome !== 'ok' && answered(each))),
    failed: tally(due.filter((each) => !answered(each) && !isUnknown(each))),
    lateMs: percentile(
      due.map(({ dueMs, startMs }) => startMs - dueMs).sort((a, b) => a - b),
      0.99,
    ),
  };
}

/**
 * Returns the share of the purchases and holds due in a span that succeeded, or 0 if there were none. A business refusal counts as a
 * success, because the share would otherwise fall as the trains sell out.
 */
export function successShare(samples: readonly Sample[], { fromMs, toMs }: Omit<Span, 'name'>): number {
  const due = samples.filter(
    ({ kind, dueMs }) => (kind === 'buy' || kind === 'hold') && dueMs >= fromMs && dueMs < toMs,
  );
  return due.filter(answered).length / Math.max(1, due.length);
}

/** Divides a span into spans of one second. The last one may be shorter. */
export function secondsOf({ fromMs, toMs }: Omit<Span, 'name'>): Span[] {
  const spans: Span[] = [];
  for (let at = fromMs; at < toMs; at += 1_000)
    spans.push({ name: String((at - fromMs) / 1_000), fromMs: at, toMs: Math.min(at + 1_000, toMs) });
  return spans;
}

/** Finds the longest interval in which a request was due and none was answered. A failed request counts as due until it failed. */
export function longestPause(line: string, samples: readonly Sample[]): Pause {
  const byEnd = [...samples].sort((a, b) => a.endMs - b.endMs);
  // dueFrom[i]: the earliest due time among those that ended at i or later.
  const dueFrom = new Array<number>(byEnd.length + 1).fill(Number.POSITIVE_INFINITY);
  for (let i = byEnd.length - 1; i >= 0; i -= 1) dueFrom[i] = Math.min(dueFrom[i + 1]!, byEnd[i]!.dueMs);
  let longest: Pause = { line, lengthMs: 0, atMs: byEnd[0]?.dueMs ?? 0 };
  let openMs = Number.NEGATIVE_INFINITY;
  let oldest = 0;
  byEnd.forEach((sample, i) => {
    const last = i === byEnd.length - 1;
    if (!answered(sample) && !last) return;
    // The pause starts no earlier than the first due time among the requests that ended since the last answer or are still open.
    const beganMs = Math.max(openMs, dueFrom[oldest]!);
    if (sample.endMs - beganMs > longest.lengthMs)
      longest = { line, lengthMs: sample.endMs - beganMs, atMs: beganMs };
    openMs = sample.endMs;
    oldest = i + 1;
  });
  return longest;
}

/** Returns the longest pause of each railway line, longest first. The entry named `all` is the pause of all lines together. */
export function pausesOf(samples: readonly Sample[], { fromMs, toMs }: Omit<Span, 'name'>): Pause[] {
  const within = samples.filter(
    ({ dueMs, endMs, kind }) => endMs >= fromMs && dueMs < toMs && kind !== 'query' && kind !== 'settle',
  );
  const lines = [...new Set(within.map(({ line }) => line))].sort();
  const each = lines.map((line) =>
    longestPause(
      line,
      within.filter((sample) => sample.line === line),
    ),
  );
  each.sort((a, b) => b.lengthMs - a.lengthMs || compareText(a.line, b.line));
  return [longestPause('all', within), ...each];
}
