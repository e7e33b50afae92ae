/** Follows a cluster's logs once a second as a continuous backup does, discards the entries, and counts the exact points. */
import { setTimeout as sleep } from 'node:timers/promises';
import { LogTail } from '../../src/ops/backup/log/log-tail.js';
import { realEnv } from '../../src/server/main/real-env.js';
import type { BenchCluster } from './bench-cluster.js';

const ROUND_MS = 1_000;

/** @returns A function that ends the reading, and describes it. */
export async function tailLogs(cluster: BenchCluster): Promise<() => Promise<string>> {
  const client = await cluster.connect();
  const tail = new LogTail(client, realEnv('error', 'bench'), 'backup');
  let positions = await tail.begin();
  let isStopped = false;
  const follow = async (): Promise<string> => {
    const cutsMs: number[] = [];
    let [exact, exactMs, longestMs] = [0, Date.now(), 0];
    while (!isStopped) {
      const next = sleep(ROUND_MS);
      const round = await tail.round(positions, async () => {});
      ({ positions } = round);
      cutsMs.push(round.endedMs - round.beganMs);
      longestMs = Math.max(longestMs, round.beganMs - exactMs);
      if (round.point === 'exact') [exact, exactMs] = [exact + 1, round.beganMs];
      await next;
    }
    cutsMs.sort((a, b) => a - b);
    return `  ${exact} of ${cutsMs.length} points exact, at most ${(longestMs / 1_000).toFixed(1)} s apart; two passes took ${cutsMs[cutsMs.length >> 1]} ms, at most ${cutsMs.at(-1)} ms`;
  };
  const following = follow().finally(() => client.close());
  following.catch(() => undefined); // The caller gets the error, so that it can stop the nodes.
  return () => {
    isStopped = true;
    return following;
  };
}
