/**
 * Shows the progress of a long operation: a bar on a terminal, otherwise a line every few seconds. It writes to standard error,
 * so that standard output contains only the result.
 */
import type CliProgress from 'cli-progress';
import { escapeControls } from '../../text/escape.js';
import { onDemand } from '../../text/on-demand.js';
import type { Terminal } from '../terminal.js';

const cliProgress = onDemand<typeof CliProgress>('cli-progress');

export interface ProgressMeter {
  /** Sets the number of finished items. `note` describes the current step. */
  update(done: number, note?: string): void;
  /** Removes the bar, or writes the last line. */
  stop(): void;
}

const LINE_EVERY_MS = 2_000;
const ENDING = ['SIGINT', 'SIGTERM'] as const;

export function startProgress(terminal: Terminal, label: string, total: number): ProgressMeter {
  return terminal.errIsTty ? bar(label, total, terminal.columns ?? 80) : lines(terminal, label, total);
}

/** Returns the columns needed beside the bar for the label, count, total, time and spacing. */
const beside = (label: string, total: number): number => label.length + 2 * String(total).length + 14;

function bar(label: string, total: number, columns: number): ProgressMeter {
  const barsize = columns < 100 ? 15 : 30;
  // The note is truncated to fit the terminal, because a line that wraps could not be erased completely.
  const room = Math.max(0, columns - barsize - beside(label, total));
  const cut = (note: string): string => (note.length > room ? `${note.slice(0, room - 3)}...` : note);
  const drawn = new (cliProgress().SingleBar)({
    format: `${label} [{bar}] {value}/{total}  {duration_formatted}  {note}`,
    barCompleteChar: '=',
    barIncompleteChar: ' ',
    barsize,
    hideCursor: true,
    clearOnComplete: true,
    stream: process.stderr,
    // Disabled because the library's SIGINT and SIGTERM handler only removes the bar, so the command would keep running.
    gracefulExit: false,
  });
  const end = (signal: NodeJS.Signals): void => {
    stop();
    // If the command has its own handler, as `start` does, that handler stops the work. Otherwise raise the signal again for its
    // default action.
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };
  const stop = (): void => {
    for (const signal of ENDING) process.removeListener(signal, end);
    drawn.stop();
  };
  for (const signal of ENDING) process.once(signal, end);
  drawn.start(total, 0, { note: '' });
  return { update: (done, note = '') => drawn.update(done, { note: cut(escapeControls(note)) }), stop };
}

function lines(terminal: Terminal, label: string, total: number): ProgressMeter {
  let printedMs = terminal.now();
  let printed = 0;
  let reached = 0;
  const print = (note: string): void => {
    printed = reached;
    printedMs = terminal.now();
    terminal.err(`${label}: ${reached} of ${total}${note === '' ? '' : `  ${note}`}\n`);
  };
  return {
    update(done, note = '') {
      reached = done;
      if (terminal.now() - printedMs >= LINE_EVERY_MS) print(note);
    },
    stop() {
      if (printed !== reached) print('');
    },
  };
}

/** A meter that prints nothing. */
export const noProgress: ProgressMeter = { update() {}, stop() {} };

const OUTAGE_WARNING_EVERY_MS = 10_000;

/** Returns the `onError` of a change feed. It limits its warnings, because every group of a feed reports the same outage. */
export function outageWarnings(terminal: Terminal): (error: Error) => void {
  let nextMs = 0;
  return ({ message }) => {
    if (terminal.now() < nextMs) return;
    nextMs = terminal.now() + OUTAGE_WARNING_EVERY_MS;
    terminal.err(`warning: changes may be late, retrying: ${escapeControls(message)}\n`);
  };
}
