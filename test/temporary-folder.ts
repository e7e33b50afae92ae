/** Gives a test run its own temporary folder, and removes it afterwards. If a test has failed, it stays and is named, so tests need not delete their own folders. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'railkv-'));
  chmodSync(folder, 0o1777); // as the system's folder, because some tests run a program as another user
  process.env['TMPDIR'] = folder;
  return () => {
    if (process.exitCode) console.error(`The files and logs of the tests are kept in ${folder}`);
    else rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };
}
