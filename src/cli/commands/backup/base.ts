/** `railkv backup base`. It needs neither the target nor the key, because the running backup process saves the base. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { viewCluster } from '../../../health/cluster-view.js';
import { backupOf } from '../../../health/processes/backup.js';
import { BASE_REQUEST_KEY } from '../../../ops/backup/backup-keys.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { Invocation, Result } from '../../invocation.js';

const POLL_MS = 1_000;
/** The request is written again after this many polls, because a process that restarts forgets it. */
const POLLS_PER_REQUEST = 10;
const SILENT_MS_MAX = 15_000;

export async function requestBase(invocation: Invocation): Promise<Result> {
  const { call } = invocation;
  const { kv } = await invocation.client();
  await causeOfLag(invocation);
  await kv.put(BASE_REQUEST_KEY, randomUUID(), call);
  invocation.note(
    'waiting for railkv backup run to save the base, which goes on if you interrupt this command\n',
  );
  for (let polls = 1, shown = ''; ; polls += 1) {
    await sleep(POLL_MS);
    const request = await kv.get(BASE_REQUEST_KEY, { ...call, read: 'linearizable' });
    if (request === undefined) return { human: 'saved a new base\n', json: { saved: true } };
    if (polls % POLLS_PER_REQUEST !== 0) continue;
    const cause = await causeOfLag(invocation);
    if (cause !== '' && cause !== shown) invocation.note(`still waiting: ${cause}\n`);
    shown = cause;
    await kv.compareAndSet(BASE_REQUEST_KEY, { expected: request.value, value: request.value }, call);
  }
}

/** @throws CommandFailed BACKUP_NOT_RUNNING */
async function causeOfLag(invocation: Invocation): Promise<string> {
  const backup = backupOf(await viewCluster(await invocation.client(), invocation.call, { groups: false }));
  if (backup !== undefined && (backup.reportAgeMs ?? Infinity) <= SILENT_MS_MAX) return backup.cause;
  throw new CommandFailed(
    'BACKUP_NOT_RUNNING',
    `no backup process has reported in the last ${SILENT_MS_MAX / 1_000} s`,
    {
      exitCode: EXIT.unavailable,
      next: 'start railkv backup run, and repeat the command',
    },
  );
}
