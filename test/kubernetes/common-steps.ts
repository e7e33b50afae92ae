/** The values and steps that several parts of `npm run kubernetes` use. */
import assert from 'node:assert/strict';
import type { Step } from '../step.js';
import type { Round } from './buyers.js';
import { CHART, type Namespace, RELEASE } from './namespace.js';

export const SAMPLE = `--values ${CHART}/sample-values.yaml`;
/** Only the values that three nodes need to fit on one small machine. */
export const SMALL =
  '--set acceptDataLoss=true,noBackup=true,nodes.resources.requests.cpu=150m,nodes.resources.requests.memory=512Mi';
export const BUY =
  "railkv buy --train G105 --from 'Beijing South' --to 'Shanghai Hongqiao' --date +4d --class second --passenger";

/** Checks that `work` neither replaces nor restarts one of the pods that are ready before it. */
export async function withoutRestart(space: Namespace, work: () => Promise<unknown>): Promise<void> {
  const before = (await space.nodePods()).filter(({ isReady }) => isReady);
  await work();
  const after = await space.nodePods();
  for (const { name, uid, restarts } of before)
    assert.ok(
      after.some((pod) => pod.uid === uid && pod.restarts === restarts),
      `${name} has restarted`,
    );
}

export interface Buying {
  /** Runs `work` as a step while the buyers pay. If it is planned, none of their requests may fail. */
  selling(name: string, work: () => Promise<unknown>, isPlanned?: boolean): Promise<void>;
  audit(): Promise<void>;
}

export async function startBuying(space: Namespace, step: Step): Promise<Buying> {
  const token = (await space.run('railkv cert token searcher --role agency --dir certs')).trim();
  const secret = await space.run(
    `kubectl get secret ${RELEASE}-authority -o jsonpath='{.data.bank\\.secret}' | base64 -d`,
  );
  const buyers = await space.startBuyers();
  const selling = (name: string, work: () => Promise<unknown>, isPlanned = true): Promise<void> =>
    step(name, async () => {
      await buyers({ do: 'start', token });
      await work();
      const { orders, writes, searches, slowestWriteMs, failures } = await buyers<Round>({ do: 'stop' });
      if (isPlanned) assert.deepEqual(failures, []);
      assert.ok(orders > 0, `nothing was sold: ${failures.join('\n')}`);
      return `${orders} paid orders, ${writes} writes (slowest ${slowestWriteMs} ms), ${searches} searches, ${failures.length} failed`;
    });
  const audit = (): Promise<void> =>
    step('the audit', async () => {
      const [checked, ...faults] = await buyers<string[]>({ do: 'audit', secret });
      assert.deepEqual(faults, []);
      return `${checked} agree`;
    });
  return { selling, audit };
}
