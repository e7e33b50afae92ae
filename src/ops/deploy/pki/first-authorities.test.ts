import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import * as files from '../../local-cluster/replace-file.js';
import { AuthorityFolder } from '../plan/authority-folder.js';
import { writeFirstAuthorities } from './first-authorities.js';

it('completes the CAs after an interrupted attempt, and never replaces complete ones', () => {
  const directory = temporaryFolder();
  const validity = { nowMs: Date.now(), lengthMs: 86_400_000 };
  const open = () =>
    new AuthorityFolder({ directory, validity, renewsAll: false, isDryRun: false }).open('main', undefined);
  const { replaceFile } = files;
  // The first attempt ends after the CAs, but before the token key.
  const failing = vi.spyOn(files, 'replaceFile').mockImplementation((path, ...rest) => {
    if (path.endsWith('token.pub')) throw new Error('the disk is full');
    replaceFile(path, ...rest);
  });
  expect(open).toThrow('the disk is full');
  failing.mockRestore();
  open();
  const key = readFileSync(join(directory, 'token.key'), 'utf8');
  open();
  expect(() => writeFirstAuthorities(directory, 'main', validity)).toThrow('already exists');
  expect(readFileSync(join(directory, 'token.key'), 'utf8')).toBe(key);
});
