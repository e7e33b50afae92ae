/** `railkv backup run` and `railkv backup off`. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { RailkvError } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import type { Env, Logger } from '../../../env/env.js';
import { listenForStop } from '../../../env/stop-signals.js';
import { readContents } from '../../../ops/backup/continuous/backup-contents.js';
import { BackupStore, clustersAt } from '../../../ops/backup/continuous/backup-store.js';
import type { BackupValues, OpenBackup } from '../../../ops/backup/continuous/settings.js';
import { Shipper } from '../../../ops/backup/continuous/shipper.js';
import { testTarget } from '../../../ops/backup/continuous/target.js';
import { TargetWatch } from '../../../ops/backup/continuous/target-watch.js';
import { jobEnv } from '../../../ops/launch/job-env.js';
import { onParentGone } from '../../../ops/local-cluster/parent-pipe.js';
import { reportState } from '../../deployed-job.js';
import type { Invocation, Result } from '../../invocation.js';
import { withBackup } from './opened-backup.js';

const CONNECT_PAUSE_MS = 1_000;

export const run = (invocation: Invocation, values: BackupValues): Promise<Result> =>
  withBackup(invocation, values, async ({ target, keys, keepMs }) => {
    const env = jobEnv('backup');
    onParentGone(() => process.exit());
    const test = (): Promise<void> => testTarget(target, `test-${randomBytes(8).toString('hex')}`);
    await test().catch(async (error: unknown) => {
      const isFreed = await freeSpace(invocation, { target, keys, keepMs }, env).catch((why: unknown) =>
        env.log.warn({ why: describe(why) }, 'retention failed'),
      );
      if (!isFreed) throw error;
      await test();
    });
    reportState(invocation, 'waiting', 'it needs the nodes, and a first restore point');
    const store = new BackupStore(target, keys, await clusterIdOf(invocation, env.log));
    const [signals, stop] = [listenForStop(), new AbortController()];
    void signals.asked.then(() => stop.abort());
    const onReady = (): void => {
      reportState(invocation, 'ready');
      invocation.terminal.err(`ready: backing up ${store.clusterId} to ${target.name}\n`);
    };
    const shipper = new Shipper({
      client: await invocation.client(),
      env,
      store,
      keepMs,
      version: invocation.host.version,
      usesTls: invocation.usesTls(),
      onReady,
    });
    await shipper.run(stop.signal).finally(signals.release);
    return { human: '', json: undefined };
  });

/** Applies the retention to a target that fails its test, because it may be full. @returns false if it has no backup to free */
async function freeSpace(
  invocation: Invocation,
  { target, keys, keepMs }: Omit<OpenBackup, 'patient'>,
  env: Pick<Env, 'clock' | 'log'>,
): Promise<boolean> {
  if ((await clustersAt(target).catch(() => [])).length === 0) return false;
  const client = await invocation.client();
  const store = new BackupStore(target, keys, (await client.cluster.describe()).clusterId);
  const watch = new TargetWatch({ store, client, env, keepMs });
  const { last } = await readContents(store);
  const survey = await watch.check(last);
  if (survey === undefined || survey.usable.size === 0) return false;
  await watch.applyRetention(survey, 0, true);
  return true;
}

/** Waits for the cluster, because the nodes may start after this process. */
async function clusterIdOf(invocation: Invocation, log: Logger): Promise<string> {
  for (let isFirst = true; ; isFirst = false) {
    try {
      return (await (await invocation.client()).cluster.describe()).clusterId;
    } catch (error) {
      if (!(error instanceof RailkvError) || error.retry === 'never') throw error;
      if (isFirst) log.warn({ why: error.message }, 'waiting for the cluster');
      await sleep(CONNECT_PAUSE_MS);
    }
  }
}

export async function off(invocation: Invocation): Promise<Result> {
  await (await invocation.client()).operations.expectBackup(false, invocation.call);
  return {
    human: 'the cluster expects no continuous backup; railkv backup run starts one again\n',
    json: { expected: false },
  };
}
