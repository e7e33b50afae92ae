/** The HTTP API: the operations under `/v1`, the OpenAPI document and the reference page. docs/http.md is its manual. */
import type { Context } from 'hono';
import type { Gateway, Identity } from '../gateway.js';
import type { Refusal } from '../http/request-guard.js';
import { type RoutedApp, type RouteWork, routedApp } from '../http/routes.js';
import type { Sales } from '../sales/sales.js';
import type { KeyAccess } from './key-access.js';
import { openApiDocument } from './openapi.js';
import { CORS, PublicBody } from './operation.js';
import { OPERATIONS } from './operations.js';
import { problemResponse, RequestError } from './problem.js';
import { referencePage } from './reference-page.js';

const DOCUMENTS_MAX_AGE_S = 300;

interface Route {
  readonly method: string;
  readonly path: string;
  readonly work: RouteWork;
  readonly isPublic: boolean;
  readonly handle: (context: Context) => Response | Promise<Response>;
}

/** The listener in front of the application applies the security headers and the limits on bodies and addresses. */
export function apiApp(gateway: Gateway, sales: Sales, identity: Identity, keys?: KeyAccess): RoutedApp {
  const { publicUrl, basePath } = gateway;
  const routes: readonly Route[] = [
    ...OPERATIONS.map(({ method, path, work, maxAgeS, handler }) => ({
      method,
      work,
      path: `/v1${path.replace('{id}', ':id')}`,
      isPublic: maxAgeS !== undefined,
      handle: handler({ gateway, sales, identity, keys }),
    })),
    document('/v1/openapi.json', 'application/json', () => JSON.stringify(openApiDocument(publicUrl))),
    document('/v1/docs', 'text/html; charset=utf-8', () => referencePage(gateway)),
    ...['/v1', '/v1/'].map((path) => ({
      method: 'GET',
      path,
      work: 'read' as const,
      isPublic: false,
      handle: (context: Context) => context.redirect(`${basePath}/v1/docs`),
    })),
  ];
  const app = routedApp(routes.map(({ method, path, work, handle }) => [method, path, work, handle]));
  // `notFound` is used instead of a catch-all route, because hono is faster when a request matches only one handler.
  app.notFound((context) => unmatched(gateway, routes, context));
  app.onError((error) => problemResponse(gateway, error));
  return app;
}

/**
 * The response to a request that the listener refused before the API saw it. A page of another origin may read a 429 or a 503,
 * because it needs `Retry-After` to back off. Neither depends on the path or the credentials, so they reveal nothing private.
 */
export function refusalProblem(gateway: Gateway, { cause, status, error }: Refusal): Response {
  const headers = cause === 'rate' || cause === 'busy' || cause === 'cluster' ? CORS : {};
  const { reason, message, retryAfterMs } = error;
  return problemResponse(gateway, new RequestError(reason, message, { status, retryAfterMs }), headers);
}

/** A document is rendered on its first request, so that it does not delay the start of the gateway. */
function document(path: string, contentType: string, render: () => string): Route {
  let body: PublicBody | undefined;
  const handle = (context: Context): Response => {
    body ??= new PublicBody(render(), DOCUMENTS_MAX_AGE_S, contentType);
    return body.respond(context);
  };
  return { method: 'GET', path, work: 'read', isPublic: true, handle };
}

/** Responds to an unknown path, to a method that the path lacks, and to OPTIONS. */
function unmatched(gateway: Gateway, routes: readonly Route[], { req }: Context): Response {
  const segments = req.path.split('/');
  const ofPath = routes.filter(({ path }) => {
    const pattern = path.split('/');
    return (
      pattern.length === segments.length &&
      pattern.every((part, at) => (part === ':id' ? segments[at] !== '' : part === segments[at]))
    );
  });
  if (ofPath.length === 0) {
    const message = `The API has no such path. ${gateway.publicUrl}/v1/docs lists all operations.`;
    return problemResponse(gateway, new RequestError('NOT_IMPLEMENTED', message));
  }
  const methods = ofPath.flatMap(({ method }) => (method === 'GET' ? ['GET', 'HEAD'] : method));
  const allow = [...methods, 'OPTIONS'].join(', ');
  if (req.method !== 'OPTIONS') {
    const error = new RequestError('NOT_IMPLEMENTED', `This path allows only ${allow}.`, { status: 405 });
    return problemResponse(gateway, error, { allow });
  }
  const preflight = {
    ...CORS,
    'access-control-allow-headers': 'if-none-match',
    'access-control-max-age': '86400',
  };
  const headers = { allow, ...(ofPath.every(({ isPublic }) => isPublic) && preflight) };
  return new Response(null, { status: 204, headers });
}
