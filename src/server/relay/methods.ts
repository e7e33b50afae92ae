/** Maps each gRPC method that clients can call to the function of the node's API that serves it. */
import { authoriseKey, mayUseServiceKeys } from '../../edge/identity/permissions.js';
import { ADMIN, KV, OWED, PLACEMENT, TICKETS, withEncodedResponse } from '../../proto/services.js';
import { errorFromFailure } from '../../proto/status-details.js';
import type { Services } from '../node-api.js';
import {
  type Answered,
  commandBatch,
  follow,
  forward,
  type MethodRow,
  serverStream,
  unary,
} from './method-shapes.js';
import type { RelayedMethod } from './relayed-calls.js';

/** @returns The relayed methods, by gRPC path. */
export const methodsOf = (services: Services, answered: Answered): ReadonlyMap<string, RelayedMethod> =>
  new Map([
    ...ofTickets(services, answered),
    ...[ofKv, ofPlacement, ofOperations, ofAdmin, ofOwed].flatMap((of) => of(services)),
    forward(services.forwarding),
  ]);

const ofTickets = ({ tickets }: Services, answered: Answered): MethodRow[] => [
  unary(TICKETS.execute, async (request, { caller, deadlineMs }) => {
    const outcome = await tickets.execute(caller, request, deadlineMs);
    answered([outcome]);
    // A failed unary call ends with a gRPC error status. Only a command in a batch returns its failure inside a message.
    if (outcome.failure) throw errorFromFailure(outcome.failure);
    return outcome;
  }),
  commandBatch(tickets, answered),
  unary(withEncodedResponse(TICKETS.queryLine), (request, { deadlineMs }) =>
    tickets.queryLine(request, deadlineMs),
  ),
  unary(withEncodedResponse(TICKETS.getRun), (request, { deadlineMs }) =>
    tickets.getRun(request, deadlineMs),
  ),
  unary(TICKETS.listRuns, (request, { deadlineMs }) => tickets.listRuns(request, deadlineMs)),
  unary(TICKETS.getOrder, (request, { caller, deadlineMs }) => tickets.getOrder(caller, request, deadlineMs)),
  unary(TICKETS.listOrders, (request, { deadlineMs }) => tickets.listOrders(request, deadlineMs)),
  unary(TICKETS.previewAmend, (request, { deadlineMs }) => tickets.previewAmend(request, deadlineMs)),
];

const ofKv = ({ kv }: Services): MethodRow[] => [
  unary(KV.get, (request, { caller, deadlineMs }) => {
    authoriseKey(caller.role, request.key);
    return kv.get(request, deadlineMs);
  }),
  unary(KV.scan, (request, { caller, deadlineMs }) =>
    kv.scan(request, deadlineMs, mayUseServiceKeys(caller.role)),
  ),
];

const ofPlacement = ({ placement }: Services): MethodRow[] => [
  unary(PLACEMENT.getCluster, (request) => placement.getCluster(request)),
  unary(PLACEMENT.getRoutes, (request) => placement.getRoutes(request)),
  unary(PLACEMENT.recordFares, (request, { caller, deadlineMs }) =>
    placement.recordFares(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.changeRoom, (request, { caller, deadlineMs }) =>
    placement.changeRoom(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.registerLines, (request, { caller, deadlineMs }) =>
    placement.registerLines(caller, request, deadlineMs),
  ),
  unary(withEncodedResponse(PLACEMENT.findStations), (request, { deadlineMs }) =>
    placement.findStations(request, deadlineMs),
  ),
  unary(PLACEMENT.listLines, (request) => placement.listLines(request)),
];

const ofOperations = ({ operations }: Services): MethodRow[] => [
  unary(PLACEMENT.listNodes, (request) => operations.listNodes(request)),
  unary(PLACEMENT.getNode, (request) => operations.getNode(request)),
  unary(PLACEMENT.explainGroup, (request) => operations.explainGroup(request)),
  unary(PLACEMENT.listOperators, (request) => operations.listOperators(request)),
  unary(PLACEMENT.getOperator, (request) => operations.getOperator(request)),
  unary(PLACEMENT.getSettings, () => operations.getSettings()),
  unary(PLACEMENT.joinCluster, (request, { caller, deadlineMs }) =>
    operations.joinCluster(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.setNodeLabels, (request, { caller, deadlineMs }) =>
    operations.setNodeLabels(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.drainNode, (request, { caller, deadlineMs }) =>
    operations.drainNode(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.undrainNode, (request, { caller, deadlineMs }) =>
    operations.undrainNode(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.decommissionNode, (request, { caller, deadlineMs }) =>
    operations.decommissionNode(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.recommissionNode, (request, { caller, deadlineMs }) =>
    operations.recommissionNode(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.cancelOperator, (request, { caller, deadlineMs }) =>
    operations.cancelOperator(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.setMaintenance, (request, { caller, deadlineMs }) =>
    operations.setMaintenance(caller, request, deadlineMs),
  ),
  unary(PLACEMENT.setSettings, (request, { caller, deadlineMs }) =>
    operations.setSettings(caller, request, deadlineMs),
  ),
];

const ofAdmin = ({ admin }: Services): MethodRow[] => [
  unary(ADMIN.nodeStatus, (request) => admin.nodeStatus(request)),
  serverStream(ADMIN.scanReplica, (request) => admin.scanReplica(request)),
  unary(ADMIN.changeGroup, (request, { caller }) => admin.changeGroup(caller, request)),
  unary(ADMIN.recover, (request) => admin.recover(request)),
  serverStream(ADMIN.scrub, (request) => admin.scrub(request)),
  unary(ADMIN.nodeTraffic, (request) => admin.nodeTraffic(request)),
];

const ofOwed = ({ owed }: Services): MethodRow[] => [
  follow(owed),
  unary(OWED.listOwed, (request, { deadlineMs }) => owed.listOwed(request, deadlineMs)),
];
