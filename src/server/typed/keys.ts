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
import { SCAN_LIMIT_DEFAULT, SCAN_VALUE_BYTES } from '../../store/tickets/limits.js';
import { check, commandOptions, type Handlers } from './typed-call.js';

const SCAN_LIMIT_MAX = 1_000;
/** The SDK's operators, by their numbers in KvCondition.Operator. */
const OPERATORS = ['=', '!=', '<', '>'] as const;

export const KEY_HANDLERS: Handlers<typeof KEYS> = {
  async put(call, { key, value, text, ttlMs, requestId }) {
    const bytes = text === '' ? Buffer.from(value) : Buffer.from(text);
    check(keyProblem(key) ?? valueProblem(text === '' ? 'value' : 'text', bytes));
    if (text !== '' && value.length > 0) check({ field: 'text', message: 'must be empty if value is set' });
    if (ttlMs !== 0) check(ttlProblem('ttl_ms', ttlMs));
    return await call.client.kv.put(key, bytes, { ...commandOptions(call, requestId), ...ttlOf(ttlMs) });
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
    check(countProblem('limit', request.limit, 0, SCAN_LIMIT_MAX));
    const limit = request.limit || SCAN_LIMIT_DEFAULT;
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

/** The client of the watches that one caller has on the same keys. */
export interface WatchClient {
  readonly client: RailkvClient;
  /** The latest response of those watches. A watch with the same batch yields this object again, so that it is encoded once. */
  last?: WatchResponse | undefined;
}

type WatchResponse = Pick<pb.WatchKeysResponse, 'changes' | 'cursor' | 'caughtUp'>;

const isSameResponse = (a: WatchResponse, b: WatchResponse): boolean =>
  a.cursor === b.cursor &&
  a.caughtUp === b.caughtUp &&
  a.changes.length === b.changes.length &&
  a.changes.every((change, at) => change === b.changes[at]);

/**
 * An outage that outlasts the retries of one read ends the watch, because its caller may do better at another node. A busy node only
 * delays it, because opening the watch again would add to the load.
 */
export async function* watchKeys(
  shared: WatchClient,
  request: pb.WatchKeysRequest,
  signal: AbortSignal,
): AsyncGenerator<pb.WatchKeysResponse, void, undefined> {
  const { key, cursor, skipExisting } = request;
  const onError = ({ reason, message }: RailkvError): void => {
    if (reason !== 'SERVER_BUSY') throw watchInterrupted(message);
  };
  const selection = { ...rangeOf(request), ...(key && { key }), ...(cursor && { cursor }) };
  for await (const batch of shared.client.kv.watchPages({ ...selection, skipExisting, signal, onError })) {
    const response = { changes: [...batch.changes], cursor: batch.cursor, caughtUp: batch.caughtUp };
    if (shared.last === undefined || !isSameResponse(shared.last, response)) shared.last = response;
    yield shared.last;
    shared.last = undefined; // Idle watches must not keep a page.
  }
}

function rangeOf({ prefix, start, end }: pb.ScanKeysRequest | pb.WatchKeysRequest): KvRange {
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
