/** Generates the OpenAPI 3.1 document from the operations and their schemas. `npm run docs` writes it to docs/openapi.json. */
import { z } from 'zod';
import { compareText } from '../../../env/sorted.js';
import { KEY_SHAPE } from '../sales/sales.js';
import { cacheControl, type Operation } from './operation.js';
import { OPERATIONS } from './operations.js';
import { type ListedReason, REASON_TEXTS, statusOf } from './reasons.js';
import { components } from './schemas/fields.js';
import { EXAMPLE_OFFER_ID, EXAMPLE_ORDER_ID, EXAMPLE_ROOM_ID, problem } from './schemas/index.js';

export type JsonSchema = z.core.JSONSchema.JSONSchema;

export interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly required: boolean;
  readonly description: string;
  readonly schema: JsonSchema;
}

const SCHEMAS = '#/components/schemas/';

export const INTRODUCTION =
  "Search for trains, and order, pay for and refund tickets. Requests and responses are JSON. Amounts are integers in the currency's smallest unit, so 55300 in CNY means ¥553.00. Times are ISO 8601 with the station's UTC offset. Ids are opaque. Ignore response fields that you do not know, because later versions may add some.";

/** The examples of `{id}`, by the first segment of the path. */
const EXAMPLE_IDS: Readonly<Record<string, string>> = {
  offers: EXAMPLE_OFFER_ID,
  orders: EXAMPLE_ORDER_ID,
  rooms: EXAMPLE_ROOM_ID,
};

const JSON_SCHEMA_OPTIONS = {
  // In zod's `input` mode, only strict objects forbid unknown fields. Responses must allow them, because later versions may add fields.
  io: 'input',
  override: ({ jsonSchema }: { readonly jsonSchema: JsonSchema }): void => {
    // These keywords are removed because they only restate how zod and TypeScript represent the value.
    delete jsonSchema.readOnly;
    if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
    if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
    if (jsonSchema.format !== undefined) delete jsonSchema.pattern;
  },
} as const;

/** Returns the named schemas in JSON Schema form, sorted by name. */
export function componentSchemas(): Record<string, JsonSchema> {
  const { schemas } = z.toJSONSchema(components, { ...JSON_SCHEMA_OPTIONS, uri: (id) => SCHEMAS + id });
  const sorted = Object.entries(schemas).sort(([a], [b]) => compareText(a, b));
  return Object.fromEntries(sorted.map(([id, { $id, $schema, ...schema }]) => [id, schema]));
}

export function componentName(schema: z.ZodType): string {
  const id = components.get(schema)?.id;
  if (id === undefined) throw new Error('the schema of a body has no name');
  return id;
}

export function parametersOf({ path, query, headers, creates, maxAgeS }: Operation): Parameter[] {
  const parameters: Parameter[] = [];
  if (path.includes('{id}')) {
    const collection = path.split('/')[1] ?? '';
    const schema = { type: 'string', examples: [EXAMPLE_IDS[collection]] } satisfies JsonSchema;
    const description = `The id of the ${collection.slice(0, -1)}.`;
    parameters.push({ name: 'id', in: 'path', required: true, description, schema });
  }
  const { properties = {}, required = [] } = query ? z.toJSONSchema(query, JSON_SCHEMA_OPTIONS) : {};
  for (const [name, property] of Object.entries(properties)) {
    const { description = '', ...schema } = property as JsonSchema;
    parameters.push({ name, in: 'query', required: required.includes(name), description, schema });
  }
  if (creates)
    parameters.push({
      name: 'Idempotency-Key',
      in: 'header',
      required: true,
      description:
        '8 to 64 letters, digits, `_` or `-`, new for each order. It is remembered for as long as the order exists, and for about a day after a refusal.',
      schema: {
        type: 'string',
        pattern: KEY_SHAPE.source,
        examples: ['f81d4fae-7dec-11d0-a765-00a0c91e6bf6'],
      },
    });
  for (const [name, description] of Object.entries(headers ?? {}))
    parameters.push({ name, in: 'header', required: false, description, schema: { type: 'string' } });
  if (maxAgeS === undefined && headers === undefined)
    parameters.push({
      name: 'Railkv-Buyer',
      in: 'header',
      required: false,
      description: 'The buyer for whom a program with the role `agency` or `seller` acts.',
      schema: { type: 'string', maxLength: 64 },
    });
  return parameters;
}

const content = (schema: z.ZodType, type = 'application/json'): object => ({
  content: { [type]: { schema: { $ref: SCHEMAS + componentName(schema) } } },
});

const header = (description: string): object => ({ description, schema: { type: 'string' } });

function responsesOf(operation: Operation): Record<string, object> {
  const { response, produces, refusals, creates, hasRevisionTag, maxAgeS } = operation;
  const responses: Record<string, object> = {
    [creates ? 201 : 200]: {
      description: response.description,
      ...(hasRevisionTag && { headers: { ETag: header('The revision in quotes, for `If-Match`.') } }),
      ...(creates && { headers: { Location: header('The URL of the order.') } }),
      ...(maxAgeS !== undefined && {
        headers: {
          ETag: header('Send it in `If-None-Match` to get 304 while the content is the same.'),
          'Cache-Control': header(`\`${cacheControl(maxAgeS)}\``),
        },
      }),
      ...(produces ? { content: { [produces]: { schema: { type: 'string' } } } } : content(response)),
    },
    ...(maxAgeS !== undefined && { 304: { description: 'The content has not changed.' } }),
  };
  const explain = (reason: ListedReason): string => `- \`${reason}\`: ${REASON_TEXTS[reason].detail}`;
  for (const status of new Set(refusals.map(statusOf)))
    responses[status] = {
      description: refusals
        .filter((reason) => statusOf(reason) === status)
        .map(explain)
        .join('\n'),
      ...content(problem, 'application/problem+json'),
    };
  return { ...responses, default: { $ref: '#/components/responses/Problem' } };
}

function operationObject(operation: Operation): object {
  const { operationId, tag, summary, description, body, maxAgeS } = operation;
  return {
    operationId,
    tags: [tag],
    summary,
    description,
    security: maxAgeS === undefined ? [{ token: [] }] : [],
    parameters: parametersOf(operation),
    ...(body && { requestBody: { required: !body.safeParse({}).success, ...content(body) } }),
    responses: responsesOf(operation),
  };
}

/** @param publicUrl The address of the gateway. */
export function openApiDocument(publicUrl = 'http://127.0.0.1:7500'): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const operation of OPERATIONS)
    paths[operation.path] = {
      ...paths[operation.path],
      [operation.method.toLowerCase()]: operationObject(operation),
    };
  return {
    openapi: '3.1.0',
    info: {
      title: 'railkv HTTP API',
      version: '1',
      description: INTRODUCTION,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: `${publicUrl}/v1` }],
    tags: [...new Set(OPERATIONS.map(({ tag }) => tag))].map((name) => ({ name })),
    paths,
    components: {
      schemas: componentSchemas(),
      responses: {
        Problem: {
          description:
            'An invalid request (400, 413, 415), a fault of the token (401, 403), a rate limit (429), or a failure (500, 503, 504).',
          headers: {
            'Retry-After': header('For 429 and 503, the seconds to wait before repeating the request.'),
          },
          ...content(problem, 'application/problem+json'),
        },
      },
      securitySchemes: {
        token: {
          type: 'http',
          scheme: 'bearer',
          description:
            'A token from `railkv cert token` with the role `buyer`, `agency` or `seller`, or with the role `keys` for plain keys. A local cluster needs none.',
        },
      },
    },
  };
}
