/** Reads the file of `railkv kv import` as a stream. */

import { createReadStream, statSync } from 'node:fs';
import { z } from 'zod';
import { parseJson } from '../../../env/json.js';
import { isServiceKey } from '../../../proto/keys.js';
import { keyProblem, TTL_MS_MAX, valueProblem } from '../../../proto/kv-txn.js';
import { checkedEncoding, decoderOf, EncodingError } from '../../../text/encoding.js';
import { FILE_LIMITS, statedLimit } from '../../../text/file-limits.js';
import { TextFileError } from '../../../text/text-file.js';
import { whyUnreadable } from '../../../text/why-unreadable.js';
import { jsonValue, VALUE_FORM } from './json-value.js';

export interface KeyLine {
  readonly key: string;
  readonly value: Buffer;
  readonly expiresMs: number | undefined;
}

const FORM =
  'a line must be {"key": TEXT, "value": TEXT or {"base64": TEXT}}, and may have a time in "expires"';

/** An export of a key with the longest TTL must load on a machine whose clock is behind that of the cluster. */
const CLOCK_TOLERANCE_MS = 86_400_000;

const lineSchema = z.strictObject({
  key: z.string(),
  value: jsonValue,
  expires: z.iso.datetime({ offset: true }).nullish(),
  revision: z.number().optional(), // An export has it, but the cluster assigns a new one.
});

/** @throws TextFileError with the file and the line of the first fault */
export async function* readKeyLines(path: string, nowMs: number): AsyncGenerator<KeyLine> {
  const decoder = decoderOf(await encodingOf(path));
  let [number, rest] = [0, ''];
  function* parsed(lines: readonly string[]): Generator<KeyLine> {
    for (const line of lines) {
      number += 1;
      if (line.trim() === '') continue;
      const result = parseLine(line, nowMs);
      if (typeof result === 'string') throw new TextFileError(`${path}:${number}: ${result}`);
      yield result;
    }
  }
  for await (const chunk of createReadStream(path)) {
    const lines = (rest + decoder.write(chunk as Buffer)).split('\n');
    rest = lines.pop() ?? '';
    yield* parsed(isTooLong(rest) ? [...lines, rest] : lines);
  }
  yield* parsed([rest + (decoder.end() ?? '')]);
}

const isTooLong = (line: string): boolean => line.length > FILE_LIMITS.keyLine.max;

/** @returns the key, or the fault of the line */
function parseLine(line: string, nowMs: number): KeyLine | string {
  if (isTooLong(line)) return statedLimit(FILE_LIMITS.keyLine);
  if (line.trimStart().startsWith('['))
    return `the file is a JSON array, but it must have one object on each line: convert it with jq -c '.[]'`;
  const json = parseJson(line);
  if (json === undefined) return `this is not complete JSON: ${FORM}`;
  const { data, error } = lineSchema.safeParse(json);
  if (data === undefined) return faultOf(error.issues);
  const { key, value, expires } = data;
  if (isServiceKey(key)) return 'keys that begin with railkv/ belong to the services: remove the line';
  const problem = keyProblem(key) ?? valueProblem('value', value);
  if (problem !== undefined) return `${problem.field} ${problem.message}`;
  const expiresMs = expires ? Date.parse(expires) : undefined;
  if (expiresMs !== undefined && expiresMs > nowMs + TTL_MS_MAX + CLOCK_TOLERANCE_MS)
    return `"expires" is ${expires}, but a TTL may be at most 400 days: remove the field to make the key permanent`;
  return { key, value, expiresMs };
}

function faultOf(issues: readonly z.core.$ZodIssue[]): string {
  for (const issue of issues)
    if (issue.code === 'unrecognized_keys' && issue.path.length === 0)
      return `the field ${JSON.stringify(issue.keys[0]?.slice(0, 80))} is unknown: correct or remove it, because ${FORM}`;
  const field = issues[0]?.path[0];
  if (field === 'expires')
    return '"expires" must be a time with seconds and a zone, such as "2030-01-31T08:00:00Z", or null';
  if (field === 'value') return `"value" must be ${VALUE_FORM}`;
  return field === undefined ? FORM : `"${String(field)}" is missing or has the wrong type: ${FORM}`;
}

async function encodingOf(path: string): Promise<string> {
  try {
    if (path !== '-' && statSync(path).isFile())
      return await checkedEncoding(createReadStream(path), { path });
  } catch (error) {
    if (error instanceof EncodingError) throw new TextFileError(`${path}:${error.line}: ${error.message}`);
    throw new TextFileError(`${path} cannot be read: ${whyUnreadable(error)}`);
  }
  throw new TextFileError(
    `${path} is no regular file, and an import reads its file twice: save the lines first`,
  );
}
