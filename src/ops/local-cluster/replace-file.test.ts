import { readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { replaceFile } from './replace-file.js';

it('replaces an open file or a link by a private file, and leaves nothing else', () => {
  const folder = temporaryFolder();
  const [open, link] = [join(folder, 'open'), join(folder, 'link')];
  writeFileSync(open, 'old and long', { mode: 0o644 });
  symlinkSync(open, link);
  replaceFile(link, 'secret');
  expect(readFileSync(open, 'utf8')).toBe('old and long');
  replaceFile(open, 'secret');
  for (const path of [open, link])
    expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['secret', 0o600]);
  expect(readdirSync(folder).sort()).toEqual(['link', 'open']);
});
