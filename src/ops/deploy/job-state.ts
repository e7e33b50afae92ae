/**
 * The file in which a long-running job tells `railkv install` whether it works, because such a job has no /readyz. The file is in
 * the unit's RuntimeDirectory, which systemd deletes when the process ends.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readIfThere } from '../../server/main/durable-file.js';

const STATES = ['starting', 'waiting', 'failed', 'ready'] as const;

export interface ProcessState {
  /** `waiting` means that the process is set up correctly, and lacks only other machines or time. */
  readonly state: (typeof STATES)[number];
  readonly why: string;
}

export function writeJobState(directory: string, { state, why }: ProcessState): void {
  writeFileSync(join(directory, 'state'), `${state} ${why}\n`);
}

/** Returns undefined without the directory, as for a timer or a process that has ended. */
export function readJobState(directory: string): ProcessState | undefined {
  if (!existsSync(directory)) return undefined;
  const [word, ...why] = (readIfThere(join(directory, 'state')) ?? '').trim().split(' ');
  const state = STATES.find((each) => each === word);
  return state === undefined
    ? { state: 'starting', why: 'it is still starting' }
    : { state, why: why.join(' ') };
}
