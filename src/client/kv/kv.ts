/** Implements `KvApi` with commands and reads. */
import { inParallel } from '../../env/in-parallel.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { decodeKey, plainKey, SPACE_PLAIN } from '../../proto/keys.js';
import { txnKeys, txnProblem } from '../../proto/kv-txn.js';
import { KV } from '../../proto/services.js';
import {
  checkInteger,
  checkList,
  checkObject,
  checkString,
  invalidArgument,
  OptionChecker,
  type OptionTypes,
  wrongType,
} from '../arguments.js';
import type { CallOptions, CommandOptions, ReadCallOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Commands } from '../delivery/commands.js';
import { readLatest } from '../delivery/default-read.js';
import { asOfFrom, type Reads } from '../delivery/reads.js';
import { replayOf } from '../delivery/replay.js';
import { expiredError, keySubject } from '../delivery/unknown-outcome.js';
import type { ChangeBatch } from '../feed/feed-types.js';
import { FEED_OPTIONS, type Feeds } from '../feed/feeds.js';
import type { Deadline } from '../retry/deadline.js';
import { copyOf } from '../routing/cluster-results.js';
import { deletePrefix } from './delete-prefix.js';
import { boundsOf, checkWatchable, isBefore, keyAfter, watchedRange } from './key-ranges.js';
import type { KvApi } from './kv-api.js';
import type {
  AddRequest,
  CompareAndSetRequest,
  DecrementRequest,
  KvChange,
  KvCounter,
  KvDeleted,
  KvDeletePrefixOptions,
  KvInput,
  KvLock,
  KvLockOptions,
  KvOperation,
  KvPair,
  KvPrefixDeleted,
  KvPutOptions,
  KvScanOptions,
  KvSettlement,
  KvSwapped,
  KvTransaction,
  KvTxnResult,
  KvValue,
  KvWatchOptions,
  KvWritten,
} from './kv-types.js';
import { acquireLock } from './lock.js';
import { checkTtl, encodeOperation, encodeTransaction, txnResultFrom } from './transactions.js';
import { bytesOf, entryFrom, writtenFrom } from './values.js';

const PAGE_PAIRS = 1_000;
/** How many reads of `getMany` are in flight. Concurrent reads share their messages. */
const GET_MANY_CONCURRENCY = 128;

const RANGE_OPTIONS = { prefix: 'string', from: 'string', to: 'string' } as const;
/** The options of each call, besides those that every call has. */
const OPTIONS = {
  get: {},
  getMany: {},
  put: { ttlMs: 'number' },
  delete: {},
  deletePrefix: { onProgress: 'function' },
  scan: { ...RANGE_OPTIONS, limit: 'number' },
  compareAndSet: {},
  compareAndDelete: {},
  add: { by: 'number', floor: 'number', ceiling: 'number', ttlMs: 'number' },
  decrement: { by: 'number', floor: 'number' },
  txn: {},
  watch: { key: 'string', ...RANGE_OPTIONS, ...FEED_OPTIONS },
  lock: { ttlMs: 'number', waitMs: 'number', value: 'bytes' },
  settle: {},
} as const satisfies Record<Exclude<keyof KvApi, `${string}Pages`>, OptionTypes>;
const SWAP_FIELDS = { expected: 'bytes', value: 'bytes', ttlMs: 'number', keepTtl: 'boolean' } as const;

export class Kv implements KvApi {
  readonly #options: OptionChecker;

  constructor(
    private readonly context: ClientContext,
    private readonly commands: Commands,
    private readonly reads: Reads,
    private readonly feeds: Feeds,
  ) {
    this.#options = new OptionChecker(context.env);
  }

  #check(call: keyof typeof OPTIONS, options: object): void {
    this.#options.check(`kv.${call}`, options, OPTIONS[call]);
  }

  async get(key: string, options: ReadCallOptions = {}): Promise<KvValue | undefined> {
    this.#check('get', options);
    return await this.#get(checkString(key, 'key'), options, this.context.readDeadline(options));
  }

  async getMany(keys: readonly string[], options: ReadCallOptions = {}): Promise<(KvValue | undefined)[]> {
    this.#check('getMany', options);
    for (const [at, key] of checkList(keys, 'keys').entries()) checkString(key, `keys[${at}]`);
    const values = keys.map((): KvValue | undefined => undefined);
    const deadline = this.context.readDeadline(options);
    await inParallel(keys.entries(), Math.min(keys.length, GET_MANY_CONCURRENCY), async ([at, key]) => {
      values[at] = await this.#get(key, options, deadline);
    });
    return values;
  }

  async #get(key: string, { read }: ReadCallOptions, deadline: Deadline): Promise<KvValue | undefined> {
    const { response } = await readLatest(read, (level) =>
      this.reads.at(plainKey(key), level, deadline, KV.get, (routed) => ({ ...routed, key })),
    );
    return response.found ? entryFrom(response, { asOf: asOfFrom(response.asOf) }) : undefined;
  }

  async put(key: string, value: KvInput, options: KvPutOptions = {}): Promise<KvWritten> {
    this.#check('put', options);
    const { ttlMs } = options;
    if (ttlMs !== undefined) {
      const {
        succeeded: _,
        results: __,
        ...written
      } = await this.#single({ op: 'put', key, value, ttlMs }, options);
      return written;
    }
    const kvPut = { key: checkString(key, 'key'), value: bytesOf(value) };
    return await this.commands.execute(keySubject(key), { kvPut }, options, { result: writtenFrom });
  }

  async delete(key: string, options: CommandOptions = {}): Promise<KvDeleted> {
    this.#check('delete', options);
    const kvDelete = { key: checkString(key, 'key') };
    return await this.commands.execute(keySubject(key), { kvDelete }, options, {
      result: (answer) => ({ ...writtenFrom(answer), found: answer.kv?.found ?? false }),
    });
  }

  async deletePrefix(prefix: string, options: KvDeletePrefixOptions = {}): Promise<KvPrefixDeleted> {
    this.#check('deletePrefix', options);
    if ('requestId' in options)
      throw invalidArgument(
        'requestId',
        'kv.deletePrefix takes no requestId: it is safe to repeat without one',
      );
    return await deletePrefix(this, this.commands, checkString(prefix, 'prefix'), options);
  }

  async *scan(options: KvScanOptions = {}): AsyncGenerator<KvPair, void, undefined> {
    checkObject(options, 'the argument of kv.scan', "an object, such as { prefix: 'user/' }");
    this.#check('scan', options);
    for await (const pairs of this.scanPages(options))
      for (const pair of pairs) yield entryFrom(pair, { key: pair.key });
  }

  async *scanPages(
    options: KvScanOptions & { readonly keysOnly?: boolean },
  ): AsyncGenerator<readonly pb.KvPair[], void, undefined> {
    const { keysOnly = false } = options;
    const { from: first, to } = boundsOf(options);
    let left = options.limit ?? Number.POSITIVE_INFINITY;
    for (let next: string | undefined = first; next !== undefined && left > 0;) {
      const from: string = next;
      if (to !== '' && !isBefore(from, to)) return;
      const limit = Math.min(left, PAGE_PAIRS);
      const deadline = this.context.readDeadline(options);
      const { response, route } = await readLatest(options.read, (level) =>
        this.reads.at(plainKey(from), level, deadline, KV.scan, (read) => ({
          ...read,
          from,
          to,
          limit,
          keysOnly,
        })),
      );
      yield response.pairs;
      left -= response.pairs.length;
      const last = response.pairs.at(-1);
      next = response.more ? last && keyAfter(last.key ?? '') : startOf(route.range.end);
    }
  }

  async compareAndSet(
    key: string,
    request: CompareAndSetRequest,
    options: CommandOptions = {},
  ): Promise<KvSwapped> {
    checkObject(request, 'the request of kv.compareAndSet', 'an object with expected and value');
    this.#options.check('kv.compareAndSet', request, SWAP_FIELDS);
    this.#check('compareAndSet', options);
    const { expected, value, ttlMs, keepTtl } = request;
    if (expected === undefined)
      throw wrongType('expected', expected, 'the current value, or null for a key that does not exist');
    const change = {
      expectAbsent: expected === null,
      expected: expected === null ? new Uint8Array(0) : bytesOf(expected, 'expected'),
      value: bytesOf(value),
      ...(ttlMs !== undefined && { ttlMs: checkTtl(ttlMs, 'ttlMs') }),
      ...(keepTtl === true && { keepTtl }),
    };
    if (ttlMs !== undefined && keepTtl === true)
      throw invalidArgument('keepTtl', 'keepTtl cannot be combined with ttlMs: pass only one of them');
    return await this.#swap(key, change, options);
  }

  async compareAndDelete(key: string, expected: KvInput, options: CommandOptions = {}): Promise<KvSwapped> {
    this.#check('compareAndDelete', options);
    const change = { expected: bytesOf(expected, 'expected'), remove: true };
    return await this.#swap(key, change, options);
  }

  async #swap(
    key: string,
    change: pb.KvCompareAndSet.$Properties,
    options: CommandOptions,
  ): Promise<KvSwapped> {
    const kvCompareAndSet = { key: checkString(key, 'key'), ...change };
    const result = (answer: pb.Answer.$Properties): KvSwapped => {
      const written = writtenFrom(answer);
      if (!answer.refusal)
        return { ...written, swapped: true, ...(change.value && { value: copyOf(change.value) }) };
      const present = answer.kv?.found === true && { value: copyOf(answer.kv.value) };
      return { ...written, swapped: false, ...present };
    };
    return await this.commands.execute(keySubject(key), { kvCompareAndSet }, options, {
      result,
      expected: ['CAS_MISMATCH'],
    });
  }

  async add(key: string, request: AddRequest & CommandOptions = {}): Promise<KvCounter> {
    checkObject(request, 'the request of kv.add', 'an object, such as { by: 5 }');
    this.#check('add', request);
    const { by = 1, floor, ceiling, ttlMs } = request;
    const add: KvOperation = {
      op: 'add',
      key,
      by,
      ...(floor !== undefined && { floor }),
      ...(ceiling !== undefined && { ceiling }),
      ...(ttlMs !== undefined && { ttlMs }),
    };
    const { succeeded: _, results, ...written } = await this.#single(add, request);
    return { ...written, value: Number(results[0]?.text) };
  }

  async decrement(key: string, request: DecrementRequest & CommandOptions = {}): Promise<KvCounter> {
    checkObject(request, 'the request of kv.decrement', 'an object, such as { by: 5 }');
    this.#check('decrement', request);
    const kvDecrement = {
      key: checkString(key, 'key'),
      by: checkInteger(request.by ?? 1, 'by'),
      floor: checkInteger(request.floor ?? 0, 'floor'),
    };
    const result = (answer: pb.Answer.$Properties): KvCounter => {
      const value = Number(new TextDecoder().decode(copyOf(answer.kv?.value)));
      if (Number.isSafeInteger(value)) return { ...writtenFrom(answer), value };
      throw new RailkvError(
        'NOT_A_NUMBER',
        `the counter at ${key} is outside JavaScript's safe integer range: read it with get`,
      );
    };
    return await this.commands.execute(keySubject(key), { kvDecrement }, request, { result });
  }

  async txn(transaction: KvTransaction, options: CommandOptions = {}): Promise<KvTxnResult> {
    this.#check('txn', options);
    return await this.#transact(encodeTransaction(transaction), options);
  }

  /** Runs one operation as a transaction, because no other command can carry a TTL or an addition. */
  #single(operation: KvOperation, options: CommandOptions): Promise<KvTxnResult> {
    return this.#transact({ success: [encodeOperation(operation)] }, options);
  }

  async #transact(kvTxn: pb.KvTxn.$Properties, options: CommandOptions): Promise<KvTxnResult> {
    const problem = txnProblem(kvTxn);
    if (problem !== undefined) throw invalidArgument(problem.field, `${problem.field} ${problem.message}`);
    const [key = ''] = txnKeys(kvTxn);
    return await this.commands.execute(keySubject(key), { kvTxn }, options, { result: txnResultFrom });
  }

  async *watch(options: KvWatchOptions = {}): AsyncGenerator<ChangeBatch<KvChange>, void, undefined> {
    checkObject(
      options,
      'the argument of kv.watch',
      "an object, such as { key: 'leader' } or { prefix: 'user/' }",
    );
    this.#check('watch', options);
    yield* this.feeds.open('keys', [watchedRange(options)], options, ({ keys }) =>
      keys.map((each) => entryFrom(each, { key: each.key ?? '', deleted: each.deleted ?? false })),
    );
  }

  watchPages(options: KvWatchOptions): AsyncIterable<ChangeBatch<pb.ChangedKey>> {
    return this.feeds.open('keys', [watchedRange(options)], options, ({ keys }) => keys);
  }

  async lock(key: string, options: KvLockOptions = {}): Promise<KvLock> {
    this.#check('lock', options);
    checkWatchable(checkString(key, 'key'), 'key');
    const { context, commands, reads } = this;
    return await acquireLock({ context, commands, reads }, key, options);
  }

  async settle(key: string, requestId: string, options: CallOptions = {}): Promise<KvSettlement> {
    this.#check('settle', options);
    const subject = keySubject(checkString(key, 'key'));
    const answer = await this.commands.settle(subject, checkString(requestId, 'requestId'), options);
    const { refusal, kv } = answer;
    if (refusal?.reason === 'ABANDONED') return { outcome: 'never' };
    if (refusal?.reason === 'REQUEST_EXPIRED') throw expiredError(`request ${requestId}`);
    if (refusal)
      return {
        outcome: 'refused',
        reason: refusal.reason ?? '',
        message: refusal.message ?? '',
        ...replayOf(answer),
      };
    if (kv?.txn) return { outcome: 'done', txn: txnResultFrom(answer), ...replayOf(answer) };
    return { outcome: 'done', ...(kv?.found === true && { value: copyOf(kv.value) }), ...replayOf(answer) };
  }
}

/**
 * Decodes the end of a group's key range into the key at which a scan continues in the next group. Returns undefined if the range
 * reaches the end of the key-value store.
 */
function startOf(rangeEnd: Uint8Array): string | undefined {
  if (rangeEnd[0] !== SPACE_PLAIN) return undefined;
  return decodeKey(rangeEnd).components[0];
}
