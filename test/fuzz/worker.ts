/** Runs the inputs of one target in a thread, which the fuzzer can cap and stop. */
import { parentPort, workerData } from 'node:worker_threads';
import { seededRandom } from '../../src/env/seeded-random.js';
import type { WorkerEvent, WorkerTask } from './fuzzer.js';
import { mutate } from './mutate.js';
import type { TargetFactory } from './target.js';

const { module, target, folder, firstSeed, lastSeed, durationMs } = workerData as WorkerTask;
const send = (event: WorkerEvent): void => parentPort?.postMessage(event);

const { TARGETS } = (await import(module)) as { TARGETS: Record<string, TargetFactory> };
const parser = await TARGETS[target]!(folder);
// A sample that is itself refused would test only the first check of its parser.
for (const each of parser.samples) await each.parse(each.bytes);

const untilMs = performance.now() + durationMs;
for (let seed = firstSeed; seed <= lastSeed && performance.now() < untilMs; seed += 1) {
  const random = seededRandom(seed);
  const sample = random.pick(parser.samples)!;
  const input = mutate(sample.bytes, random.pick(parser.samples)!.bytes, random);
  // The copy keeps the message small, because a Buffer may be a view of a larger one.
  send({ kind: 'began', seed, sample: sample.name, input: new Uint8Array(input) });
  try {
    await sample.parse(input);
  } catch (error) {
    if (parser.isRefusal(error)) send({ kind: 'refused' });
    else
      send({ kind: 'failed', why: error instanceof Error ? (error.stack ?? error.message) : String(error) });
  }
}
send({ kind: 'finished' });
