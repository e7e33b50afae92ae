/** Reads and validates the query, the JSON body and the idempotency key of an API request. */
import type { Context, HonoRequest } from 'hono';
import { z } from 'zod';
import { KEY_SHAPE } from '../sales/sales.js';
import { RequestError } from './problem.js';

/** An error lists at most this many fields, and repeats at most this many characters of an unknown name. */
const ERRORS_MAX = 10;
const NAME_LENGTH_MAX = 64;

const JSON_TYPE = /^application\/json\s*(;\s*charset="?utf-8"?\s*)?$/i;
const UTF8 = new TextDecoder('utf-8', { fatal: true });

/** @throws RequestError */
export function readQuery<Schema extends z.ZodObject>(schema: Schema, url: string): z.output<Schema> {
  const given = new Map<string, string | string[]>();
  const mark = url.indexOf('?');
  for (const [name, value] of new URLSearchParams(mark < 0 ? '' : url.slice(mark))) {
    const earlier = given.get(name);
    if (isList(schema.shape[name])) given.set(name, [earlier ?? [], value].flat());
    else if (earlier === undefined) given.set(name, value);
    else throw invalid([{ field: name.slice(0, NAME_LENGTH_MAX), detail: 'is given more than once' }]);
  }
  return validate(schema, Object.fromEntries(given));
}

const isList = (schema: unknown): boolean =>
  (schema instanceof z.ZodOptional ? schema.unwrap() : schema) instanceof z.ZodArray;

/**
 * An empty body counts as `{}`, so that an operation whose fields are all optional needs none.
 * @throws RequestError
 */
export async function readBody<Schema extends z.ZodType>(
  schema: Schema,
  { req: request, env }: Context,
): Promise<z.output<Schema>> {
  // The listener has read the body already. Taking it from there saves building a web stream, which costs more than the rest of a request.
  const rawBody: unknown = env?.incoming?.rawBody;
  const bytes = rawBody instanceof Uint8Array ? rawBody : await request.arrayBuffer();
  if (bytes.byteLength === 0) return validate(schema, {});
  if (!JSON_TYPE.test(request.header('content-type') ?? '') || request.header('content-encoding'))
    throw new RequestError(
      'INVALID_REQUEST',
      'The body must be uncompressed JSON in UTF-8. Send the header Content-Type: application/json.',
      { status: 415 },
    );
  let json: unknown;
  try {
    json = JSON.parse(UTF8.decode(bytes));
  } catch (error) {
    const fault = error instanceof SyntaxError ? error.message : 'it is not UTF-8';
    throw new RequestError('INVALID_REQUEST', `The body is not valid JSON: ${fault}`);
  }
  return validate(schema, json);
}

/**
 * The IETF draft of the header puts the key in quotes, and most clients do not, so both forms are the same key.
 * @throws RequestError
 */
export function readIdempotencyKey(request: HonoRequest): string {
  const key = request.header('idempotency-key')?.replace(/^"(.*)"$/, '$1');
  if (key !== undefined && KEY_SHAPE.test(key)) return key;
  const fault = key === undefined ? 'is required' : 'is invalid';
  const detail = `${fault}: send 8 to 64 letters, digits, _ or -, such as a UUID, and a new key for each order or write`;
  throw invalid([{ field: 'Idempotency-Key', detail }]);
}

function validate<Schema extends z.ZodType>(schema: Schema, value: unknown): z.output<Schema> {
  const result = schema.safeParse(value, { error: faultOf });
  if (result.success) return result.data;
  throw invalid(
    result.error.issues.flatMap((issue) => {
      const paths =
        issue.code === 'unrecognized_keys'
          ? issue.keys.map((key) => [...issue.path, key.slice(0, NAME_LENGTH_MAX)])
          : [issue.path];
      return paths.map((path) => ({ field: z.core.toDotPath(path) || 'body', detail: issue.message }));
    }),
  );
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  int: 'a whole number',
  array: 'an array',
  object: 'an object',
};
const UNITS: Readonly<Record<string, string>> = { string: ' characters', array: ' items' };

/** Describes a validation error in words that follow the field's name, such as "is required". */
function faultOf(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.input === undefined) return 'is required';
  const bound = (side: string, limit: unknown, origin: string): string =>
    `must ${origin in UNITS ? 'have' : 'be'} at ${side} ${String(limit)}${UNITS[origin] ?? ''}`;
  switch (issue.code) {
    case 'invalid_type':
      return `must be ${TYPE_NAMES[issue.expected] ?? `a ${issue.expected}`}`;
    case 'too_small':
      return issue.minimum === 1 && issue.origin in UNITS
        ? 'must not be empty'
        : bound('least', issue.minimum, issue.origin);
    case 'too_big':
      return bound('most', issue.maximum, issue.origin);
    case 'invalid_value':
      return `must be one of ${issue.values.map(String).join(', ')}`;
    case 'unrecognized_keys':
      return 'is not a known field';
    default:
      return 'has an invalid format';
  }
}

export function invalid(all: readonly { readonly field: string; readonly detail: string }[]): RequestError {
  const errors = all.slice(0, ERRORS_MAX);
  const message = errors.map(({ field, detail }) => `${field} ${detail}.`).join(' ');
  return new RequestError('INVALID_REQUEST', message, { errors });
}
