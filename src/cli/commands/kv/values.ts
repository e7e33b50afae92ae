/** What the commands for plain keys share: values, TTLs and progress. */
import type { KvEntry, KvTxnResult } from '../../../client/index.js';
import { PLAIN_VALUE_BYTES_MAX } from '../../../proto/keys.js';
import { TTL_MS_MAX, TTL_MS_MIN } from '../../../proto/kv-txn.js';
import { escapeControls } from '../../../text/escape.js';
import { UsageError } from '../../../text/usage-error.js';
import { parseDurationFlag } from '../../dates.js';
import { type Json, jsonBytes } from '../../output/json.js';
import type { Terminal } from '../../terminal.js';

const SHOWN_MAX = 80;
const PROGRESS_EVERY_MS = 2_000;

/** Returns a function that now and then prints how many keys are done, for work whose total is unknown. */
export function countingProgress(terminal: Terminal, done: string): (count: number) => void {
  let reportedMs = terminal.now();
  return (count) => {
    if (terminal.now() - reportedMs < PROGRESS_EVERY_MS) return;
    reportedMs = terminal.now();
    terminal.err(`${done} ${count} keys so far\n`);
  };
}

/** Returns the value that an argument gives. `-` stands for the bytes of standard input. */
export async function readValue(argument: string, terminal: Terminal): Promise<string | Uint8Array> {
  if (argument !== '-') return argument;
  const value = await terminal.readInput(PLAIN_VALUE_BYTES_MAX);
  if (value.length <= PLAIN_VALUE_BYTES_MAX) return value;
  throw new UsageError(
    `standard input exceeds the value size limit of ${PLAIN_VALUE_BYTES_MAX} bytes (64 KiB)`,
    'split the value over several keys, or store it elsewhere and put its address here; this limit is not configurable',
  );
}

/** Converts `--ttl` to SDK call options. The result is empty if the flag was not given. */
export function ttlOf(ttl: string | undefined): { readonly ttlMs?: number } {
  if (ttl === undefined) return {};
  const ttlMs = parseDurationFlag(ttl);
  if (ttlMs >= TTL_MS_MIN && ttlMs <= TTL_MS_MAX) return { ttlMs };
  throw new UsageError(`--ttl ${ttl} is not from 5s to 400d`, 'give --ttl a duration in that range');
}

/** Decodes valid UTF-8. Other bytes are shown as `base64:...`. */
export function textOf(bytes: Uint8Array): string {
  const shown = jsonBytes(bytes);
  return 'text' in shown ? shown.text : `base64:${shown.base64}`;
}

/** Shortens a value to fit into the cell of a table. */
export function cellOf(bytes: Uint8Array): string {
  const flat = escapeControls(textOf(bytes).replaceAll(/[\n\r\t]/g, ' '));
  return flat.length <= SHOWN_MAX ? flat : `${flat.slice(0, SHOWN_MAX - 3)}...`;
}

export function entryJson({ value, revision, expiresMs }: KvEntry): Readonly<Record<string, Json>> {
  const expires = expiresMs === undefined ? null : new Date(expiresMs).toISOString();
  return { value: jsonBytes(value), revision, expires };
}

export function txnJson({ succeeded, revision, results, position }: KvTxnResult): Json {
  return {
    succeeded,
    revision,
    results: results.map((result) => ({ found: result.found, ...entryJson(result) })),
    position: { ...position },
  };
}
