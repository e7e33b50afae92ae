/** Admin.Compact: starts a compaction of this node's databases, and reports its progress. */
import { sleep } from '../../env/sleep.js';
import type { pb } from '../../proto/index.js';
import type { NodeCore } from '../host/node/node-core.js';

export type CompactCore = Pick<NodeCore, 'env' | 'store' | 'compactions'>;

const PROGRESS_INTERVAL_MS = 500;

export async function* compact({
  env,
  store,
  compactions,
}: CompactCore): AsyncGenerator<pb.CompactProgress.$Properties, void> {
  let hasEnded = false;
  const running = compactions.compact();
  const end = (): void => {
    hasEnded = true;
  };
  running.then(end, end);
  const percent = (): number => Math.floor(100 * compactions.fraction);
  for (;;) {
    yield { percent: percent() };
    await sleep(env.clock, PROGRESS_INTERVAL_MS);
    if (hasEnded) break;
  }
  const result = await running;
  const { logBytes, stateBytes } = store.diskUse;
  yield {
    ...result,
    done: true,
    corruptTable: store.corruptTable ?? '',
    percent: result.complete ? 100 : percent(),
    diskBytes: logBytes + stateBytes,
  };
}
