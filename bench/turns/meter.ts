/**
 * Preloaded into each node of the benchmark. It appends the CPU time of every long turn of the event loop to the file that
 * `RAILKV_TURNS` names. Unlike wall time, that figure does not depend on the machine's other work.
 */
import { appendFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const SAMPLE_MS = 2;
export const SHOWN_MS_MIN = 10;

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

const file = process.env['RAILKV_TURNS'];
if (isMainThread && file !== undefined) {
  let lastMs = cpuMs();
  setInterval(() => {
    const turnMs = cpuMs() - lastMs;
    if (turnMs >= SHOWN_MS_MIN) appendFileSync(file, `${Math.round(turnMs)}\n`);
    lastMs = cpuMs();
  }, SAMPLE_MS).unref();
}
