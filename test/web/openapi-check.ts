/** Checks a response of the HTTP API against the committed OpenAPI document, from which other people generate their clients. */
import { expect } from 'vitest';
import { z } from 'zod';
import { readPage } from '../markdown.js';

interface ResponseObject {
  readonly description?: string;
  readonly content?: Readonly<Record<string, { readonly schema: object }>>;
}

interface Document {
  readonly paths: Record<string, Record<string, { readonly responses: Record<string, ResponseObject> }>>;
  readonly components: { readonly schemas: object; readonly responses: { readonly Problem: ResponseObject } };
}

/** Every object is made strict, so that a field which the document lacks fails the check. */
const DOCUMENT = JSON.parse(
  readPage('docs/openapi.json').replaceAll('#/components/schemas/', '#/$defs/'),
  (_, value) => (value?.type === 'object' ? { ...value, additionalProperties: false } : value),
) as Document;

/** The statuses that any operation may have, which the document describes as `default`. */
const COMMON_STATUSES = [400, 401, 403, 413, 415, 429, 500, 503, 504];

/** @param path The path below `/v1`, which may have a query. @returns The body, or undefined if there is none. */
export async function checkedBody(method: string, path: string, response: Response): Promise<unknown> {
  const template = path.replace(/\?.*/, '').replace(/^(\/\w+)\/[^/]+/, '$1/{id}');
  const operation = DOCUMENT.paths[template]?.[method.toLowerCase()];
  const own = operation?.responses[response.status];
  const text = await response.text();
  const what = `${method} ${path}: ${response.status} ${text}`;
  if (operation !== undefined && own === undefined) expect(COMMON_STATUSES, what).toContain(response.status);
  const { content } = own ?? DOCUMENT.components.responses.Problem;
  if (content === undefined) return void expect(text, what).toBe('');
  const schema = content[response.headers.get('content-type') ?? '']?.schema;
  expect(schema, what).toBeDefined();
  const body = JSON.parse(text) as { readonly reason?: string };
  const validator = z.fromJSONSchema({ ...schema, $defs: DOCUMENT.components.schemas } as never);
  expect(validator.safeParse(body).error?.issues, what).toBeUndefined();
  if (own !== undefined && !response.ok && !COMMON_STATUSES.includes(response.status))
    expect(own.description, what).toContain(`\`${body.reason}\``);
  return body;
}
