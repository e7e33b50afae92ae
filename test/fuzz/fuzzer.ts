/**
 * Gives a parser mutated samples under caps on memory and time. A finding is an input that causes an error which the parser does not
 * promise, ends the thread, or exceeds a cap. The time is CPU time, so that a busy machine causes no finding.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { projectRoot } from '../cluster/project-root.js';

export interface Caps {
  readonly heapMib: number;
  /** The growth of the process, which includes buffers outside the heap. */
  readonly residentMib: number;
  readonly cpuMsPerInput: number;
}

export const CAPS: Caps = { heapMib: 256, residentMib: 1_024, cpuMsPerInput: 3_000 };
/** An input that waits for something uses no CPU, so it is stopped by the clock. */
const WAIT_MS_MAX = 120_000;
const POLL_MS = 100;

export interface Run {
  readonly target: string;
  readonly firstSeed: number;
  readonly lastSeed: number;
  /** No input begins later than this after the first one. */
  readonly durationMs: number;
  /** The URL of the module that exports `TARGETS`. */
  readonly module?: string;
}

export type WorkerTask = Required<Run> & { readonly folder: string };

interface Input {
  readonly seed: number;
  readonly sample: string;
  readonly input: Uint8Array;
}

export type WorkerEvent =
  | ({ readonly kind: 'began' } & Input)
  | { readonly kind: 'failed'; readonly why: string }
  | { readonly kind: 'refused' | 'finished' };

export interface Outcome {
  inputs: number;
  refused: number;
  readonly findings: (Input & { readonly why: string })[];
}

/** The thread runs built files, also when a test starts it. */
export const builtUrl = (name: string): string =>
  pathToFileURL(join(projectRoot, 'dist/test/fuzz', name)).href;

/** @throws Error if the target cannot be set up, or refuses one of its own samples */
export async function fuzz(run: Run, caps = CAPS): Promise<Outcome> {
  const outcome: Outcome = { inputs: 0, refused: 0, findings: [] };
  const untilMs = performance.now() + run.durationMs;
  for (let firstSeed: number | undefined = run.firstSeed; firstSeed !== undefined;) {
    const folder = mkdtempSync(join(tmpdir(), 'railkv-fuzz-'));
    const durationMs = untilMs - performance.now();
    try {
      firstSeed = await runThread(
        { module: builtUrl('targets.js'), ...run, firstSeed, durationMs, folder },
        caps,
        outcome,
      );
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
  return outcome;
}

const cpuMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1_000;

/** @returns the seed at which a new thread must continue, if an input has ended this one */
async function runThread(task: WorkerTask, caps: Caps, outcome: Outcome): Promise<number | undefined> {
  const residentMax = process.memoryUsage.rss() + caps.residentMib * 2 ** 20;
  const worker = new Worker(new URL(builtUrl('worker.js')), {
    workerData: task,
    resourceLimits: { maxOldGenerationSizeMb: caps.heapMib, stackSizeMb: 1 },
    execArgv: [],
  });
  const end = Promise.withResolvers<string | undefined>();
  let current: Input | undefined;
  let polled: { input: Input | undefined; cpuMs: number; atMs: number } | undefined;
  worker.on('message', (event: WorkerEvent) => {
    if (event.kind === 'began') {
      current = event;
      outcome.inputs += 1;
    } else if (event.kind === 'failed') outcome.findings.push({ ...current!, why: event.why });
    else if (event.kind === 'refused') outcome.refused += 1;
    else end.resolve(undefined);
  });
  let crash: Error | undefined;
  worker.on('error', (error: Error) => (crash = error));
  worker.on('exit', (code) => end.resolve(crash?.stack ?? `the thread exited with code ${code}`));
  const timer = setInterval(() => {
    if (current === undefined) return;
    if (polled?.input !== current) polled = { input: current, cpuMs: cpuMs(), atMs: performance.now() };
    if (cpuMs() - polled.cpuMs > caps.cpuMsPerInput)
      end.resolve(`it took over ${caps.cpuMsPerInput} ms of CPU`);
    if (performance.now() - polled.atMs > WAIT_MS_MAX) end.resolve('it never returned');
    if (process.memoryUsage.rss() > residentMax)
      end.resolve(`it took over ${caps.residentMib} MiB of memory`);
  }, POLL_MS);
  const why = await end.promise;
  const last = current;
  clearInterval(timer);
  worker.removeAllListeners('message');
  await worker.terminate();
  if (why === undefined) return undefined;
  if (last === undefined) throw new Error(`target ${task.target} cannot start: ${why}`);
  outcome.findings.push({ ...last, why });
  return last.seed + 1;
}
