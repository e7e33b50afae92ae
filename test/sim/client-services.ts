/**
 * Passes calls to the services of a simulated node: it decodes them, adds a caller and a deadline, and encodes responses and
 * errors. It replaces src/server/grpc and the relay, without their flow control and admission.
 */

import type { CallMetadata } from '../../src/client/client-transport.js';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import type { Caller } from '../../src/proto/principal.js';
import { FORWARDING, OWED, TICKETS, TYPED_CALLS } from '../../src/proto/services.js';
import { errorFromFailure, failureFromError } from '../../src/proto/status-details.js';
import type { Services } from '../../src/server/node-api.js';
import { UNARY_METHODS } from '../../src/server/relay/methods.js';
import { CLIENTS } from './network.js';
import type { SimNode } from './sim-node.js';

/** Subtracted from the caller's deadline, so that the node's typed error arrives before the call times out at the client. */
const ANSWER_MARGIN_MS = 50;
const STREAM_DEADLINE_MS = 10_000;

export type Served =
  | { readonly kind: 'answer'; readonly bytes: Buffer }
  | { readonly kind: 'failure'; readonly error: () => RailkvError };

type Handler = (services: Services, caller: Caller, bytes: Buffer, deadlineMs: number) => Promise<Buffer>;

const HANDLERS: ReadonlyMap<string, Handler> = new Map([
  ...UNARY_METHODS.map((method): [string, Handler] => [
    method.rpc.path,
    async (services, caller, bytes, deadlineMs) => {
      const response = await method.run(services, caller, method.rpc.requestDeserialize(bytes), deadlineMs);
      return Buffer.isBuffer(response) ? response : method.rpc.responseSerialize(response);
    },
  ]),
  ...TYPED_CALLS.map(({ path, requestDeserialize, responseSerialize }): [string, Handler] => [
    path,
    async ({ typed }, caller, bytes, deadlineMs) =>
      responseSerialize(await typed.call(path, caller, CLIENTS, requestDeserialize(bytes), deadlineMs)),
  ]),
  [
    FORWARDING.forward.path,
    async ({ forwarding }, caller, bytes, deadlineMs) => {
      const { requestDeserialize, responseSerialize } = FORWARDING.forward;
      return responseSerialize(
        await forwarding.forward(caller, CLIENTS, requestDeserialize(bytes), deadlineMs),
      );
    },
  ],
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
