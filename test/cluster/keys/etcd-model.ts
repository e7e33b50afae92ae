/** Generates random transactions, and runs each on railkv and on a real etcd, through etcd's JSON gateway. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { KvApi, KvOperation } from '../../../src/client/index.js';

const RESULTS = { '=': 'EQUAL', '!=': 'NOT_EQUAL', '<': 'LESS', '>': 'GREATER' } as const;

const name = fc.constantFrom('a', 'b', 'c', 'd');
const value = fc.constantFrom('', '1', '10', '9', '\uffee', '🚄');
/** etcd rejects a branch that writes a key twice. */
const branch = fc.uniqueArray(fc.record({ op: fc.constantFrom('get', 'put', 'delete'), name, value }), {
  maxLength: 6,
  comparator: (a, b) => a.name === b.name && a.op !== 'get' && b.op !== 'get',
});
/** A number stands for the revision of that many writes ago, and null for an absent key. */
const operand = fc.oneof(value, fc.nat(3), fc.constant(null));
export const transactions = fc.record({
  conditions: fc.array(fc.record({ name, operator: fc.constantFrom('=', '!=', '<', '>'), operand }), {
    minLength: 1,
    maxLength: 2,
  }),
  success: branch,
  failure: branch,
});
type Transaction = typeof transactions extends fc.Arbitrary<infer Value> ? Value : never;
type Step = Transaction['success'][number];

interface EtcdResponse {
  readonly header: { readonly revision: string };
  readonly succeeded?: true;
  readonly responses?: readonly {
    readonly response_put?: object;
    readonly response_range?: { readonly kvs?: readonly { readonly value?: string }[] };
    readonly response_delete_range?: { readonly deleted?: string };
  }[];
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Runs the transactions in order on the keys of one tag, and returns how many took the branch `success`. */
export async function compareWithEtcd(
  kv: KvApi,
  etcdUrl: string,
  tag: string,
  all: readonly Transaction[],
): Promise<number> {
  /** The revisions of each write in both stores, newest first. */
  const writes: { readonly ours: number; readonly theirs: string }[] = [];
  const ourStep = ({ op, name, value }: Step): KvOperation =>
    op === 'put' ? { op, key: tag + name, value } : { op, key: tag + name };
  const theirStep = ({ op, name, value }: Step): object => {
    const key = base64(tag + name);
    if (op === 'put') return { request_put: { key, value: base64(value) } };
    return op === 'get' ? { request_range: { key } } : { request_delete_range: { key } };
  };
  let succeeded = 0;
  for (const transaction of all) {
    const { conditions, success, failure } = transaction;
    const ours = await kv.txn(
      {
        conditions: conditions.map(({ name, operator, operand }) => ({
          key: tag + name,
          operator,
          ...(typeof operand === 'string'
            ? { value: operand }
            : { revision: writes[operand ?? -1]?.ours ?? 0 }),
        })),
        success: success.map(ourStep),
        failure: failure.map(ourStep),
      },
      { timeoutMs: 60_000 },
    );
    const compare = conditions.map(({ name, operator, operand }) => ({
      key: base64(tag + name),
      result: RESULTS[operator],
      ...(typeof operand === 'string'
        ? { target: 'VALUE', value: base64(operand) }
        : { target: 'MOD', mod_revision: writes[operand ?? -1]?.theirs ?? '0' }),
    }));
    const body = JSON.stringify({
      compare,
      success: success.map(theirStep),
      failure: failure.map(theirStep),
    });
    const response = await fetch(`${etcdUrl}/v3/kv/txn`, { method: 'POST', body });
    if (!response.ok) throw new Error(`etcd rejected a transaction: ${await response.text()}`);
    const theirs = (await response.json()) as EtcdResponse;
    const expected = (theirs.responses ?? []).map((each) => [
      (each.response_put ?? each.response_range?.kvs ?? each.response_delete_range?.deleted) !== undefined,
      each.response_range?.kvs?.[0]?.value ?? '',
    ]);
    const actual = ours.results.map(({ found, text }) => [found, base64(text)]);
    expect([ours.succeeded, actual], JSON.stringify(transaction)).toEqual([
      theirs.succeeded ?? false,
      expected,
    ]);
    if (ours.revision > 0) writes.unshift({ ours: ours.revision, theirs: theirs.header.revision });
    if (ours.succeeded) succeeded += 1;
  }
  return succeeded;
}
