/** The machine that a folder is installed on: its root directory, the user that runs railkv, and its service manager. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chownSync, existsSync, lchownSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { describe } from '../../../env/describe.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import type { Owner } from '../folder-files.js';
import { PLACES } from '../machine-manifest.js';

/** The user that the units in deploy/ name. */
const USER = 'railkv';
/** Matches the start of each absolute path in a unit or a cluster file that `PLACES` covers. */
const PLACE = /(?<=[=\s:-])\/(?:etc|var\/lib|var\/backups|opt|usr\/local\/bin)\/railkv/g;

export interface TargetOptions {
  /** The directory that stands for `/`. */
  readonly root: string | undefined;
  /** The program to run as systemctl. */
  readonly systemctl: string | undefined;
}

const LOG_LINES = 15;

export interface UnitState {
  /** False also while systemd waits to restart a process that has failed. */
  readonly isActive: boolean;
  /** Changes with every start of the unit. */
  readonly invocation: string;
}

export class Target {
  /** Empty for the real root directory. */
  readonly #root: string;
  readonly #systemctl: string | undefined;
  #owner: Owner | undefined;

  /** @throws UsageError if the root directory is unusable, or needs privileges that this process lacks */
  constructor({ root = '/', systemctl }: TargetOptions) {
    this.#root = resolve(root).replace(/^\/$/, '');
    if (!/^[\w./+-]*$/.test(this.#root))
      throw new UsageError(
        `a unit cannot name the directory ${root}`,
        'use a path of letters, digits, ".", "_", "+" and "-"',
      );
    const hasSystemd = existsSync('/run/systemd/system');
    // In the container image, the user railkv owns every place that an installation writes to.
    const isInImage = (): boolean => !hasSystemd && outputOf('id', ['-un']).trim() === USER;
    if (this.#root === '' && process.getuid?.() !== 0 && !isInImage())
      throw new UsageError(
        'only root can install railkv',
        'use sudo, or install under another directory with --root',
      );
    // The machine's own systemd does not read the units under another root directory.
    this.#systemctl = systemctl ?? (this.#root === '' && hasSystemd ? 'systemctl' : undefined);
  }

  get hasSystemd(): boolean {
    return this.#systemctl !== undefined;
  }

  /** The user railkv, who is created if necessary. Under another root directory it is undefined, and the caller owns all files. */
  get owner(): Owner | undefined {
    if (this.#root !== '' || this.#owner !== undefined) return this.#owner;
    if (spawnSync('id', [USER]).status !== 0)
      run('useradd', [
        '--system',
        '--user-group',
        '--no-create-home',
        '--home-dir',
        PLACES.data,
        '--shell',
        '/usr/sbin/nologin',
        USER,
      ]);
    this.#owner = { uid: Number(run('id', ['-u', USER])), gid: Number(run('id', ['-g', USER])) };
    return this.#owner;
  }

  /** @param path An absolute path as the units in deploy/ write it. */
  at(path: string): string {
    return `${this.#root}${path}`;
  }

  /** Adapts the paths in a unit or a cluster file to the root directory. */
  relocate(text: string): string {
    return text.replace(PLACE, (path) => this.at(path));
  }

  /** Creates a directory that only the user railkv can open. */
  makePrivateDirectory(path: string): void {
    withOpenFolders(() => mkdirSync(dirname(path), { recursive: true }));
    mkdirSync(path, { recursive: true, mode: 0o700 });
    if (this.owner !== undefined) chownSync(path, this.owner.uid, this.owner.gid);
  }

  /** Gives a directory and everything in it to the user railkv. */
  chownToServiceUser(path: string): void {
    const { owner } = this;
    if (owner === undefined) return;
    lchownSync(path, owner.uid, owner.gid);
    for (const entry of readdirSync(path, { withFileTypes: true })) {
      if (entry.isDirectory()) this.chownToServiceUser(join(path, entry.name));
      else lchownSync(join(path, entry.name), owner.uid, owner.gid);
    }
  }

  /** Returns undefined without systemd, or if the program that stands for systemctl cannot show a unit. */
  stateOf(unit: string): UnitState | undefined {
    if (this.#systemctl === undefined) return undefined;
    const shown = outputOf(this.#systemctl, ['show', '--property=ActiveState,InvocationID', unit]);
    const state = /^ActiveState=(.+)/m.exec(shown)?.[1];
    if (state === undefined) return undefined;
    return { isActive: state === 'active', invocation: /^InvocationID=(.*)/m.exec(shown)?.[1] ?? '' };
  }

  /** Returns the last lines of a unit's log, from the journalctl beside systemctl. */
  logOf(unit: string): string {
    if (this.#systemctl === undefined) return '';
    const journalctl = join(dirname(this.#systemctl), 'journalctl');
    outputOf(journalctl, ['--sync']);
    return outputOf(journalctl, ['--output=cat', `--lines=${LOG_LINES}`, '--unit', unit]).trim();
  }

  /** Does nothing without systemd. */
  systemctl(...args: string[]): void {
    if (this.#systemctl !== undefined) run(this.#systemctl, args);
  }
}

/** Runs a synchronous step that creates directories as root, which the user railkv must be able to enter. */
export function withOpenFolders<T>(step: () => T): T {
  const umask = process.umask(0o022);
  try {
    return step();
  } finally {
    process.umask(umask);
  }
}

/** Returns what a query prints, even if it fails. */
function outputOf(program: string, args: readonly string[]): string {
  const { error, stdout } = spawnSync(program, args, { encoding: 'utf8' });
  return error === undefined ? stdout : '';
}

function run(program: string, args: readonly string[]): string {
  try {
    return execFileSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
  } catch (error) {
    throw new CommandFailed('UNUSABLE', `${program} failed: ${describe(error).trim()}`, {
      next: 'correct the cause and install again, which completes the installation',
      cause: error,
    });
  }
}
