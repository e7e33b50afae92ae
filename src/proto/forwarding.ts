/** The methods that `Forwarding.Forward` carries, and its limit. */
import { ADMIN, type Method, PLACEMENT, queryName, TICKETS } from './services.js';

/** The limit of a forwarded request or response. It is half of the smallest limit that a message between nodes can have. */
export const FORWARDED_BYTES_MAX = 512 * 1_024;

const {
  getCluster: _cluster,
  getRoutes: _routes,
  findStations: _stations,
  listLines: _lines,
  ...OF_LEADER
} = PLACEMENT;

/** The methods that only a leader serves, by their names in a ForwardRequest. Forward is not among them, so a call takes one hop. */
export const FORWARDABLE: ReadonlyMap<string, Method<unknown, unknown, unknown, unknown>> = new Map(
  [TICKETS.execute, ADMIN.changeGroup, ...Object.values(OF_LEADER)].map((method) => [
    queryName(method),
    method,
  ]),
);
