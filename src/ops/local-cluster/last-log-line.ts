/** Finds the last line of a node's log, which `start` shows when the node exits unexpectedly. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { logMessage, parseLogLine } from '../../text/log-line.js';

const TAIL_BYTES = 64 * 1024;

/** @returns undefined if the log is missing or empty */
export function lastLogLine(path: string): string | undefined {
  const tail = readTail(path);
  if (tail === undefined) return undefined;
  const lines = tail.split('\n').filter((line) => line.trim() !== '');
  // Prefer the last fatal line, because it gives the cause. A crashing runtime only adds a stack trace after it.
  const fatal = lines.findLast((line) => parseLogLine(line)?.['level'] === 'fatal');
  const last = fatal ?? lines.at(-1);
  return last === undefined ? undefined : readable(last);
}

function readTail(path: string): string | undefined {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch {
    return undefined;
  }
  try {
    const { size } = fstatSync(file);
    const bytes = Buffer.alloc(Math.min(size, TAIL_BYTES));
    const read = readSync(file, bytes, 0, bytes.length, size - bytes.length);
    return bytes.toString('utf8', 0, read);
  } finally {
    closeSync(file);
  }
}

/** Formats a pino JSON line as its time, message and error. Other lines are returned as they are. */
function readable(line: string): string {
  const fields = parseLogLine(line);
  if (typeof fields?.['msg'] !== 'string') return line.trim();
  return `${typeof fields['time'] === 'string' ? `${fields['time']} ` : ''}${logMessage(fields)}`;
}
