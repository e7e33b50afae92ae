/**
 * Passes calls to the services of a simulated node: it decodes them, adds a caller and a deadline, and encodes responses and
 * errors. It replaces src/server/grpc and the relay, without their flow control and admission.
 */

import type { CallMetadata } from '../../src/client/client-transport.js';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import type { Caller } from '../../src/proto/principal.js';
import {
  ADMIN,
  FORWARDING,
  KV,
  type Method,
  OWED,
  PLACEMENT,
  TICKETS,
  withEncodedResponse,
} from '../../src/proto/services.js';
import { errorFromFailure, failureFromError } from '../../src/proto/status-details.js';
import type { Services } from '../../src/server/node-api.js';
import { CLIENTS } from './network.js';
import type { SimNode } from './sim-node.js';

/** Subtracted from the caller's deadline, so that the node's typed error arrives before the call times out at the client. */
const ANSWER_MARGIN_MS = 50;
const STREAM_DEADLINE_MS = 10_000;

export type Served =
  | { readonly kind: 'answer'; readonly bytes: Buffer }
  | { readonly kind: 'failure'; readonly error: () => RailkvError };

type Handler = (services: Services, caller: Caller, bytes: Buffer, deadlineMs: number) => Promise<Buffer>;

function handler<Q, DQ extends Q, R, DR extends R>(
  method: Method<Q, DQ, R, DR>,
  run: (services: Services, request: DQ, caller: Caller, deadlineMs: number) => Promise<R>,
): readonly [string, Handler] {
  return [
    method.path,
    async (services, caller, bytes, deadlineMs) =>
      method.responseSerialize(await run(services, method.requestDeserialize(bytes), caller, deadlineMs)),
  ];
}

const HANDLERS: ReadonlyMap<string, Handler> = new Map([
  handler(TICKETS.execute, ({ tickets }, request, caller, by) => tickets.execute(caller, request, by)),
  handler(withEncodedResponse(TICKETS.queryLine), ({ tickets }, request, _, by) =>
    tickets.queryLine(request, by),
  ),
  handler(withEncodedResponse(TICKETS.getRun), ({ tickets }, request, _, by) => tickets.getRun(request, by)),
  handler(TICKETS.listRuns, ({ tickets }, request, _, by) => tickets.listRuns(request, by)),
  handler(TICKETS.getOrder, ({ tickets }, request, caller, by) => tickets.getOrder(caller, request, by)),
  handler(TICKETS.listOrders, ({ tickets }, request, _, by) => tickets.listOrders(request, by)),
  handler(TICKETS.previewAmend, ({ tickets }, request, _, by) => tickets.previewAmend(request, by)),
  handler(KV.get, ({ kv }, request, _, by) => kv.get(request, by)),
  handler(KV.scan, ({ kv }, request, _, by) => kv.scan(request, by, true)),
  handler(PLACEMENT.getCluster, ({ placement }, request) => placement.getCluster(request)),
  handler(PLACEMENT.getRoutes, ({ placement }, request) => placement.getRoutes(request)),
  handler(PLACEMENT.recordFares, ({ placement }, request, caller, by) =>
    placement.recordFares(caller, request, by),
  ),
  handler(PLACEMENT.changeRoom, ({ placement }, request, caller, by) =>
    placement.changeRoom(caller, request, by),
  ),
  handler(PLACEMENT.registerLines, ({ placement }, request, caller, by) =>
    placement.registerLines(caller, request, by),
  ),
  handler(withEncodedResponse(PLACEMENT.findStations), ({ placement }, request, _, by) =>
    placement.findStations(request, by),
  ),
  handler(PLACEMENT.listLines, ({ placement }, request) => placement.listLines(request)),
  handler(PLACEMENT.joinCluster, ({ operations }, request, caller, by) =>
    operations.joinCluster(caller, request, by),
  ),
  handler(PLACEMENT.decommissionNode, ({ operations }, request, caller, by) =>
    operations.decommissionNode(caller, request, by),
  ),
  handler(PLACEMENT.setSettings, ({ operations }, request, caller, by) =>
    operations.setSettings(caller, request, by),
  ),
  handler(FORWARDING.forward, ({ forwarding }, request, caller, by) =>
    forwarding.forward(caller, CLIENTS, request, by),
  ),
  handler(OWED.listOwed, ({ owed }, request, _, by) => owed.listOwed(request, by)),
  handler(ADMIN.nodeStatus, ({ admin }, request) => admin.nodeStatus(request)),
  handler(ADMIN.changeGroup, ({ admin }, request, caller) => admin.changeGroup(caller, request)),
]);

/** Handles one unary call. It never rejects, because an error is returned as a `failure`. */
export async function serve(
  node: SimNode,
  path: string,
  bytes: Buffer,
  metadata: CallMetadata,
  timeoutMs: number,
): Promise<Served> {
  try {
    const handle = HANDLERS.get(path);
    if (handle === undefined) throw new RailkvError('NOT_IMPLEMENTED', `${path} is not simulated`);
    checkCluster(node, metadata);
    const deadlineMs = node.clock.wallMs() + timeoutMs - ANSWER_MARGIN_MS;
    return {
      kind: 'answer',
      bytes: await handle(node.services, { id: metadata.caller, role: 'operator' }, bytes, deadlineMs),
    };
  } catch (error) {
    const failure = pb.Failure.encode(failureFromError(asRailkvError(error))).finish();
    return { kind: 'failure', error: () => errorFromFailure(pb.Failure.decode(failure)) };
  }
}

export interface ServedStream {
  take(bytes: Buffer): void;
  /** Releases the node's state for the stream. Absent if the node keeps none. */
  readonly end?: () => void;
}

/**
 * Opens the node's end of a stream.
 * @param reply sends an encoded message to the client
 */
export function openStream(
  node: SimNode,
  path: string,
  metadata: CallMetadata,
  reply: (batch: Buffer) => void,
): ServedStream {
  if (path !== OWED.follow.path) return { take: (bytes) => serveStream(node, path, bytes, metadata, reply) };
  const followed = node.services.owed.follow((batch) => reply(OWED.follow.responseSerialize(batch)));
  return {
    take: (bytes) => followed.take(OWED.follow.requestDeserialize(bytes)),
    end: () => followed.end(),
  };
}

/** One message of an ExecuteStream or a QueryStream. */
function serveStream(
  node: SimNode,
  path: string,
  bytes: Buffer,
  metadata: CallMetadata,
  reply: (batch: Buffer) => void,
): void {
  if (path === TICKETS.queryStream.path) serveQueries(node, bytes, metadata, reply);
  else serveCommands(node, bytes, metadata, reply);
}

function serveQueries(
  node: SimNode,
  bytes: Buffer,
  metadata: CallMetadata,
  reply: (batch: Buffer) => void,
): void {
  const { queries } = TICKETS.queryStream.requestDeserialize(bytes);
  const answer = async (query: pb.Query.$Properties): Promise<pb.QueryReply.$Properties> => {
    const path = `/railkv.v1.${query.method}`;
    const request = Buffer.from(query.request ?? []);
    const served = await serve(node, path, request, metadata, query.timeoutMs ?? STREAM_DEADLINE_MS);
    const said =
      served.kind === 'answer' ? { response: served.bytes } : { failure: failureFromError(served.error()) };
    return { sequence: query.sequence ?? 0, ...said };
  };
  for (const query of queries)
    void answer(query).then((said) => reply(TICKETS.queryStream.responseSerialize({ replies: [said] })));
}

function serveCommands(
  node: SimNode,
  bytes: Buffer,
  metadata: CallMetadata,
  reply: (batch: Buffer) => void,
): void {
  const { commands } = TICKETS.executeStream.requestDeserialize(bytes);
  const answer = (outcomes: pb.Outcome.$Properties[]): void =>
    reply(TICKETS.executeStream.responseSerialize({ outcomes }));
  try {
    checkCluster(node, metadata);
    const deadlineMs = node.clock.wallMs() + STREAM_DEADLINE_MS;
    node.services.tickets.executeBatch(
      { id: metadata.caller, role: 'operator' },
      { commands },
      deadlineMs,
      answer,
    );
  } catch (error) {
    const failure = failureFromError(asRailkvError(error));
    answer(commands.map(({ sequence }) => ({ sequence: sequence ?? 0, failure })));
  }
}

function checkCluster(node: SimNode, { cluster }: CallMetadata): void {
  if (cluster !== undefined && cluster !== node.config.clusterId)
    throw new RailkvError('WRONG_CLUSTER', `this node belongs to ${node.config.clusterId}, not ${cluster}`);
}

const asRailkvError = (error: unknown): RailkvError =>
  error instanceof RailkvError
    ? error
    : new RailkvError('INTERNAL', error instanceof Error ? error.message : String(error), { cause: error });
