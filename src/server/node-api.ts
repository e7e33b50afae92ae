/** The API of a node as functions: what grpc/ adapts and the simulator calls. Free of transport, certificates and
 *  status codes. Calls fail with a `RailkvError`. */
import type { pb } from '../proto/index.js';
import type { Caller } from '../proto/principal.js';
import type { PLACEMENT, Served, ServedAll, TICKETS } from '../proto/services.js';

/** May be called several times, as parts of a batch finish, each outcome exactly once. Never called synchronously. */
export type Reply = (outcomes: pb.Outcome.$Properties[]) => void;

/** Everywhere: @param deadlineMs absolute, wall-clock ms since the epoch; Infinity when the caller set none. */
export interface TicketsService {
  /** Resolves with an answer (which may be a recorded refusal) or a failure; rejects only for a broken invariant. */
  readonly execute: Served<typeof TICKETS.execute>;
  /** One log entry per group and batch, no promise per command. */
  executeBatch(caller: Caller, batch: pb.CommandBatch.$Properties, deadlineMs: number, reply: Reply): void;
  /** What many ask is encoded once. @returns an encoded QueryLineResponse */
  queryLine(request: pb.QueryLineRequest.$Properties, deadlineMs: number): Promise<Buffer>;
  /** @returns an encoded GetRunResponse */
  getRun(request: pb.GetRunRequest.$Properties, deadlineMs: number): Promise<Buffer>;
  listRuns(
    request: pb.ListRunsRequest.$Properties,
    deadlineMs: number,
  ): Promise<pb.ListRunsResponse.$Properties>;
  /** A caller sees only its own orders; a seller also those of the buyer whom it names. */
  readonly getOrder: Served<typeof TICKETS.getOrder>;
}

export interface KvService {
  get(request: pb.KvGetRequest.$Properties, deadlineMs: number): Promise<pb.KvGetResponse.$Properties>;
  /** @param withServiceKeys else they are left out */
  scan(
    request: pb.KvScanRequest.$Properties,
    deadlineMs: number,
    withServiceKeys: boolean,
  ): Promise<pb.KvScanResponse.$Properties>;
}

export interface PlacementService {
  getCluster(request: pb.GetClusterRequest.$Properties): Promise<pb.GetClusterResponse.$Properties>;
  getRoutes(request: pb.GetRoutesRequest.$Properties): Promise<pb.GetRoutesResponse.$Properties>;
  /** @throws RailkvError NOT_LEADER with metadata leader_node and leader_address when another node leads group 0. */
  readonly registerLines: Served<typeof PLACEMENT.registerLines>;
  /** @returns an encoded FindStationsResponse */
  findStations(request: pb.FindStationsRequest.$Properties, deadlineMs: number): Promise<Buffer>;
  listLines(request: pb.ListLinesRequest.$Properties): Promise<pb.ListLinesResponse.$Properties>;
}

export interface AdminService {
  nodeStatus(request: pb.NodeStatusRequest.$Properties): Promise<pb.NodeStatusResponse.$Properties>;
  /** Ending the iteration frees what the scan holds. */
  scanReplica(request: pb.ScanReplicaRequest.$Properties): AsyncIterable<pb.SnapshotChunk.$Properties>;
  /** Begins a change of a group that this node leads, or says how far it is: ask again until `done`. See group-change.ts.
   *  @throws RailkvError NOT_LEADER, GROUP_NOT_FOUND; CHANGE_PENDING, NODE_AWAY, NODE_NOT_FOUND, NODE_REMOVED,
   *    NOT_A_MEMBER, ALREADY_MEMBER, LAST_COPY, ACK_QUORUM_INVALID, INVALID_REQUEST: nothing was changed by this call */
  changeGroup(
    caller: Caller,
    request: pb.ChangeGroupRequest.$Properties,
  ): Promise<pb.ChangeGroupResponse.$Properties>;
  /** Carries out this node's part of a recovery from lost quorum. Safe to repeat. See server/recovery.
   *  @throws RailkvError PLAN_STALE, INVALID_REQUEST, WRONG_CLUSTER, CHANGE_PENDING */
  recover(request: pb.RecoverRequest.$Properties): Promise<pb.RecoverResponse.$Properties>;
  /** @throws RailkvError GROUP_NOT_FOUND for a group that was named and is not here */
  scrub(request: pb.ScrubRequest.$Properties): AsyncIterable<pb.ScrubProgress.$Properties>;
  nodeTraffic(request: pb.NodeTrafficRequest.$Properties): Promise<pb.NodeTrafficResponse.$Properties>;
}

export interface OwedService {
  /** @param send what orders owe that groups led here have sold; never called before `take` has returned */
  follow(send: (batch: pb.OwedBatch.$Properties) => void): OwedStream;
  listOwed(
    request: pb.ListOwedRequest.$Properties,
    deadlineMs: number,
  ): Promise<pb.ListOwedResponse.$Properties>;
}

/** What one follower says. */
export interface OwedStream {
  take(request: pb.FollowRequest): void;
  /** It is gone: what it has in hand goes to others. */
  end(): void;
}

type Operations = Pick<
  typeof PLACEMENT,
  | 'joinCluster'
  | 'setNodeLabels'
  | 'drainNode'
  | 'undrainNode'
  | 'decommissionNode'
  | 'recommissionNode'
  | 'cancelOperator'
  | 'setMaintenance'
  | 'setSettings'
>;

/** Each is answered by the leader of group 0 alone. @throws RailkvError NOT_PLACEMENT or NOT_LEADER elsewhere, with who leads
 *  in the metadata; NO_LEADER while it is elected */
export interface OperationsService extends ServedAll<Operations> {
  listNodes(request: pb.ListNodesRequest.$Properties): Promise<pb.ListNodesResponse.$Properties>;
  getNode(request: pb.GetNodeRequest.$Properties): Promise<pb.GetNodeResponse.$Properties>;
  explainGroup(request: pb.ExplainGroupRequest.$Properties): Promise<pb.ExplainGroupResponse.$Properties>;
  listOperators(request: pb.ListOperatorsRequest.$Properties): Promise<pb.ListOperatorsResponse.$Properties>;
  getOperator(request: pb.GetOperatorRequest.$Properties): Promise<pb.GetOperatorResponse.$Properties>;
  getSettings(): Promise<pb.GetSettingsResponse.$Properties>;
}

export interface Services {
  readonly tickets: TicketsService;
  readonly kv: KvService;
  readonly placement: PlacementService;
  readonly admin: AdminService;
  readonly operations: OperationsService;
  readonly owed: OwedService;
}
