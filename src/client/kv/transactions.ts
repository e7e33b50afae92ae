/**
 * Converts transactions to and from their wire form. An unknown field is an error, because a misspelt `conditions` or `ttlMs` would
 * change what the transaction does.
 */
import { pb } from '../../proto/index.js';
import { TTL_MS_MAX, TTL_MS_MIN } from '../../proto/kv-txn.js';
import { checkInteger, checkList, checkObject, checkString, invalidArgument } from '../arguments/values.js';
import type { KvCondition, KvOperation, KvTransaction, KvTxnResult } from './kv-types.js';
import { bytesOf, entryFrom, writtenFrom } from './values.js';

const { Operator } = pb.KvCondition;
const OPERATORS = new Map([
  ['=', Operator.OPERATOR_EQUAL],
  ['!=', Operator.OPERATOR_NOT_EQUAL],
  ['<', Operator.OPERATOR_LESS],
  ['>', Operator.OPERATOR_GREATER],
]);

const TRANSACTION_FIELDS = ['conditions', 'success', 'failure'];
const CONDITION_FIELDS = ['key', 'operator', 'revision', 'value'];
const OPERATION_FIELDS = new Map<string, readonly string[]>([
  ['get', ['op', 'key']],
  ['put', ['op', 'key', 'value', 'ttlMs']],
  ['delete', ['op', 'key']],
  ['add', ['op', 'key', 'by', 'floor', 'ceiling', 'ttlMs']],
  ['renew', ['op', 'key', 'ttlMs']],
]);

/** @throws RailkvError INVALID_REQUEST if a field is unknown or has a wrong type. */
export function encodeTransaction(transaction: KvTransaction): pb.KvTxn {
  checkFields(transaction, 'the transaction', TRANSACTION_FIELDS);
  const operations = (list: 'success' | 'failure') =>
    checkList(transaction[list] ?? [], list).map((each, at) => encodeOperation(each, `${list}[${at}].`));
  return {
    conditions: checkList(transaction.conditions ?? [], 'conditions').map(encodeCondition),
    success: operations('success'),
    failure: operations('failure'),
  };
}

function encodeCondition(condition: KvCondition, at: number): pb.KvCondition {
  const name = `conditions[${at}]`;
  checkFields(condition, name, CONDITION_FIELDS);
  const key = checkString(condition.key, `${name}.key`);
  const operator = OPERATORS.get(condition.operator ?? '=');
  if (operator === undefined)
    throw invalidArgument(`${name}.operator`, `${name}.operator must be '=', '!=', '<' or '>'`);
  if ('revision' in condition === 'value' in condition)
    throw invalidArgument(name, `${name} must have either revision or value: revision 0 means an absent key`);
  if ('value' in condition) return { key, operator, value: bytesOf(condition.value, `${name}.value`) };
  return { key, operator, revision: checkInteger(condition.revision, `${name}.revision`) };
}

/** @param path The beginning of a field's name in an error, such as `success[0].`. */
export function encodeOperation(operation: KvOperation, path = ''): pb.KvOperation {
  const name = path.slice(0, -1);
  checkObject(operation, name);
  const fields = OPERATION_FIELDS.get(operation.op);
  if (fields === undefined)
    throw invalidArgument(`${path}op`, `${path}op must be one of ${[...OPERATION_FIELDS.keys()].join(', ')}`);
  checkFields(operation, name, fields);
  const key = checkString(operation.key, `${path}key`);
  const ttl = (ttlMs: number | undefined) => (ttlMs === undefined ? 0 : checkTtl(ttlMs, `${path}ttlMs`));
  switch (operation.op) {
    case 'get':
      return { key, get: {} };
    case 'put':
      return { key, put: { value: bytesOf(operation.value, `${path}value`), ttlMs: ttl(operation.ttlMs) } };
    case 'delete':
      return { key, delete: {} };
    case 'add': {
      const { by = 1, floor, ceiling, ttlMs } = operation;
      const add = {
        by: checkInteger(by, `${path}by`),
        ...(floor !== undefined && { floor: checkInteger(floor, `${path}floor`) }),
        ...(ceiling !== undefined && { ceiling: checkInteger(ceiling, `${path}ceiling`) }),
        ttlMs: ttl(ttlMs),
      };
      return { key, add };
    }
    case 'renew':
      return { key, renew: { ttlMs: checkTtl(operation.ttlMs, `${path}ttlMs`) } };
  }
}

/** The range is checked before the TTL is encoded, because on the wire a TTL of 0 makes the key permanent. */
export function checkTtl(ttlMs: number, name: string): number {
  if (checkInteger(ttlMs, name) >= TTL_MS_MIN && ttlMs <= TTL_MS_MAX) return ttlMs;
  throw invalidArgument(
    name,
    `the TTL is ${ttlMs} ms: pass from ${TTL_MS_MIN} (5 seconds) to ${TTL_MS_MAX} (400 days)`,
  );
}

function checkFields(value: object, name: string, known: readonly string[]): void {
  checkObject(value, name);
  for (const field in value)
    if (!known.includes(field))
      throw invalidArgument(
        field,
        `${name} has the unknown field ${field}: its fields are ${known.join(', ')}`,
      );
}

export function txnResultFrom(answer: pb.Answer): KvTxnResult {
  const txn = answer.kv?.txn;
  return {
    ...writtenFrom(answer),
    succeeded: txn?.succeeded ?? false,
    results: (txn?.results ?? []).map((result) => entryFrom(result, { found: result.found })),
  };
}
