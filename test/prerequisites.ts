/**
 * Decides whether a test is skipped for a missing prerequisite, as in `it.skipIf(lacksRoot)`. Nothing is skipped if RAILKV_CI is set,
 * so the test then runs and fails.
 */
import { spawnSync } from 'node:child_process';

export const lacks = (isPresent: () => boolean): boolean =>
  process.env['RAILKV_CI'] === undefined && !isPresent();

/** @param command A shell command that succeeds if the program is installed. */
export const lacksProgram = (command: string): boolean =>
  lacks(() => spawnSync('sh', ['-c', command]).status === 0);

export const lacksRoot = lacks(() => process.getuid?.() === 0);
export const lacksLinux = lacks(() => process.platform === 'linux');
