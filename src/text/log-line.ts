/** Formats the JSON lines of a log for a person. */
import { parseJson } from '../env/json.js';
import { escapeControls } from './escape.js';

export type LogFields = Readonly<Record<string, unknown>>;

/** @returns undefined if the line is truncated or is not JSON */
export function parseLogLine(line: string): LogFields | undefined {
  return line.startsWith('{') ? (parseJson(line) as LogFields | undefined) : undefined;
}

/** Returns the message of a line, followed by that of its error. */
export function logMessage({ msg, err }: LogFields): string {
  const cause = typeof err === 'object' && err !== null && 'message' in err ? `: ${String(err.message)}` : '';
  return `${String(msg ?? '')}${cause}`;
}

/** These fields are either shown in front, or are the same in every line of a process. */
const UNLISTED = new Set(['time', 'level', 'msg', 'err', 'node', 'pid']);

/** Returns a line such as `07:36:00 info  became leader  group=2 term=5`, with the local time. */
export function terminalLogLine(line: string): string {
  const fields = parseLogLine(line);
  if (fields === undefined) return line;
  const time = new Date(String(fields['time'])).toTimeString().slice(0, 8);
  const details = Object.entries(fields)
    .filter(([name]) => !UNLISTED.has(name))
    .map(([name, value]) => `${name}=${JSON.stringify(value).replace(/^"([\w.:/@-]+)"$/, '$1')}`);
  const text = `${time} ${String(fields['level']).padEnd(5)} ${logMessage(fields)}  ${details.join(' ')}`;
  const stack =
    fields['level'] === 'fatal' ? (fields['err'] as { stack?: string } | undefined)?.stack : undefined;
  return [text.trimEnd(), ...(stack?.split('\n') ?? [])].map((each) => `${escapeControls(each)}\n`).join('');
}
