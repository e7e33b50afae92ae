/**
 * Turns an operating system error into a message with the path, the cause and the next step. These errors are UNUSABLE and not
 * DAMAGED, because they do not show that any data is corrupt.
 */

import { statSync } from 'node:fs';
import { describe } from '../../env/describe.js';
import { StoreError } from '../store-error.js';

interface Cause {
  readonly codes: readonly string[];
  /** A pattern for LevelDB's error messages, which carry no error code. */
  readonly words: string;
  readonly why: string;
  readonly next: string;
}

const CAUSES: readonly Cause[] = [
  {
    codes: ['EACCES', 'EPERM'],
    words: 'permission denied|operation not permitted',
    why: 'permission denied',
    next: 'give the user that runs the node access to it (chown, chmod)',
  },
  {
    codes: ['EROFS'],
    words: 'read-only file system',
    why: 'its file system is mounted read-only',
    next: 'remount it read-write (the kernel log shows why it is read-only)',
  },
  {
    codes: ['EMFILE', 'ENFILE'],
    words: 'too many open files',
    why: 'too many open files',
    next: 'raise the limit (ulimit -n; LimitNOFILE= of a systemd unit)',
  },
  {
    codes: ['ENOMEM'],
    words: 'cannot allocate memory|out of memory',
    why: 'the machine has no memory left',
    next: 'free some memory',
  },
  {
    codes: ['ENOSPC', 'EDQUOT'],
    words: 'no space left on device|quota exceeded',
    why: 'the disk is full',
    next: 'free some disk space',
  },
  {
    codes: ['ENOENT'],
    words: 'no such file or directory',
    why: 'it does not exist',
    next: 'restore it, and check whether it was moved or its file system is not mounted',
  },
  {
    codes: ['EISDIR'],
    words: 'is a directory',
    why: 'it is a directory but should be a file',
    next: 'restore the file',
  },
  {
    codes: ['ENOTDIR'],
    words: 'not a directory',
    why: 'part of its path is a file but should be a directory',
    next: 'restore the directory',
  },
  {
    codes: ['ESTALE', 'ENOTCONN', 'ETIMEDOUT', 'EHOSTDOWN', 'EHOSTUNREACH'],
    words: 'stale file handle|not connected|timed out|host is down|no route to host',
    why: 'its file system does not respond',
    next: 'remount it',
  },
  {
    codes: ['ENOLCK'],
    words: 'no locks available|function not implemented',
    why: 'its file system does not support locks',
    next: 'use a local disk, or mount it with locks',
  },
  {
    codes: ['EIO'],
    words: 'input/output error',
    why: 'the disk reports an error',
    next: 'check the kernel log (dmesg), and reattach the volume or replace the disk',
  },
];

/** @param error the error of a system call, or a LevelDB error, whose message may name a more exact path than `place` */
export function unusable(place: string, error: unknown): StoreError {
  const path =
    /^IO error: (?:lock )?(\/.*?): [^:]*$/.exec(error instanceof Error ? error.message : '')?.[1] ?? place;
  const cause = causeOf(error);
  if (cause === undefined) return refusal(path, describe(error), error);
  const rights = cause.codes.includes('EACCES') ? ownership(path) : '';
  return refusal(path, `${cause.why}${rights}`, error, cause.next);
}

/** @param code a system error code, such as EIO */
export const isCausedBy = (error: unknown, code: string): boolean =>
  causeOf(error)?.codes.includes(code) === true;

export function refusal(path: string, why: string, cause?: unknown, next?: string): StoreError {
  const step = next === undefined ? '' : `. Next: ${next}; then start again`;
  return new StoreError('UNUSABLE', `${path} cannot be used: ${why}${step}`, { cause });
}

function causeOf(error: unknown): Cause | undefined {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const known = CAUSES.find(({ codes }) => typeof code === 'string' && codes.includes(code));
  const words = describe(error);
  return known ?? CAUSES.find((cause) => new RegExp(cause.words, 'i').test(words));
}

function ownership(path: string): string {
  try {
    const { uid, mode } = statSync(path);
    const own = process.geteuid?.() ?? '?';
    return ` (it belongs to user ${uid} and has mode ${(mode & 0o7777).toString(8).padStart(3, '0')}; the node runs as user ${own})`;
  } catch {
    return ''; // a parent directory is the inaccessible one
  }
}
