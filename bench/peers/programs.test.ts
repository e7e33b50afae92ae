import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { missing, pathOf } from './programs.js';

const directory = temporaryFolder();

describe('programs of other systems', () => {
  it('are found in the first directory where they are executable', () => {
    writeFileSync(join(directory, 'server'), '', { mode: 0o755 });
    writeFileSync(join(directory, 'notes'), '', { mode: 0o644 });
    expect(pathOf('server', ['/nowhere', directory])).toBe(join(directory, 'server'));
    expect(pathOf('notes', [directory])).toBeUndefined();
  });

  it('that are missing are named with how to install them, each package once', () => {
    const needs = ['serverd', 'server-init', 'there'].map((program) => ({ program, package: 'server' }));
    const find = (program: string): string | undefined => (program === 'there' ? '/bin/there' : undefined);
    expect(missing(needs, find)).toBe('serverd and server-init not found: apt-get install server');
    expect(missing(needs.slice(2), find)).toBeUndefined();
  });
});
