/** The server for clients: every service of the node, health and reflection, on the node's client address. Adapts and
 *  guards; decides nothing about tickets. */
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import { workOf } from '../../edge/admission/command-kind.js';
import type { Work } from '../../edge/admission/node-limit.js';
import { CallListener, type CallListenerParts } from '../../edge/grpc/call-listener.js';
import { type HandlerParts, serverStreamHandler, unaryHandler } from '../../edge/grpc/method-handlers.js';
import { authoriseKey, mayUseServiceKeys } from '../../edge/identity/permissions.js';
import type { pb } from '../../proto/index.js';
import {
  ADMIN,
  answeredInBytes,
  CLIENT_SERVICES,
  KV,
  OWED,
  PLACEMENT,
  TICKETS,
} from '../../proto/services.js';
import { errorFromFailure } from '../../proto/status-details.js';
import type { Limits } from '../config/limits.js';
import type { Services } from '../node-api.js';
import { BatchStreams } from './batch-streams.js';
import { takeCommands } from './execute-stream.js';
import { takeFollowers } from './follow-stream.js';
import { operationsHandlers } from './operations-handlers.js';
import { Queries } from './query-stream.js';

export interface ClientServerParts extends CallListenerParts {
  readonly services: Services;
  readonly limits: Limits;
}

type Handlers = UntypedServiceImplementation;

export class ClientServer {
  readonly #listener: CallListener;
  readonly #commands: BatchStreams;
  readonly #queries: BatchStreams;
  readonly #followed: BatchStreams;

  constructor(parts: ClientServerParts) {
    const { limits, services } = parts;
    this.#listener = new CallListener(parts, Object.keys(CLIENT_SERVICES), () => {
      this.#commands.sweep();
      this.#queries.sweep();
      this.#followed.sweep();
    });
    const { handlers } = this.#listener;
    const queries = new Queries(handlers);
    const streams = (path: string, taker: ConstructorParameters<typeof BatchStreams>[3]): BatchStreams =>
      new BatchStreams(path, handlers, limits, taker);
    this.#commands = streams(TICKETS.executeStream.path, takeCommands(handlers, services.tickets));
    this.#queries = streams(TICKETS.queryStream.path, queries.taker);
    this.#listener.add(TICKETS, {
      ...ticketsHandlers(handlers, services, queries),
      executeStream: this.#commands.handler,
      queryStream: this.#queries.handler,
    });
    this.#listener.add(KV, kvHandlers(services, queries));
    this.#listener.add(PLACEMENT, {
      ...placementHandlers(handlers, services, queries),
      ...operationsHandlers(handlers, services),
    });
    this.#listener.add(ADMIN, adminHandlers(handlers, services));
    this.#followed = streams(OWED.follow.path, takeFollowers(services.owed));
    this.#listener.add(OWED, {
      follow: this.#followed.handler,
      listOwed: unaryHandler(handlers, OWED.listOwed, 'settle', ({ deadlineMs }, request) =>
        services.owed.listOwed(request, deadlineMs),
      ),
    });
  }

  /** @returns the address it listens on. @throws ListenError */
  start(address: string): Promise<string> {
    return this.#listener.start(address);
  }

  /** What grpc.health.v1 says of the node and each of its services. */
  setServing(serving: boolean): void {
    this.#listener.setServing(serving);
  }

  /** Refuses new calls, lets those in progress end within `limits.drain`, then closes. */
  async stop(): Promise<void> {
    this.#commands.drain();
    this.#queries.drain();
    this.#followed.drain();
    await this.#listener.stop();
  }

  figures(): { connections: number; turnedAway: number; streams: number; queryStreams: number } {
    return {
      ...this.#listener.figures(),
      streams: this.#commands.count,
      queryStreams: this.#queries.count,
    };
  }
}

const commandWork = (request: pb.ExecuteRequest): Work => workOf(request.command);

function ticketsHandlers(parts: HandlerParts, { tickets }: Services, queries: Queries): Handlers {
  return {
    execute: unaryHandler(parts, TICKETS.execute, commandWork, async ({ caller, deadlineMs }, request) => {
      const outcome = await tickets.execute(caller, request, deadlineMs);
      parts.answered([outcome]);
      // A failed unary call ends with its status; only an item of a batch carries its failure as a message.
      if (outcome.failure) throw errorFromFailure(outcome.failure);
      return outcome;
    }),
    queryLine: queries.handler(answeredInBytes(TICKETS.queryLine), ({ deadlineMs }, request) =>
      tickets.queryLine(request, deadlineMs),
    ),
    getRun: queries.handler(answeredInBytes(TICKETS.getRun), ({ deadlineMs }, request) =>
      tickets.getRun(request, deadlineMs),
    ),
    listRuns: queries.handler(TICKETS.listRuns, ({ deadlineMs }, request) =>
      tickets.listRuns(request, deadlineMs),
    ),
    getOrder: queries.handler(TICKETS.getOrder, ({ caller, deadlineMs }, request) =>
      tickets.getOrder(caller, request, deadlineMs),
    ),
  };
}

function kvHandlers({ kv }: Services, queries: Queries): Handlers {
  return {
    get: queries.handler(KV.get, async ({ caller, deadlineMs }, request) => {
      authoriseKey(caller.role, request.key);
      return await kv.get(request, deadlineMs);
    }),
    scan: queries.handler(KV.scan, ({ caller, deadlineMs }, request) =>
      kv.scan(request, deadlineMs, mayUseServiceKeys(caller.role)),
    ),
  };
}

function placementHandlers(parts: HandlerParts, { placement }: Services, queries: Queries): Handlers {
  return {
    getCluster: queries.handler(PLACEMENT.getCluster, (_, request) => placement.getCluster(request)),
    getRoutes: queries.handler(PLACEMENT.getRoutes, (_, request) => placement.getRoutes(request)),
    registerLines: unaryHandler(parts, PLACEMENT.registerLines, 'sale', ({ caller, deadlineMs }, request) =>
      placement.registerLines(caller, request, deadlineMs),
    ),
    findStations: queries.handler(answeredInBytes(PLACEMENT.findStations), ({ deadlineMs }, request) =>
      placement.findStations(request, deadlineMs),
    ),
    listLines: queries.handler(PLACEMENT.listLines, (_, request) => placement.listLines(request)),
  };
}

/** Never shed: an operator has to see an overloaded node. */
function adminHandlers(parts: HandlerParts, { admin }: Services): Handlers {
  return {
    nodeStatus: unaryHandler(parts, ADMIN.nodeStatus, 'settle', (_, request) => admin.nodeStatus(request)),
    scanReplica: serverStreamHandler(parts, ADMIN.scanReplica, 'settle', (_, request) =>
      admin.scanReplica(request),
    ),
    changeGroup: unaryHandler(parts, ADMIN.changeGroup, 'settle', ({ caller }, request) =>
      admin.changeGroup(caller, request),
    ),
    recover: unaryHandler(parts, ADMIN.recover, 'settle', (_, request) => admin.recover(request)),
    scrub: serverStreamHandler(parts, ADMIN.scrub, 'settle', (_, request) => admin.scrub(request)),
    nodeTraffic: unaryHandler(parts, ADMIN.nodeTraffic, 'settle', (_, request) => admin.nodeTraffic(request)),
  };
}
