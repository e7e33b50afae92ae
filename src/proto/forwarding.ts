/** The methods that `Forwarding.Forward` carries, and its limit. */
import { ADMIN, CHANGES, KV, PLACEMENT, queryName, type Rpc, TICKETS } from './services.js';

/** The limit of a forwarded request or response. It is half of the smallest limit that a message between nodes can have. */
export const FORWARDED_BYTES_MAX = 512 * 1_024;

const { getCluster, getRoutes, findStations, listLines: _lines, ...OF_LEADER } = PLACEMENT;

/** The reads with which a node serves typed calls. */
const READS = [
  getCluster,
  getRoutes,
  findStations,
  KV.get,
  KV.scan,
  CHANGES.keys,
  TICKETS.queryLine,
  TICKETS.getOrder,
  TICKETS.listRuns,
  TICKETS.getRun,
];

const METHODS: readonly Rpc[] = [TICKETS.execute, ADMIN.changeGroup, ...Object.values(OF_LEADER), ...READS];

/** The methods that can be forwarded, by their names in a ForwardRequest. Forward and the typed calls are not, so a call takes one hop. */
export const FORWARDABLE: ReadonlyMap<string, Rpc> = new Map(
  METHODS.map((method) => [queryName(method), method]),
);
