/** The production Env: the real clock, randomness, logger and process exit. The simulator replaces these with seeded ones. */
import { randomFillSync } from 'node:crypto';
import { fstatSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { pino } from 'pino';
import type { Clock, Env, Fatal, Logger, Random } from '../../env/env.js';
import { terminalLogLine } from '../../text/log-line.js';
import type { StoreConfig } from '../config/store-config.js';

/** EX_SOFTWARE from sysexits.h. The node exits with it when continuing could break a guarantee. */
export const EXIT_FATAL = 70;

export const realClock: Clock = {
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
  soon(callback) {
    setImmediate(callback);
  },
};

/** Uses the system's random generator, because nodes that start at the same moment must not draw the same election timeouts. */
export function cryptoRandom(): Random {
  const pool = new Uint32Array(256);
  let at = pool.length;
  return {
    next() {
      if (at === pool.length) {
        randomFillSync(pool);
        at = 0;
      }
      const word = pool[at] ?? 0;
      at += 1;
      return word / 2 ** 32;
    },
  };
}

const SYSLOG_PRIORITIES: Readonly<Record<string, number>> = { fatal: 2, error: 3, warn: 4, info: 6 };

/**
 * Returns a function that prefixes a log line with its priority if the output is systemd's journal, so that `journalctl -p` works.
 * The journal removes the prefix. A child with another output inherits JOURNAL_STREAM too, so the variable alone is no proof.
 */
function prioritised(output: number): (line: string) => string {
  const stream = process.env['JOURNAL_STREAM'];
  const file = stream === undefined ? undefined : fstatSync(output, { bigint: true });
  if (file === undefined || stream !== `${file.dev}:${file.ino}`) return (line) => line;
  return (line) => `<${SYSLOG_PRIORITIES[/^\{"level":"(\w+)/.exec(line)?.[1] ?? ''] ?? 7}>${line}`;
}

/** Returns the function that adapts a JSON line to its reader. A terminal gets text, unless RAILKV_LOG_FORMAT is `json`. */
const formatFor = (output: number): ((line: string) => string) =>
  isatty(output) && process.env['RAILKV_LOG_FORMAT'] !== 'json' ? terminalLogLine : prioritised(output);

/** The maximum size of the log lines that are buffered while the output is blocked. Further lines are dropped. */
const WAITING_BYTES_MAX = 2 ** 20;

/**
 * Creates a logger that writes JSON lines synchronously, so that the last line survives a crash. A blocked pipe or a full log
 * disk never stops sales: the lines are buffered, and written together with a later line.
 * @param output A non-blocking file descriptor.
 */
export function jsonLogger(
  level: StoreConfig['logLevel'],
  fields: Readonly<Record<string, unknown>>,
  output: number,
): Logger {
  const destination = pino.destination({
    dest: output,
    sync: true,
    maxLength: WAITING_BYTES_MAX,
    retryEAGAIN: () => false, // a retry would block the thread until the pipe is read
  });
  destination.on('error', () => {});
  return pino(
    {
      level,
      base: fields,
      hooks: { streamWrite: formatFor(output) },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { err: pino.stdSerializers.errWithCause, cause: causeText },
    },
    destination,
  );
}

function causeText(cause: unknown): unknown {
  return cause instanceof Error ? pino.stdSerializers.errWithCause(cause) : cause;
}

export interface ProcessEnd {
  exit(code: number): never;
  /** Writes the text synchronously. */
  write(text: string): void;
}

const thisProcess: ProcessEnd = {
  exit: (code) => process.exit(code),
  write(text) {
    try {
      writeSync(1, formatFor(1)(text));
    } catch {
      // Standard output is closed. The exit code still reports the failure.
    }
  },
};

/**
 * Creates the function that logs one fatal line and exits immediately. A second failure during the exit is not logged.
 * @param fields The fields that identify the node in the log line.
 */
export function fatalEnd(end: ProcessEnd, fields: Readonly<Record<string, unknown>>): Fatal {
  let ending = false;
  return (reason, cause) => {
    if (!ending) {
      ending = true;
      const err =
        cause instanceof Error ? { type: cause.name, message: cause.message, stack: cause.stack } : cause;
      const line = { level: 'fatal', time: new Date().toISOString(), ...fields, err, msg: reason };
      end.write(`${JSON.stringify(line)}\n`);
    }
    return end.exit(EXIT_FATAL);
  };
}

export function realEnv(level: StoreConfig['logLevel'], nodeId: string): Env {
  const fields = { node: nodeId, pid: process.pid };
  void process.stdout; // accessing stdout makes Node.js switch a pipe or socket to non-blocking mode
  return {
    clock: realClock,
    random: cryptoRandom(),
    log: jsonLogger(level, fields, 1),
    fatal: fatalEnd(thisProcess, fields),
  };
}
