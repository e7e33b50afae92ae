/** The schemas of plain keys. They check the form of a request. The SDK checks the sizes, the tags and the fields of each operation. */
import { z } from 'zod';
import { TTL_MS_MAX, TTL_MS_MIN } from '../../../../proto/kv-txn.js';
import { about, count, flag, list, named, readLevel, text, time } from './fields.js';
import { replayed } from './shared-fields.js';

/** The longest wait for a change. It is shorter than the time that a gateway's shutdown allows a request. */
const WAIT_S_MAX = 10;

const key = about(z.string().min(1), 'The key, of 1 to 256 bytes of UTF-8.', 'config/banner');
const revision = (description: string) => count(description, 1_796_173_200_000_000);
const integer = (description: string, example: number) => about(z.int(), description, example).optional();
const ttlMs = about(
  z.int().min(TTL_MS_MIN).max(TTL_MS_MAX),
  'The time to live in milliseconds, from 5 seconds to 400 days.',
  30_000,
).optional();
const valueFields = {
  value: text('The value, if it is UTF-8 text.', 'Welcome').optional(),
  base64: about(z.base64(), 'A binary value, in place of `value`.', '/w==').optional(),
};
const entryFields = {
  ...valueFields,
  revision: revision("The revision of the key's last change."),
  expiresAt: time('When the key expires, if it has a time to live.').optional(),
};

export const keyQuery = z.strictObject({ name: key });

export const keyReadQuery = keyQuery.extend({ read: readLevel });

export const keyEntry = named('KeyEntry', 'A key and its value.', z.object({ key, ...entryFields }));

export const keyRequest = named(
  'KeyRequest',
  'A new value. Without `ttlMs` the key is permanent.',
  z
    .strictObject({ ...valueFields, ttlMs })
    .refine(({ value, base64 }) => (value ?? base64) !== undefined, 'needs value or base64')
    .meta({ examples: [{ value: 'Welcome' }] }),
);

const repeated = replayed(
  'Present if this is the result of an earlier request with the same `Idempotency-Key`.',
);
const written = revision('The revision of the changed keys, or 0 if none changed.');

export const keyWritten = named(
  'KeyWritten',
  'The result of a write.',
  z.object({ revision: written, replayed: repeated }),
);

export const keyDeleted = named(
  'KeyDeleted',
  'The result of a deletion.',
  z.object({ found: flag('Whether the key existed.', true), revision: written, replayed: repeated }),
);

export const keysQuery = z.strictObject({
  prefix: text('Selects the keys that begin with this text. The default is all keys.', 'config/').optional(),
  name: about(z.string().min(1), 'Selects one key, in place of `prefix`.', 'config/banner').optional(),
  cursor: text('The cursor of the previous response for the same keys.', '1.keys.bWFpbg').optional(),
  wait: about(
    z.coerce.number().int().min(0).max(WAIT_S_MAX),
    `How many seconds to wait if nothing has changed, at most ${WAIT_S_MAX}.`,
    WAIT_S_MAX,
  ).optional(),
});

export const keyChanges = named(
  'KeyChanges',
  'The keys that have changed, each in its latest state.',
  z.object({
    changes: list(
      z.object({ key, ...entryFields, deleted: flag('Whether the key was deleted or has expired.', false) }),
      'Apply them in order. A change may be delivered more than once.',
    ),
    cursor: text('Send it with the next request.', '1.keys.bWFpbg'),
    caughtUp: flag('False if more changes are ready.', true),
  }),
);

const condition = z.strictObject({
  key,
  operator: about(z.enum(['=', '!=', '<', '>']), 'The comparison. The default is `=`.', '=').optional(),
  revision: revision('The revision to compare with, in place of a value. An absent key has 0.').optional(),
  ...valueFields,
});

const operation = named(
  'KeyOperation',
  'One step of a transaction. `put` needs a value, and `renew` needs `ttlMs`.',
  z.strictObject({
    op: about(z.enum(['get', 'put', 'delete', 'add', 'renew']), 'The kind of operation.', 'get'),
    key,
    ...valueFields,
    ttlMs,
    by: integer('For `add`, the integer to add. The default is 1.', -1),
    floor: integer('For `add`, the lowest allowed sum.', 0),
    ceiling: integer('For `add`, the highest allowed sum.', 100),
  }),
);

export const transaction = named(
  'Transaction',
  'Conditions and operations, at most 64 together.',
  z
    .strictObject({
      conditions: list(condition, 'The conditions, all of which must hold.').optional(),
      success: list(operation, 'The operations that run if the conditions hold.').optional(),
      failure: list(operation, 'The operations that run otherwise.').optional(),
    })
    .refine((lists) => Object.keys(lists).length > 0, 'needs conditions, success or failure')
    .meta({ examples: [{ success: [{ op: 'add', key: 'visits' }] }] }),
);

export const transactionResult = named(
  'TransactionResult',
  'The result of a transaction.',
  z.object({
    succeeded: flag('Whether the conditions held.', true),
    revision: written,
    replayed: repeated,
    results: list(
      z.object({
        found: flag('Whether the key exists, or existed before a `delete`.', true),
        ...entryFields,
      }),
      'One result for each operation that ran. Only `get` and `add` return a value.',
    ),
  }),
);
