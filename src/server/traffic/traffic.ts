/**
 * A node's traffic statistics: counters since the process started, and the recently busiest lines, trains and callers. They are
 * only reported, by `Admin.NodeTraffic` and as metrics, and no decision depends on them.
 */

import type { Clock } from '../../env/env.js';
import { commandRun } from '../../proto/commands.js';
import { pb } from '../../proto/index.js';
import { runPath } from '../../rules/trains/run-path.js';
import { HeavyHitters } from './heavy-hitters.js';

/** How many lines, trains and callers are tracked, and how many of each are reported. */
const NAMES_KEPT = 200;
const NAMES_SHOWN = 20;
/** One in this many commands is decoded to find its train. */
const SAMPLED = 16;
const DONE = 'DONE';

const FIRST_MS = 0.1;
const GROWTH = 1.5;
const BUCKETS = 36;

/** The upper bounds of the latency buckets, in milliseconds. The last bucket also counts all larger values. */
export const LATENCY_BOUNDS_MS: readonly number[] = Array.from(
  { length: BUCKETS },
  (_, at) => FIRST_MS * GROWTH ** at,
);

/**
 * A latency histogram whose buckets grow by a factor of 1.5, from 0.1 ms to about 146 seconds. The counts are never reset, so the
 * difference between two readings describes the interval between them.
 */
export class Latencies {
  readonly counts = new Array<number>(BUCKETS).fill(0);
  sumMs = 0;

  add(ms: number, times = 1): void {
    const at = ms <= FIRST_MS ? 0 : Math.ceil(Math.log(ms / FIRST_MS) / Math.log(GROWTH));
    const bucket = Math.min(BUCKETS - 1, Math.max(0, at));
    this.counts[bucket] = (this.counts[bucket] ?? 0) + times;
    this.sumMs += ms * times;
  }
}

export class Traffic {
  readonly commandMs = new Latencies();
  readonly #outcomes = new Map<string, number>();
  readonly #queryMs = new Latencies();
  readonly #lines = new HeavyHitters(NAMES_KEPT);
  readonly #trains = new HeavyHitters(NAMES_KEPT);
  readonly #callers = new HeavyHitters(NAMES_KEPT);
  #queries = 0;
  #queriesFailed = 0;
  #tillSample = 1;

  constructor(private readonly clock: Clock) {}

  /** Records a batch of commands from one caller. */
  commands(caller: string, commands: readonly pb.SequencedCommand.$Properties[]): void {
    const nowMs = this.clock.monotonicMs();
    this.#callers.add(caller, commands.length, nowMs);
    this.#tillSample -= commands.length;
    while (this.#tillSample <= 0) {
      const at = commands.length - 1 + this.#tillSample;
      this.#sample(commands[Math.max(0, at)]?.command, nowMs);
      this.#tillSample += SAMPLED;
    }
  }

  /** @param elapsedMs The time since the batch of these commands arrived. */
  outcomes(outcomes: readonly pb.Outcome.$Properties[], elapsedMs: number): void {
    this.commandMs.add(elapsedMs, outcomes.length);
    for (const { answer, failure } of outcomes) {
      const reason = failure?.reason ?? answer?.refusal?.reason ?? DONE;
      this.#outcomes.set(reason, (this.#outcomes.get(reason) ?? 0) + 1);
    }
  }

  query(line: string | undefined, elapsedMs: number, failed: boolean): void {
    this.#queries += 1;
    if (failed) this.#queriesFailed += 1;
    this.#queryMs.add(elapsedMs);
    if (line !== undefined && line !== '') this.#lines.add(line, 1, this.clock.monotonicMs());
  }

  stats(): pb.NodeTrafficResponse.$Properties {
    const nowMs = this.clock.monotonicMs();
    const hot = (hitters: HeavyHitters): pb.HotName[] =>
      hitters
        .top(NAMES_SHOWN, nowMs)
        .map(({ name, perSecond }) => ({ name, milliPerSecond: Math.round(perSecond * 1_000) }));
    return {
      monotonicMs: Math.round(nowMs),
      outcomes: Object.fromEntries([...this.#outcomes].sort(([a], [b]) => (a < b ? -1 : 1))),
      queries: this.#queries,
      queriesFailed: this.#queriesFailed,
      commandLatency: this.commandMs.counts.slice(),
      queryLatency: this.#queryMs.counts.slice(),
      lines: hot(this.#lines),
      trains: hot(this.#trains),
      callers: hot(this.#callers),
    };
  }

  #sample(command: Uint8Array | null | undefined, nowMs: number): void {
    const run = command == null ? undefined : runOf(command);
    if (run == null) return;
    this.#lines.add(run.line, SAMPLED, nowMs);
    this.#trains.add(runPath(run), SAMPLED, nowMs);
  }
}

/** Returns undefined for a malformed command, which is rejected elsewhere. */
function runOf(command: Uint8Array): pb.RunKey | undefined {
  try {
    return commandRun(pb.Command.decode(command));
  } catch {
    return undefined;
  }
}
