/**
 * Samples which train runs, or which keys of the key-value API ("plain keys"), a group's recent requests were for. From the
 * sample it finds the split key that would divide the load in half, or that separates a busy line from its neighbours. The sample
 * has a fixed size, and recording is cheap enough to be done for every command.
 */
import { boundaryKey } from '../../../rules/cluster/boundary.js';
import { isolatingKeys } from '../../../rules/cluster/line-ranges.js';
import type { KeyRange } from '../../../rules/cluster/range-map.js';
import { runBucket, trainRouteKey } from '../../../store/tickets/buckets.js';
import { cutPlainKeys } from './plain-key-cut.js';

export interface SampledRun {
  readonly line: string;
  readonly train: string;
  readonly date: string;
}

/** One request in 8 is sampled and 256 samples are kept, which covers about the last 2,000 requests. */
const REQUESTS_PER_SAMPLE = 8;
const SAMPLES_MAX = 256;
/**
 * 2^32 divided by the golden ratio. Multiplying the request counter by it selects requests at uneven intervals. A fixed interval
 * could sample the same key every time if clients send their requests in a repeating order.
 */
const GOLDEN_STEP = 0x9e3779b9;
/** Fewer samples than this are not representative. */
const SAMPLES_MIN = 32;
/** A split is worthwhile only if the busier side gets at most this fraction of the load. */
const LARGER_HALF_MAX = 0.75;

export type SplitAdvice =
  | { readonly kind: 'cut'; readonly key: Uint8Array }
  /** No split would help. `why` is a readable explanation. */
  | { readonly kind: 'none'; readonly why: string };

interface Weighed {
  readonly run: SampledRun;
  readonly count: number;
}

export class LoadSample {
  /** A ring whose oldest sample is at `#next`. A group holds either runs or plain keys, never both. */
  readonly #samples: (SampledRun | string)[] = [];
  #requests = 0;
  #next = 0;
  /** Kept until the next sample, because the node asks every group that it leads for each of its reports. */
  #advice: SplitAdvice | undefined;
  /** Linearizable reads of plain keys that this replica has served as the leader, since the start. */
  keyReads = 0;

  /** @param range returns the group's current range */
  constructor(private readonly range: () => KeyRange) {}

  /** @param subject the run or the plain key of a command */
  note(subject: SampledRun | string): void {
    this.#requests += 1;
    if (Math.imul(this.#requests, GOLDEN_STEP) >>> 0 >= 2 ** 32 / REQUESTS_PER_SAMPLE) return;
    this.#samples[this.#next] = subject;
    this.#next = (this.#next + 1) % SAMPLES_MAX;
    this.#advice = undefined;
  }

  /**
   * Samples a linearizable read. Other reads are not sampled, because any replica serves them and a split would not spread them
   * further.
   */
  noteLinearizableRead(key: string): void {
    this.keyReads += 1;
    this.note(key);
  }

  advice(): SplitAdvice {
    this.#advice ??= this.#evaluate();
    return this.#advice;
  }

  #evaluate(): SplitAdvice {
    if (this.#samples.length < SAMPLES_MIN)
      return { kind: 'none', why: 'too few commands were sampled to show how its load is distributed' };
    const samples = [...this.#samples.slice(this.#next), ...this.#samples.slice(0, this.#next)];
    const runs = samples.filter((sample) => typeof sample !== 'string');
    return runs.length > 0
      ? (adviceOnLines(runs, this.range()) ?? adviceOnRuns(runs))
      : adviceOnKeys(samples.filter((sample) => typeof sample === 'string'));
  }

  /** @returns undefined if no split would help */
  splitKey(): Uint8Array | undefined {
    const advice = this.advice();
    return advice.kind === 'cut' ? advice.key : undefined;
  }
}

function adviceOnKeys(samples: readonly string[]): SplitAdvice {
  const key = cutPlainKeys(samples, LARGER_HALF_MAX);
  if (key === undefined) return { kind: 'none', why: 'no plain key has half of its load on either side' };
  return { kind: 'cut', key: boundaryKey({ key }) };
}

/** Isolates a line that has over half of a shared group's load. That helps its neighbours even if all of the load is on one run. */
function adviceOnLines(samples: readonly SampledRun[], range: KeyRange): SplitAdvice | undefined {
  const counts = new Map<string, number>();
  for (const { line } of samples) counts.set(line, (counts.get(line) ?? 0) + 1);
  const [busy] = [...counts].find(([, count]) => 2 * count > samples.length) ?? [];
  const [key] = busy === undefined ? [] : isolatingKeys(busy, range);
  return key && { kind: 'cut', key };
}

/**
 * Prefers a split between two trains. If none divides the load well enough, it also considers splits between the dates of a
 * train.
 */
function adviceOnRuns(samples: readonly SampledRun[]): SplitAdvice {
  const total = samples.length;
  const runs = weigh(samples);
  const cut =
    best(runs, total, (left, right) => left.line !== right.line || left.train !== right.train) ??
    best(runs, total, () => true);
  if (cut !== undefined) return cut;
  const [hottest] = [...runs].sort((a, b) => b.count - a.count);
  const { line, train, date } = hottest?.run ?? { line: '', train: '', date: '' };
  const share = Math.round((100 * (hottest?.count ?? 0)) / total);
  return {
    kind: 'none',
    why: `${share} % of its commands are about train ${train} of ${line} on ${date}: one run cannot be split`,
  };
}

/** Returns the sampled runs in key order, each with its number of samples. */
function weigh(samples: readonly SampledRun[]): readonly Weighed[] {
  const counts = new Map<string, Weighed>();
  for (const run of samples) {
    const key = runBucket(run.line, run.train, run.date);
    counts.set(key, { run, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  return [...counts].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, weighed]) => weighed);
}

/** Finds the most even split among the pairs of adjacent runs that `may` allows. */
function best(
  runs: readonly Weighed[],
  total: number,
  may: (left: SampledRun, right: SampledRun) => boolean,
): SplitAdvice | undefined {
  let before = 0;
  let found:
    | {
        readonly right: SampledRun;
        readonly left: SampledRun;
        readonly larger: number;
      }
    | undefined;
  for (const [at, { run: right }] of runs.entries()) {
    const previous = runs[at - 1];
    if (previous === undefined) continue;
    before += previous.count;
    const larger = Math.max(before, total - before);
    if (may(previous.run, right) && (found === undefined || larger < found.larger))
      found = { left: previous.run, right, larger };
  }
  if (found === undefined || found.larger > total * LARGER_HALF_MAX) return undefined;
  return { kind: 'cut', key: keyBetween(found.left, found.right) };
}

/**
 * Returns the coarsest split key that separates two train runs. It names only a railway line if that is enough, otherwise also a
 * train, and otherwise also a date.
 */
function keyBetween(left: SampledRun, right: SampledRun): Uint8Array {
  const { line, train, date } = right;
  if (left.line !== line) return boundaryKey({ line });
  const sameTrain = trainRouteKey(left.line, left.train) === trainRouteKey(line, train);
  return boundaryKey(sameTrain ? { line, train, date } : { line, train });
}
