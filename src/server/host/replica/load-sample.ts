/** A bounded sample of the runs or plain keys that a group's last requests were about, and the key at which its range would have
 *  to be cut for half of them to lie on either side. Pure, and cheap enough for every command of a sale. */
import { boundaryKey } from '../../../proto/boundary.js';
import { runBucket, trainRouteKey } from '../../../store/tickets/buckets.js';
import { cutPlainKeys } from './plain-key-cut.js';

export interface SampledRun {
  readonly line: string;
  readonly train: string;
  readonly date: string;
}

/** Requests per sample, and samples kept: the last two thousand requests or so. */
const REQUESTS_PER_SAMPLE = 8;
const SAMPLES_MAX = 256;
/** 2^32 divided by the golden ratio. Its multiples pick requests at uneven intervals, because a fixed interval would see the same
 *  key every time when clients take turns. */
const GOLDEN_STEP = 0x9e3779b9;
/** Fewer say nothing. */
const SAMPLES_MIN = 32;
/** The larger half may have so much of the load, or the cut is not worth it. */
const LARGER_HALF_MAX = 0.75;

export type SplitAdvice =
  | { readonly kind: 'cut'; readonly key: Uint8Array }
  /** @param why for people */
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
  /** Linearizable reads of plain keys that this replica has served as the leader, since the start. */
  keyReads = 0;

  /** @param subject the run or the plain key of a command */
  note(subject: SampledRun | string): void {
    this.#requests += 1;
    if (Math.imul(this.#requests, GOLDEN_STEP) >>> 0 >= 2 ** 32 / REQUESTS_PER_SAMPLE) return;
    this.#samples[this.#next] = subject;
    this.#next = (this.#next + 1) % SAMPLES_MAX;
  }

  /** Other reads do not count, because any replica serves them and a split would not spread them further. */
  noteLinearizableRead(key: string): void {
    this.keyReads += 1;
    this.note(key);
  }

  advice(): SplitAdvice {
    if (this.#samples.length < SAMPLES_MIN)
      return { kind: 'none', why: 'too few commands were seen to say where its load lies' };
    const samples = [...this.#samples.slice(this.#next), ...this.#samples.slice(0, this.#next)];
    const runs = samples.filter((sample) => typeof sample !== 'string');
    return runs.length > 0
      ? adviceOnRuns(runs)
      : adviceOnKeys(samples.filter((sample) => typeof sample === 'string'));
  }

  /** @returns undefined where no cut would help */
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

/** Before a train where that halves the load well enough, else before a date of one. */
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

/** Runs in key order, with how often each was seen. */
function weigh(samples: readonly SampledRun[]): readonly Weighed[] {
  const counts = new Map<string, Weighed>();
  for (const run of samples) {
    const key = runBucket(run.line, run.train, run.date);
    counts.set(key, { run, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  return [...counts].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, weighed]) => weighed);
}

/** The cut between two neighbours that `may` be cut that leaves the halves most alike. */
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

/** The coarsest boundary between two runs. */
function keyBetween(left: SampledRun, right: SampledRun): Uint8Array {
  const { line, train, date } = right;
  if (left.line !== line) return boundaryKey({ line });
  const sameTrain = trainRouteKey(left.line, left.train) === trainRouteKey(line, train);
  return boundaryKey(sameTrain ? { line, train, date } : { line, train });
}
