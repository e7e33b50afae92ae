/** A command's access to its streams, environment and clock. Tests pass a fake in place of `processTerminal`. */

import { fchmodSync, fstatSync, fsyncSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { PRIVATE_FILE } from '../env/private-files.js';

export interface Terminal {
  /**
   * Writes to standard output. In a command, strings are escaped and bytes are not (output/escaping.ts).
   * @throws OutputLost if writing to a file fails. A pipe reports its errors asynchronously instead.
   */
  out(text: string | Uint8Array): void;
  /** Waits until the output so far has left this process, and is on disk if it goes to a file. Absent if `out` buffers nothing. */
  flush?(): Promise<void>;
  /** Closes standard output to other users, if it is a file. */
  makeOutputPrivate?(): void;
  /** Writes to standard error, like `out`. */
  err(text: string | Uint8Array): void;
  readonly outIsTty: boolean;
  readonly errIsTty: boolean;
  /** The terminal's width in columns, or undefined if the output is not a terminal. */
  readonly columns: number | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The wall clock, in ms since the epoch: for dates relative to today. */
  now(): number;
  /** Sleeps for `ms` milliseconds. Commands that poll the cluster call it between requests. */
  pause(ms: number): Promise<void>;
  /** Prompts the user and returns the reply, which is empty if standard input ends. */
  ask(question: string): Promise<string>;
  readonly inIsTty: boolean;
  /** Reads standard input to its end, or until there are more than `enough` bytes. */
  readInput(enough: number): Promise<Uint8Array>;
}

/** Standard output could not be written, so the command's output is lost. */
export class OutputLost extends Error {
  override readonly name = 'OutputLost';
  constructor(readonly code: string) {
    super(`standard output could not be written (${code})`);
  }
}

/** Writes synchronously, because Node's stream does not report a full disk. */
function writeToFile(text: string | Uint8Array): void {
  let left = typeof text === 'string' ? Buffer.from(text) : text;
  try {
    while (left.length > 0) left = left.subarray(writeSync(process.stdout.fd, left));
  } catch (error) {
    throw new OutputLost(error instanceof Error && 'code' in error ? String(error.code) : String(error));
  }
}

function isFile(fd: number): boolean {
  const stat = fstatSync(fd);
  return stat.isFile() || (stat.isCharacterDevice() && process.stdout.isTTY !== true);
}

async function flushOutput(): Promise<void> {
  if (fstatSync(process.stdout.fd).isFile()) return fsyncSync(process.stdout.fd);
  const error = await new Promise<NodeJS.ErrnoException | null | undefined>((resolve) =>
    process.stdout.write('', resolve),
  );
  if (error) throw new OutputLost(error.code ?? error.message);
}

function makeOutputPrivate(): void {
  try {
    if (fstatSync(process.stdout.fd).isFile()) fchmodSync(process.stdout.fd, PRIVATE_FILE);
  } catch {
    // The file belongs to another user, as under sudo, or its file system has no modes.
  }
}

/** The terminal of this process. */
export function processTerminal(): Terminal {
  return {
    out: isFile(process.stdout.fd) ? writeToFile : (text) => void process.stdout.write(text),
    flush: flushOutput,
    makeOutputPrivate,
    err: (text) => void process.stderr.write(text),
    outIsTty: process.stdout.isTTY === true,
    errIsTty: process.stderr.isTTY === true,
    columns: process.stdout.columns,
    env: process.env,
    now: () => Date.now(),
    pause: (ms) => sleep(ms),
    async ask(question) {
      using lines = createInterface({ input: process.stdin, output: process.stderr });
      return await new Promise((resolve) => {
        lines.once('close', () => resolve(''));
        lines.question(question, resolve);
      });
    },
    inIsTty: process.stdin.isTTY === true,
    async readInput(enough) {
      const parts: Buffer[] = [];
      let bytes = 0;
      for await (const part of process.stdin as AsyncIterable<Buffer>) {
        parts.push(part);
        bytes += part.length;
        if (bytes > enough) break;
      }
      return Buffer.concat(parts);
    },
  };
}
