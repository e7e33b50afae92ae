/**
 * Splits the list of routes into pages. The cursor is a key rather than an offset, so that any node can serve the next page. A
 * cursor stays valid when the routes change, because splits only add range boundaries and never remove one.
 */
import { pb } from '../proto/index.js';
import { compareKeys } from '../proto/keys.js';
import { compareEnds } from '../rules/cluster/range-map.js';
import type { PlacedGroup } from './descriptor.js';

/** The maximum number of routes in a page, even if the caller's limit is higher. */
export const ROUTES_PAGE_MAX = 4_096;
/** The maximum encoded size of a page's routes. It is a quarter of the default message limit of gRPC clients. */
export const ROUTES_PAGE_BYTES_MAX = 1_024 * 1_024;

export interface RoutesPage {
  readonly routes: pb.Route.$Properties[];
  /** The key at which the next page starts. It is empty on the last page. */
  readonly next: Uint8Array;
}

const NOWHERE = new Uint8Array(0);

/**
 * @param groups must be in key order
 * @param limit the maximum number of routes, or 0 to return all of them without paging
 */
export function pageOf(
  groups: Iterable<PlacedGroup>,
  limit: number,
  route: (group: PlacedGroup) => pb.Route.$Properties,
): RoutesPage {
  const routes: pb.Route.$Properties[] = [];
  const most = limit === 0 ? Number.POSITIVE_INFINITY : Math.min(limit, ROUTES_PAGE_MAX);
  let bytes = 0;
  for (const group of groups) {
    if (routes.length === most) return { routes, next: group.range.start };
    const each = route(group);
    if (limit > 0) {
      bytes += pb.Route.encode(each).len;
      if (bytes > ROUTES_PAGE_BYTES_MAX && routes.length > 0) return { routes, next: group.range.start };
    }
    routes.push(each);
  }
  return { routes, next: NOWHERE };
}

/** Returns the groups that cover `from` or a later key, in key order and without duplicates. */
export function inKeyOrder(groups: Iterable<PlacedGroup>, from: Uint8Array): PlacedGroup[] {
  const after = ({ range }: PlacedGroup): boolean =>
    compareEnds(from, range.end) < 0 || range.end.length === 0;
  const kept = from.length === 0 ? [...new Set(groups)] : [...new Set(groups)].filter(after);
  return kept.sort((a, b) => compareKeys(a.range.start, b.range.start));
}
