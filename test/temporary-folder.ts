/** Gives a test run its own temporary folder, and removes it afterwards. It stays if a test failed, because failures name logs in it. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'railkv-'));
  chmodSync(folder, 0o1777); // as the system's folder, because some tests run a program as another user
  process.env['TMPDIR'] = folder;
  return () => {
    if (!process.exitCode) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };
}
