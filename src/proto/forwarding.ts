/** The methods that `Forwarding.Forward` carries, and its limit. */
import { ADMIN, CHANGES, KV, PLACEMENT, queryName, type Rpc, TICKETS } from './services.js';
import { FORWARDED_READS_PROTOCOL, FORWARDED_RUNS_PROTOCOL, FORWARDING_PROTOCOL } from './versions.js';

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
];

const rowsFor = (protocol: number, methods: readonly Rpc[]) =>
  methods.map((method) => [queryName(method), { ...method, protocol }] as const);

/**
 * The methods that can be forwarded, by their names in a ForwardRequest, each with the peer protocol that it needs. Forward and the
 * typed calls are not among them, so a call takes one hop.
 */
export const FORWARDABLE: ReadonlyMap<string, Rpc & { readonly protocol: number }> = new Map([
  ...rowsFor(FORWARDING_PROTOCOL, [TICKETS.execute, ADMIN.changeGroup, ...Object.values(OF_LEADER)]),
  ...rowsFor(FORWARDED_READS_PROTOCOL, READS),
  ...rowsFor(FORWARDED_RUNS_PROTOCOL, [TICKETS.listRuns, TICKETS.getRun]),
]);
