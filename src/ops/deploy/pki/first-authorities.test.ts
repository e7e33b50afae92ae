import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { AuthorityFolder } from '../plan/authority-folder.js';
import { writeFirstAuthorities } from './first-authorities.js';

it('completes the CAs after an interrupted attempt, and never replaces complete ones', () => {
  const directory = temporaryFolder();
  const validity = { nowMs: Date.now(), lengthMs: 86_400_000 };
  const open = () =>
    new AuthorityFolder({ directory, validity, renewsAll: false, isDryRun: false }).open('main', undefined);
  // A folder in the place of a temporary file ends the first attempt after the CAs, but before the token key.
  mkdirSync(join(directory, 'token.pub.new'));
  expect(open).toThrow();
  rmSync(join(directory, 'token.pub.new'), { recursive: true });
  open();
  const key = readFileSync(join(directory, 'token.key'), 'utf8');
  open();
  expect(() => writeFirstAuthorities(directory, 'main', validity)).toThrow('already exists');
  expect(readFileSync(join(directory, 'token.key'), 'utf8')).toBe(key);
});
