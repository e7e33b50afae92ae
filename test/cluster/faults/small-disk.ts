/** A small file system for a node's data directory. It is a tmpfs, and mounting one takes root. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';

/** Mounts a small tmpfs. Returns the reason if that failed, and otherwise undefined. */
export function mountSmallDisk(directory: string, mib: number): string | undefined {
  mkdirSync(directory, { recursive: true });
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${mib}m`, 'railkv-test', directory], { stdio: 'pipe' });
    return undefined;
  } catch (error) {
    return `a tmpfs cannot be mounted here, which takes root: ${String(error)}`;
  }
}

export function resizeDisk(directory: string, mib: number): void {
  execFileSync('mount', [
    '-t',
    'tmpfs',
    '-o',
    `remount,size=${mib}m`,
    '--options-mode',
    'ignore',
    'railkv-test',
    directory,
  ]);
}

export function unmountDisk(directory: string): void {
  execFileSync('umount', ['--lazy', directory]);
}
