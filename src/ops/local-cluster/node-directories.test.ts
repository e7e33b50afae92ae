import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { CommandFailed } from '../../text/command-failed.js';
import { holdsAnything, inspectDirectories } from './node-directories.js';

const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, directory: `/data/${id}` }));
const having =
  (...present: string[]) =>
  (directory: string) =>
    present.some((id) => directory.endsWith(id));

describe('what start finds', () => {
  it('is a new cluster only when no node has a directory', () => {
    expect(inspectDirectories(nodes, having())).toBe('new');
    expect(inspectDirectories(nodes, having('n1', 'n2', 'n3'))).toBe('complete');
  });

  it('is an error that lists every remedy when some directories are missing', () => {
    let refusal: unknown;
    try {
      inspectDirectories(nodes, having('n1', 'n3'));
    } catch (error) {
      refusal = error;
    }
    expect(refusal).toBeInstanceOf(CommandFailed);
    const { reason, message, details } = refusal as CommandFailed;
    expect(reason).toBe('NODE_DIRECTORY_MISSING');
    expect(message).toMatch(/^n2 has no directory, but n1, n3 have/);
    expect(details.next).toContain('/data/n2');
    expect(details.next).toContain('rename n2 to n4 in the cluster file');
    expect(details.next).toContain('railkv node decommission n2 --lost');
    expect(details.next).toContain('railkv serve --node n1');
    expect(details.next).toContain('railkv serve --data DIR');
    expect(details.next).not.toMatch(/remove|delete/);
  });

  it('treats an empty directory, such as an unused mount, as missing', () => {
    const directory = temporaryFolder();
    expect(holdsAnything(join(directory, 'missing'))).toBe(false);
    expect(holdsAnything(directory)).toBe(false);
    mkdirSync(join(directory, 'lost+found'));
    expect(holdsAnything(directory)).toBe(false);
    writeFileSync(join(directory, 'identity'), 'x');
    expect(holdsAnything(directory)).toBe(true);
  });
});
