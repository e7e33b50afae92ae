/**
 * The two kinds of operation: a public read, whose response may be cached, and a call for one buyer, whose response must not be.
 * An operation holds its schemas and its handler together, so that the OpenAPI document cannot differ from the validation.
 *
 * The routes are registered from a list instead of a chain of typed hono calls, because inferring such a chain takes seconds to compile.
 */
import { crc32 } from 'node:zlib';
import type { Context } from 'hono';
import type { z } from 'zod';
import { RailkvError } from '../../../client/index.js';
import { PublicError } from '../../sales/public-error.js';
import { acceptedLanguage, type Language } from '../../sales/texts/language.js';
import { requireSold, type TicketFile, type TicketStyle } from '../../sales/ticket/ticket-document.js';
import type { Buyer, Gateway, Identity } from '../gateway.js';
import { downloadResponse } from '../http/download.js';
import type { RouteWork } from '../http/routes.js';
import type { BuyerOrder, Sales } from '../sales/sales.js';
import type { KeyAccess } from './key-access.js';
import { problemResponse } from './problem.js';
import type { ListedReason } from './reasons.js';
import { readBody, readIdempotencyKey, readQuery } from './request.js';
import { fileQuery } from './schemas/orders.js';

export interface ApiParts {
  readonly gateway: Gateway;
  readonly sales: Sales;
  readonly identity: Identity;
  /** Absent unless the gateway serves plain keys. */
  readonly keys: KeyAccess | undefined;
}

interface Description {
  readonly operationId: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** The path below `/v1`. It may contain `{id}`. */
  readonly path: string;
  readonly work: RouteWork;
  readonly tag: string;
  readonly summary: string;
  readonly description: string;
  readonly query?: z.ZodObject;
  /** Set if the operation acts for no buyer: its optional request headers, each with its description. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Set if the ETag of the response is its `revision`. */
  readonly hasRevisionTag?: true;
  readonly body?: z.ZodType;
  readonly response: z.ZodType;
  /** The media type of a response that is a file, and not JSON. */
  readonly produces?: string;
  /** The refusals that are particular to this operation. */
  readonly refusals: readonly ListedReason[];
  /** Set if the operation creates an order: it needs an `Idempotency-Key`, and responds with 201 and a `Location`. */
  readonly creates?: true;
  /** Set for a public read: how long any cache may keep the response. */
  readonly maxAgeS?: number;
}

export interface Operation extends Description {
  handler(parts: ApiParts): (context: Context) => Promise<Response>;
}

/** Public reads carry no credentials and show nothing private, so pages of any origin may make them. */
export const CORS = {
  'access-control-allow-origin': '*',
  'access-control-expose-headers': 'etag, retry-after',
};

export const cacheControl = (maxAgeS: number): string =>
  `public, max-age=${maxAgeS}, stale-while-revalidate=5`;

const AGE_FIELD = Buffer.from('"ageMs":');
const AGE_BYTES_MAX = 32;

/** A response body that is encoded once and sent many times. */
export class PublicBody {
  readonly #bytes: Buffer;
  readonly #tag: string;
  readonly #cacheHeaders: Readonly<Record<string, string>>;
  readonly #headers: Readonly<Record<string, string>>;

  constructor(body: string | Buffer, maxAgeS: number, contentType = 'application/json') {
    this.#bytes = typeof body === 'string' ? Buffer.from(body) : body;
    // The ETag is weak and ignores `ageMs`, which is the last field, because it differs with every search although the content is the same.
    const ageAt = this.#bytes.lastIndexOf(AGE_FIELD);
    const content =
      ageAt > this.#bytes.length - AGE_BYTES_MAX && ageAt > 0 ? this.#bytes.subarray(0, ageAt) : this.#bytes;
    this.#tag = `"${content.length.toString(36)}-${crc32(content).toString(36)}"`;
    this.#cacheHeaders = { etag: `W/${this.#tag}`, 'cache-control': cacheControl(maxAgeS), ...CORS };
    this.#headers = { 'content-type': contentType, ...this.#cacheHeaders };
  }

  /** The headers are copied, because the Node.js adapter adds to the object that it is given. */
  respond({ req }: Context): Response {
    const known = req.header('if-none-match');
    if (known !== undefined && (known === '*' || known.includes(this.#tag)))
      return new Response(null, { status: 304, headers: { ...this.#cacheHeaders } });
    return new Response(this.#bytes, { headers: { ...this.#headers } });
  }
}

export function publicRead<Query extends z.ZodObject, Result extends z.ZodType, Value extends object>(
  read: Omit<Description, 'method' | 'body' | 'creates'> & {
    readonly query?: Query;
    readonly response: Result;
    readonly maxAgeS: number;
    /** Returns a cached value. Its JSON is encoded once, and is kept for as long as the value is. */
    load(sales: Sales, request: { readonly id: string; readonly query: z.output<Query> }): Promise<Value>;
    /** Encoded JSON is not kept, because it belongs to a search, whose result is new each time. */
    json(value: Value): z.output<Result> | Buffer;
  },
): Operation {
  const { load, json, ...description } = read;
  const bodies = new WeakMap<Value, PublicBody>();
  return {
    ...description,
    method: 'GET',
    handler:
      ({ gateway, sales }) =>
      async (context) => {
        try {
          const value = await load(sales, targetOf(read.query, context));
          const known = bodies.get(value);
          if (known !== undefined) return known.respond(context);
          const result = json(value);
          if (Buffer.isBuffer(result)) return new PublicBody(result, read.maxAgeS).respond(context);
          const body = new PublicBody(JSON.stringify(result), read.maxAgeS);
          bodies.set(value, body);
          return body.respond(context);
        } catch (error) {
          return problemResponse(gateway, error, CORS);
        }
      },
  };
}

interface BuyerRequest<Query, Body> {
  readonly buyer: Buyer;
  readonly id: string;
  readonly query: Query;
  readonly body: Body;
  /** The supported language that the header Accept-Language prefers, if it names one. */
  readonly language: Language | undefined;
  /** The idempotency key of an operation that creates an order. */
  readonly key: string;
}

export function buyerCall<
  Query extends z.ZodObject,
  Body extends z.ZodType,
  Result extends z.ZodType<object>,
>(
  call: Omit<Description, 'maxAgeS'> & {
    readonly query?: Query;
    readonly body?: Body;
    readonly response: Result;
    run(sales: Sales, request: BuyerRequest<z.output<Query>, z.output<Body>>): Promise<z.output<Result>>;
  },
): Operation {
  const { run, ...description } = call;
  return {
    ...description,
    handler:
      ({ gateway, sales, identity }) =>
      async (context) => {
        try {
          const buyer = await identity.buyerOfHeaders(context).catch(rethrowAsPublic);
          const key = call.creates ? readIdempotencyKey(context.req) : '';
          const body = (call.body && (await readBody(call.body, context))) as z.output<Body>;
          const result: object = await run(sales, {
            buyer,
            key,
            body,
            language: acceptedLanguage(context.req.header('accept-language')),
            ...targetOf(call.query, context),
          });
          const headers = { 'content-type': 'application/json', 'cache-control': 'no-store' };
          if (!call.creates || !('id' in result)) return new Response(JSON.stringify(result), { headers });
          const location = `${gateway.publicUrl}/v1/orders/${String(result.id)}`;
          return new Response(JSON.stringify(result), { status: 201, headers: { ...headers, location } });
        } catch (error) {
          return problemResponse(gateway, error);
        }
      },
  };
}

/** A call that returns a file of one sold order. */
export function orderFile(
  call: Pick<Description, 'operationId' | 'path' | 'summary' | 'description' | 'response' | 'refusals'> & {
    readonly produces: string;
    fileOf(journey: readonly BuyerOrder[], style: TicketStyle, nowMs: number): TicketFile;
  },
): Operation {
  const { fileOf, ...description } = call;
  return {
    ...description,
    method: 'GET',
    work: 'read',
    tag: 'Orders',
    query: fileQuery,
    handler:
      ({ gateway, sales, identity }) =>
      async (context) => {
        try {
          const buyer = await identity.buyerOfHeaders(context).catch(rethrowAsPublic);
          const { id, query } = targetOf(fileQuery, context);
          const language = query.language ?? acceptedLanguage(context.req.header('accept-language')) ?? 'en';
          const order = await sales.order(buyer, id);
          requireSold(order);
          const journey = await sales.journey(buyer, order);
          return downloadResponse(
            fileOf(journey, await sales.ticketStyle(journey, language), gateway.clock.wallMs()),
          );
        } catch (error) {
          return problemResponse(gateway, error);
        }
      },
  };
}

function targetOf<Query extends z.ZodObject>(
  schema: Query | undefined,
  { req }: Context,
): { readonly id: string; readonly query: z.output<Query> } {
  return { id: req.param('id') ?? '', query: (schema && readQuery(schema, req.url)) as z.output<Query> };
}

/**
 * Marks an error of `Identity` as safe to show, because it is about the caller's credentials. An unmarked authentication error comes
 * from the cluster and is about the gateway's own credentials.
 */
function rethrowAsPublic(error: unknown): never {
  if (!(error instanceof RailkvError)) throw error;
  throw new PublicError(error.reason, error.message, { retryAfterMs: error.retryAfterMs });
}
