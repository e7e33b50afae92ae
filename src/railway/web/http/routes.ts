/** Builds an application from a table of routes. The listener mounts only such applications, so every route has an admission class. */
import { type Context, Hono } from 'hono';
import { getPath } from 'hono/utils/url';
import type { Work } from '../../../proto/services.js';

/** Highest first. `sale` also includes the other changes, such as the steps of the checkout. */
export const ROUTE_CLASSES = ['settle', 'read', 'sale', 'query'] as const satisfies readonly Work[];

type Handle = (context: Context) => Response | Promise<Response>;
export type RouteWork = (typeof ROUTE_CLASSES)[number];
export type Route<Handler = Handle> = readonly [
  method: string,
  path: string,
  work: RouteWork,
  handle: Handler,
];

export interface RoutedApp extends Pick<Hono, 'fetch' | 'request' | 'notFound' | 'onError'> {
  /** Finds a request's route from its method and target alone, so that a refusal needs no parsing. */
  readonly routeOf: (method: string, url: string) => Route | undefined;
}

export function routedApp(routes: readonly Route[]): RoutedApp {
  const app = new Hono();
  for (const [method, path, , handle] of routes) app.on(method, path, handle);
  const rows = new Map(app.routes.map((route, at) => [route, routes[at]]));
  const routeOf: RoutedApp['routeOf'] = (method, url) => {
    const [[match]] = app.router.match(method === 'HEAD' ? 'GET' : method, pathOf(url));
    return match && rows.get(match[0][1]);
  };
  return Object.assign(app, { routeOf });
}

/** Normalises a path as hono and its adapter do, because `/v1/%6Fffers` would otherwise reach a handler without its class. */
const pathOf = (url: string): string =>
  /^[\w/-]*(?=\?|$)/.exec(url)?.[0] ?? getPath({ url: new URL(`http://host${url}`).href } as Request);

/** The listener sets this on the Node.js request, which a handler finds in `env.incoming`. */
export interface LoadHint {
  readonly areSearchesCongested?: true;
}
