/** Implements `KvApi` with commands and reads. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { compareKeys, decodeKey, PLAIN_VALUE_BYTES_MAX, plainKey, SPACE_PLAIN } from '../../proto/keys.js';
import { KV } from '../../proto/services.js';
import { LEVEL_OF } from '../../proto/versions.js';
import type { KvApi } from '../api.js';
import type { CommandOptions, Position, ReadCallOptions, SettleOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Commands } from '../delivery/commands.js';
import { asOfFrom, type Reads } from '../delivery/reads.js';
import { expiredError, keySubject } from '../delivery/unknown-outcome.js';
import { copyOf } from '../routing/cluster-results.js';
import type { Placement } from '../routing/placement.js';
import type {
  CompareAndSetRequest,
  DecrementRequest,
  KvCounter,
  KvDeleted,
  KvInput,
  KvPair,
  KvScanOptions,
  KvSettlement,
  KvSwapped,
  KvValue,
  KvWritten,
} from './kv-types.js';

const PAGE_PAIRS = 1_000;

export class Kv implements KvApi {
  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
    private readonly commands: Commands,
    private readonly reads: Reads,
  ) {}

  async get(key: string, options: ReadCallOptions = {}): Promise<KvValue | undefined> {
    const deadline = this.context.readDeadline(options);
    const level = options.read ?? 'session';
    const { response } = await this.reads.at(plainKey(key), level, deadline, KV.get, (read) => ({
      ...read,
      key,
    }));
    if (!response.found) return undefined;
    return { value: copyOf(response.value), asOf: asOfFrom(response.asOf) };
  }

  async put(key: string, value: KvInput, options: CommandOptions = {}): Promise<KvWritten> {
    const kvPut = { key, value: bytesOf(value) };
    return await this.commands.execute(keySubject(key), { kvPut }, options, {
      result: (answer) => ({ position: positionOf(answer) }),
    });
  }

  async delete(key: string, options: CommandOptions = {}): Promise<KvDeleted> {
    return await this.commands.execute(keySubject(key), { kvDelete: { key } }, options, {
      result: (answer) => ({ position: positionOf(answer), found: answer.kv?.found ?? false }),
    });
  }

  async *scan(options: KvScanOptions = {}): AsyncGenerator<KvPair, void, undefined> {
    const to = options.to ?? '';
    let from = options.from ?? '';
    let left = options.limit ?? Number.POSITIVE_INFINITY;
    while (left > 0) {
      const limit = Math.min(left, PAGE_PAIRS);
      const { response, route } = await this.reads.at(
        plainKey(from),
        options.read ?? 'stale',
        this.context.readDeadline(options),
        KV.scan,
        (read) => ({ ...read, from, to, limit }),
      );
      for (const pair of response.pairs) yield { key: pair.key ?? '', value: copyOf(pair.value) };
      left -= response.pairs.length;
      const next = response.more ? after(response.pairs.at(-1)?.key) : startOf(route.range.end);
      if (next === undefined || (to !== '' && !isBefore(next, to))) return;
      from = next;
    }
  }

  async compareAndSet(
    key: string,
    request: CompareAndSetRequest,
    options: CommandOptions = {},
  ): Promise<KvSwapped> {
    const { expected, value } = request;
    const change = {
      expectAbsent: expected === null,
      expected: expected === null ? new Uint8Array(0) : bytesOf(expected),
      value: bytesOf(value),
    };
    return await this.#swap(key, change, options);
  }

  async compareAndDelete(key: string, expected: KvInput, options: CommandOptions = {}): Promise<KvSwapped> {
    const change = { expected: bytesOf(expected), remove: true };
    const deadline = this.context.readDeadline(options);
    await this.placement.requireLevel(LEVEL_OF.lifeCycle, 'the command is a conditional delete', deadline);
    return await this.#swap(key, change, options);
  }

  async #swap(
    key: string,
    change: pb.KvCompareAndSet.$Properties,
    options: CommandOptions,
  ): Promise<KvSwapped> {
    const kvCompareAndSet = { key, ...change };
    const result = (answer: pb.Answer.$Properties): KvSwapped => {
      const position = positionOf(answer);
      if (!answer.refusal)
        return { position, swapped: true, ...(change.value && { value: copyOf(change.value) }) };
      const present = answer.kv?.found === true && { value: copyOf(answer.kv.value) };
      return { position, swapped: false, ...present };
    };
    return await this.commands.execute(keySubject(key), { kvCompareAndSet }, options, {
      result,
      expected: ['CAS_MISMATCH'],
    });
  }

  async decrement(key: string, request: DecrementRequest & CommandOptions = {}): Promise<KvCounter> {
    const kvDecrement = { key, by: safe(request.by ?? 1), floor: safe(request.floor ?? 0) };
    const result = (answer: pb.Answer.$Properties): KvCounter => {
      const value = Number(new TextDecoder().decode(copyOf(answer.kv?.value)));
      if (Number.isSafeInteger(value)) return { position: positionOf(answer), value };
      throw new RailkvError(
        'NOT_A_NUMBER',
        `the counter at ${key} is outside JavaScript's safe integer range: read it with get`,
      );
    };
    return await this.commands.execute(keySubject(key), { kvDecrement }, request, { result });
  }

  async settle(key: string, requestId: string, options: SettleOptions = {}): Promise<KvSettlement> {
    const { refusal, kv } = await this.commands.settle(keySubject(key), requestId, options);
    if (refusal?.reason === 'ABANDONED') return { outcome: 'never' };
    if (refusal?.reason === 'REQUEST_EXPIRED') throw expiredError(`request ${requestId}`);
    if (refusal) return { outcome: 'refused', reason: refusal.reason ?? '', message: refusal.message ?? '' };
    return kv?.found === true ? { outcome: 'done', value: copyOf(kv.value) } : { outcome: 'done' };
  }
}

const encoder = new TextEncoder();

/**
 * Encodes a value. The size is checked here, because a node could only report that the whole message is too large.
 * @throws RailkvError INVALID_REQUEST if the value is too large or is not valid Unicode.
 */
function bytesOf(value: KvInput): Uint8Array {
  if (typeof value === 'string' && /\p{Surrogate}/u.test(value))
    throw new RailkvError('INVALID_REQUEST', 'the value is not valid Unicode: it contains a lone surrogate');
  const bytes = typeof value === 'string' ? encoder.encode(value) : value;
  if (bytes.length <= PLAIN_VALUE_BYTES_MAX) return bytes;
  throw new RailkvError(
    'INVALID_REQUEST',
    `a value has at most ${PLAIN_VALUE_BYTES_MAX} bytes (64 KiB), this one has ${bytes.length}: split it over several keys`,
    { metadata: { field: 'value' } },
  );
}

function positionOf({ position }: pb.Answer.$Properties): Position {
  return { group: position?.group ?? 0, index: position?.index ?? 0 };
}

/** @throws RailkvError INVALID_REQUEST if the value is not a safe integer. */
function safe(value: number): number {
  if (Number.isSafeInteger(value)) return value;
  throw new RailkvError('INVALID_REQUEST', `${value} is not an integer below 2^53`);
}

/** Returns the smallest key above `key`. */
function after(key: string | null | undefined): string | undefined {
  return key === null || key === undefined ? undefined : `${key}\0`;
}

/** Compares keys by their UTF-8 bytes, as the store does. JavaScript's string order is different. */
function isBefore(a: string, b: string): boolean {
  return compareKeys(plainKey(a), plainKey(b)) < 0;
}

/**
 * Decodes the end of a group's key range into the key at which a scan continues in the next group. Returns undefined if the range
 * reaches the end of the key-value store.
 */
function startOf(rangeEnd: Uint8Array): string | undefined {
  if (rangeEnd[0] !== SPACE_PLAIN) return undefined;
  return decodeKey(rangeEnd).components[0];
}
