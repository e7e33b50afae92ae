/** Runs one phase of a workload in a closed loop, and records its progress over time. */
import { describe } from '../../src/env/describe.js';
import { LatencyCounts, percentile } from '../load/latencies.js';
import { cpuUsOf, residentMb } from '../load/process-usage.js';
import { whole } from '../markdown.js';
import type { Phase } from './workload.js';

export interface Sample {
  /** Since the start of the phase. */
  readonly seconds: number;
  /** The number of requests answered since the start of the phase. */
  readonly answered: number;
  /** The memory usage of each node, without mapped files. */
  readonly memoryMb: readonly number[];
}

export interface PhaseFigures {
  readonly name: string;
  readonly requests: number;
  readonly answered: number;
  /** The number of requests that still failed after the SDK's retries, by reason. */
  readonly failures: Readonly<Record<string, number>>;
  /** False if the time limit ended the phase. */
  readonly isFinished: boolean;
  /** The phase's requests are divided into four quarters. This holds the successful requests per second of each completed quarter. */
  readonly quarters: readonly number[];
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** CPU of all nodes for each successful request. */
  readonly serverUs: number;
  /** One every second, and one at the end. */
  readonly samples: readonly Sample[];
}

export interface PhaseOptions {
  readonly atOnce: number;
  readonly limitMs: number;
  say(text: string): void;
}

const SAMPLE_MS = 1_000;
const SAMPLES_PER_PROGRESS_LINE = 5;
const QUARTERS = 4;

/** @param pids The process ids of the nodes. */
export async function runPhase(
  phase: Phase,
  pids: readonly number[],
  { atOnce, limitMs, say }: PhaseOptions,
): Promise<PhaseFigures> {
  const { name, requests } = phase;
  const nodesUs = (): number => cpuUsOf(pids).reduce((sum, us) => sum + us, 0);
  const startUs = nodesUs();
  const progress = new Progress(phase, pids);
  const timer = setInterval(() => {
    progress.sample();
    if (progress.samples.length % SAMPLES_PER_PROGRESS_LINE === 0) say(progress.describe());
  }, SAMPLE_MS);
  let sent = 0;
  const loop = async (): Promise<void> => {
    while (sent < requests && progress.elapsedMs < limitMs) {
      sent += 1;
      await progress.measure(sent - 1);
    }
  };
  await Promise.all(Array.from({ length: Math.min(atOnce, phase.atOnceMax ?? atOnce) }, loop));
  clearInterval(timer);
  progress.sample();
  const { answered, failures, quarters, samples } = progress;
  const latencies = [progress.latencies.all()];
  return {
    name,
    requests,
    answered,
    failures,
    isFinished: sent === requests,
    quarters,
    p50Ms: percentile(latencies, 0.5),
    p99Ms: percentile(latencies, 0.99),
    serverUs: (nodesUs() - startUs) / answered,
    samples,
  };
}

export const rateBetween = (from: Sample | undefined, to: Sample): number =>
  (to.answered - (from?.answered ?? 0)) / (to.seconds - (from?.seconds ?? 0));

class Progress {
  answered = 0;
  readonly failures: Record<string, number> = {};
  readonly latencies = new LatencyCounts();
  readonly quarters: number[] = [];
  readonly samples: Sample[] = [];
  readonly #startMs = performance.now();
  #failed = 0;
  #quarterStart: Sample | undefined;

  constructor(
    private readonly phase: Phase,
    private readonly pids: readonly number[],
  ) {}

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  async measure(n: number): Promise<void> {
    const sentMs = performance.now();
    try {
      await this.phase.send(n);
      this.latencies.add(performance.now() - sentMs);
      this.answered += 1;
    } catch (error) {
      const reason = (error as { readonly reason?: string }).reason ?? describe(error);
      this.failures[reason] = (this.failures[reason] ?? 0) + 1;
      this.#failed += 1;
    }
    if (this.answered + this.#failed < ((this.quarters.length + 1) * this.phase.requests) / QUARTERS) return;
    const now = this.#now();
    this.quarters.push(rateBetween(this.#quarterStart, now));
    this.#quarterStart = now;
  }

  sample(): void {
    this.samples.push(this.#now());
  }

  describe(): string {
    const now = this.#now();
    const rate = rateBetween(this.samples.at(-1 - SAMPLES_PER_PROGRESS_LINE), now);
    const { name, requests } = this.phase;
    const done = `${whole(now.answered)} of ${whole(requests)} ${name}`;
    const memory = `${whole(Math.max(...now.memoryMb))} MB a node`;
    return `${whole(now.seconds)} s: ${done}, ${whole(rate)} a second, ${whole(this.#failed)} failed, ${memory}`;
  }

  #now(): Sample {
    const memoryMb = this.pids.map((pid) => Math.round(residentMb(pid)));
    return { seconds: this.elapsedMs / 1_000, answered: this.answered, memoryMb };
  }
}
