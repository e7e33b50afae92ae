import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { writePlan } from './plan-file.js';

it('replaces an earlier plan, but no other file', () => {
  const folder = temporaryFolder();
  const path = join(folder, 'file');
  const plan = {} as Parameters<typeof writePlan>[1];
  writePlan(path, plan, 0);
  writePlan(path, plan, 1_000);
  expect(readFileSync(path, 'utf8')).toContain('00:00:01');
  writeFileSync(path, 'a secret\n');
  expect(() => writePlan(path, plan, 0)).toThrow('is not a recovery plan');
  expect(readFileSync(path, 'utf8')).toBe('a secret\n');
});
