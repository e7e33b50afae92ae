/** The handlers of the Keys service. Each checks its request, and translates it into one call of the SDK. */

import type { RailkvClient } from '../../client/api.js';
import { readOptionOf } from '../../client/delivery/default-read.js';
import { watchedRange } from '../../client/kv/key-ranges.js';
import type { KvCondition, KvOperation, KvRange } from '../../client/kv/kv-types.js';
import { unguardedAdd } from '../../client/kv/unguarded-add.js';
import { fail } from '../../env/invariant.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { keyProblem, ttlProblem, txnProblem, valueProblem } from '../../proto/kv-txn.js';
import type { KEYS } from '../../proto/services.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';
import { countProblem } from '../../store/tickets/commands/validation/field-rules.js';
import { SCAN_LARGER_LIMIT_MAX, SCAN_LIMIT_DEFAULT, SCAN_VALUE_BYTES } from '../../store/tickets/limits.js';
import type { WatchResponse } from './shared-watches.js';
import { check, commandOptions, type Handlers } from './typed-call.js';

/** The SDK's operators, by their numbers in KvCondition.Operator. */
const OPERATORS = ['=', '!=', '<', '>'] as const;

export const KEY_HANDLERS: Handlers<typeof KEYS> = {
  async put(call, request) {
    const { key, ttlMs, requestId } = request;
    const value = checkedValue(request);
    const options = { ...commandOptions(call, requestId), ...ttlOf(ttlMs), sent: call.sent };
    return await call.client.kv.put(key, value, options);
  },

  async get({ client, options }, { key, read }) {
    check(keyProblem(key));
    const entry = await client.kv.get(key, { ...options, ...readOptionOf(read) });
    if (entry === undefined) return {};
    return { found: true, value: entry.value, revision: entry.revision, expiresMs: entry.expiresMs ?? 0 };
  },

  async delete(call, { key, requestId }) {
    check(keyProblem(key));
    return await call.client.kv.delete(key, commandOptions(call, requestId));
  },

  async scan({ client, options }, request) {
    const limit = checkedLimit(request);
    const pairs: pb.KvPair[] = [];
    let bytes = 0;
    // One more pair is read, because its key is the start of the next page.
    const pages = client.kv.scanPages({
      ...rangeOf(request),
      ...options,
      limit: limit + 1,
      ...readOptionOf(request.read),
    });
    for await (const page of pages)
      for (const pair of page) {
        if (pairs.length === limit || bytes >= SCAN_VALUE_BYTES) return { pairs, nextStart: pair.key };
        pairs.push(pair);
        bytes += pair.value.length;
      }
    return { pairs };
  },

  async txn(call, request) {
    check(txnProblem(request));
    const transaction = {
      conditions: request.conditions.map(conditionOf),
      success: request.success.map((each, at) => operationOf(each, `success[${at}]`)),
      failure: request.failure.map((each, at) => operationOf(each, `failure[${at}]`)),
    };
    const add = request.requestId === '' ? unguardedAdd(transaction) : undefined;
    if (add !== undefined)
      check({
        field: 'request_id',
        message: `is empty, so a retry would repeat the addition in ${add}: set it, or add a condition on the revision of that key`,
      });
    const options = commandOptions(call, request.requestId);
    const { succeeded, results, revision, replayed = false } = await call.client.kv.txn(transaction, options);
    return { succeeded, results: [...results], revision, replayed };
  },
};

/** Returns the page size of a Scan. */
export function checkedLimit({ limit }: pb.ScanKeysRequest): number {
  check(countProblem('limit', limit, 0, SCAN_LARGER_LIMIT_MAX));
  return limit || SCAN_LIMIT_DEFAULT;
}

/** Checks the request of a Put, and returns its value. */
export function checkedValue({ key, value, text, ttlMs }: pb.PutKeyRequest): Uint8Array {
  const bytes = text === '' ? Buffer.from(value) : Buffer.from(text);
  check(keyProblem(key) ?? valueProblem(text === '' ? 'value' : 'text', bytes));
  if (text !== '' && value.length > 0) check({ field: 'text', message: 'must be empty if value is set' });
  if (ttlMs !== 0) check(ttlProblem('ttl_ms', ttlMs));
  return bytes;
}

/** Checks the request of a watch, and returns the encoded keys that it selects. */
export function checkedWatchRange(request: pb.WatchKeysRequest): KeyRange {
  const { key } = request;
  const range = rangeOf(request);
  if (key !== '') check(keyProblem(key));
  if (key !== '' && Object.keys(range).length > 0)
    check({ field: 'key', message: 'cannot be combined with prefix, start or end' });
  try {
    return watchedRange(key === '' ? range : { key });
  } catch (error) {
    if (error instanceof RailkvError && error.metadata['field'] === 'to')
      check({ field: 'end', message: 'leaves no key to watch: correct prefix, start or end' });
    throw error;
  }
}

export const watchInterrupted = (why: string): RailkvError =>
  new RailkvError(
    'UNREACHABLE',
    `the watch was interrupted: resume it from its last cursor, at any node (${why})`,
  );

/**
 * An outage that outlasts the retries of one read ends the watch, because its caller may do better at another node. A busy node only
 * delays it, because opening the watch again would add to the load.
 */
export async function* keyFeed(
  client: RailkvClient,
  request: pb.WatchKeysRequest,
  signal: AbortSignal,
  cursor = request.cursor,
): AsyncGenerator<WatchResponse, void, undefined> {
  const { key, skipExisting } = request;
  const onError = ({ reason, message }: RailkvError): void => {
    if (reason !== 'SERVER_BUSY') throw watchInterrupted(message);
  };
  const selection = { ...rangeOf(request), ...(key && { key }), ...(cursor && { cursor }) };
  for await (const batch of client.kv.watchPages({ ...selection, skipExisting, signal, onError }))
    yield { changes: [...batch.changes], cursor: batch.cursor, caughtUp: batch.caughtUp };
}

export function rangeOf({ prefix, start, end }: pb.ScanKeysRequest | pb.WatchKeysRequest): KvRange {
  for (const [field, bound] of Object.entries({ prefix, start, end })) {
    const problem = bound === '' ? undefined : keyProblem(bound);
    check(problem && { ...problem, field });
  }
  return { ...(prefix && { prefix }), ...(start && { from: start }), ...(end && { to: end }) };
}

const ttlOf = (ttlMs: number): { ttlMs?: number } => (ttlMs === 0 ? {} : { ttlMs });

function conditionOf({ key, operator: number, revision, value }: pb.KvCondition): KvCondition {
  const operator = OPERATORS[number] ?? fail('a valid condition has an unknown operator');
  return value ? { key, operator, value } : { key, operator, revision: revision ?? 0 };
}

function operationOf(operation: pb.KvOperation, path: string): KvOperation {
  const { key, get, put, add, renew } = operation;
  if (get) return { op: 'get', key };
  if (put) return { op: 'put', key, value: Buffer.from(put.value), ...ttlOf(put.ttlMs) };
  if (renew) return { op: 'renew', key, ttlMs: renew.ttlMs };
  if (operation.delete) return { op: 'delete', key };
  if (!add)
    check({
      field: `${path}.action`,
      message: "must be get, put, delete, add or renew, because a lock's queue needs the SDK",
    });
  const { by, floor, ceiling, ttlMs } = add ?? fail('an operation has no action');
  const bounds = {
    ...(typeof floor === 'number' && { floor }),
    ...(typeof ceiling === 'number' && { ceiling }),
  };
  return { op: 'add', key, by, ...bounds, ...ttlOf(ttlMs) };
}
