/** The values that a screen of the console is rendered from, and the result that it returns. */
import type { html } from 'hono/html';
import type { ClusterStatus } from '../../../health/status.js';
import type { Lookups } from './lookups.js';
import type { ClusterPoller } from './poller.js';

export type Html = ReturnType<typeof html>;
/** A part of a page. Strings are escaped, and `false` and `undefined` add nothing. */
export type Content = Html | string | number | false | undefined | readonly Content[];

export type Query = Readonly<Record<string, string | number | undefined>>;

export interface Page {
  readonly poller: ClusterPoller;
  readonly lookups: Lookups;
  /** The latest status. It is out of date while the cluster does not respond. */
  readonly status: ClusterStatus;
  /** The console's wall clock. */
  readonly nowMs: number;
  /** The path of the request, without the console's prefix. */
  readonly path: string;
  readonly query: Readonly<Record<string, string | undefined>>;
  /** Returns the address of one of the console's paths. Empty parameters are left out. */
  link(path: string, query?: Query): string;
}

export interface Screen {
  readonly title: string;
  /** A sentence under the title. */
  readonly lead?: Content;
  readonly body: Content;
  readonly httpStatus?: 400 | 404 | 500 | 503;
}

export function linkTo(basePath: string, path: string, query: Query = {}): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  const search = new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)]));
  return `${basePath}${path}${given.length === 0 ? '' : `?${search}`}`;
}
