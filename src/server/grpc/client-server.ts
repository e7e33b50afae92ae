/**
 * The gRPC server on the node's client address. It serves every client service, health checks and reflection. It authenticates,
 * admits and relays calls, and contains no ticket logic.
 */

import type { UntypedHandleCall } from '@grpc/grpc-js';
import { BatchStreams } from '../../edge/grpc/batch-streams.js';
import { CallListener, type CallListenerParts } from '../../edge/grpc/call-listener.js';
import { type HandlerParts, serverStreamHandler, unaryHandler } from '../../edge/grpc/method-handlers.js';
import { reportedLine } from '../../edge/identity/audit.js';
import { pb } from '../../proto/index.js';
import {
  AUDIT,
  CLIENT_SERVICES,
  FORWARDING,
  OWED,
  type Rpc,
  TICKETS,
  TYPED_CALLS,
  withEncodedResponse,
} from '../../proto/services.js';
import type { Limits } from '../config/limits.js';
import type { Relay } from '../relay/relay.js';
import { type CommandParts, takeCommands } from './execute-stream.js';
import { takeConsumers } from './follow-stream.js';
import { takeQueries } from './query-stream.js';

export interface ClientServerParts extends CallListenerParts {
  readonly relay: Relay;
  readonly limits: Limits;
  readonly refused?: CommandParts['refused'];
}

/** The callers of these services depend on the node's peers, and choose another node only by its health status. */
const TYPED_SERVICES: readonly (keyof typeof CLIENT_SERVICES)[] = ['railkv.v1.Keys', 'railkv.v1.Sales'];

export class ClientServer {
  readonly #listener: CallListener;
  readonly #commands: BatchStreams;
  readonly #queries: BatchStreams;
  readonly #followed: BatchStreams;

  constructor(parts: ClientServerParts) {
    const { limits, relay, refused = () => {} } = parts;
    this.#listener = new CallListener(parts, Object.keys(CLIENT_SERVICES), () => {
      this.#commands.sweep();
      this.#queries.sweep();
      this.#followed.sweep();
    });
    const { handlers } = this.#listener;
    const ofStreams = new Map<string, UntypedHandleCall>();
    const streams = ({ path }: Rpc, taker: ConstructorParameters<typeof BatchStreams>[3]): BatchStreams => {
      const opened = new BatchStreams(path, handlers, limits, taker);
      ofStreams.set(path, opened.handler);
      return opened;
    };
    this.#commands = streams(TICKETS.executeStream, takeCommands({ ...handlers, refused }, relay));
    this.#queries = streams(TICKETS.queryStream, takeQueries(handlers, relay));
    this.#followed = streams(OWED.follow, takeConsumers(relay));
    for (const methods of Object.values(CLIENT_SERVICES)) {
      const named = Object.entries<Rpc>(methods).map(([name, method]) => [
        name,
        ofStreams.get(method.path) ?? relayed(handlers, relay, method),
      ]);
      this.#listener.add(methods, Object.fromEntries(named));
    }
  }

  /**
   * @returns The bound address.
   * @throws ListenError
   */
  start(address: string): Promise<string> {
    return this.#listener.start(address);
  }

  /** Sets the status that grpc.health.v1 reports for the node and each of its services. */
  setServing(serving: boolean, isCutOff = false): void {
    this.#listener.setServing(serving, isCutOff ? TYPED_SERVICES : []);
  }

  /** Rejects new calls, waits up to `limits.drain` for the calls in progress, and then closes. */
  async stop(): Promise<void> {
    this.#commands.drain();
    this.#queries.drain();
    this.#followed.drain();
    await this.#listener.stop();
  }

  stats(): { connections: number; rejectedConnections: number; streams: number; queryStreams: number } {
    return {
      ...this.#listener.stats(),
      streams: this.#commands.count,
      queryStreams: this.#queries.count,
    };
  }
}

/** Adds the caller's address to a request, for the audit log of the node that runs it. */
const withAddress = (asked: pb.ForwardRequest.$Properties, from: string): Buffer =>
  Buffer.from(pb.ForwardedCall.encode({ asked, from }).finish());

function relayed(parts: HandlerParts, relay: Relay, given: Rpc): UntypedHandleCall {
  if (given === AUDIT.record)
    return unaryHandler(parts, AUDIT.record, async ({ caller }, { records }) => {
      for (const record of records) parts.audit(reportedLine(caller, record));
      return {};
    });
  if (given === FORWARDING.forward)
    return unaryHandler(parts, withEncodedResponse(FORWARDING.forward), (context, asked, _, from, call) =>
      relay.unary(context, withAddress(asked, from), call),
    );
  const method = withEncodedResponse(given);
  if (method.responseStream)
    return serverStreamHandler(parts, method, (context, _, request, ended) =>
      relay.serverStream(context, request, ended),
    );
  if (TYPED_CALLS.some(({ path }) => path === method.path))
    return unaryHandler(parts, method, (context, _, request, from, call) =>
      relay.unary(context, withAddress({ request }, from), call),
    );
  return unaryHandler(parts, method, (context, _, request, _from, call) =>
    relay.unary(context, request, call),
  );
}
