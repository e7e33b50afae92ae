import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writePlan } from './plan-file.js';

it('replaces an earlier plan, but no other file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'railkv-plan-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'file');
  const plan = {} as Parameters<typeof writePlan>[1];
  writePlan(path, plan, 0);
  writePlan(path, plan, 1_000);
  expect(readFileSync(path, 'utf8')).toContain('00:00:01');
  writeFileSync(path, 'a secret\n');
  expect(() => writePlan(path, plan, 0)).toThrow('is not a recovery plan');
  expect(readFileSync(path, 'utf8')).toBe('a secret\n');
});
