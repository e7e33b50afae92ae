/** Runs git for the campaign. */
import { spawnSync } from 'node:child_process';
import { CampaignError } from './campaign-error.js';

/** @throws CampaignError */
export function git(root: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync('git', args, {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  const foundNothing = args[0] === 'grep' && status === 1;
  if (status !== 0 && !foundNothing)
    throw new CampaignError(`git ${args[0]} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.trimEnd();
}

/** Splits the output of a command with `-z`. */
export const pathsIn = (output: string): string[] => output.split('\0').filter((path) => path !== '');
