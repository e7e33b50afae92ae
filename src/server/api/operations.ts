/**
 * The administrative API of the placement driver: nodes, maintenance mode, settings and placement operators. As in PD, a
 * placement operator is a multi-step plan, such as moving a replica.
 *
 * Only the leader of group 0 serves this API, because it runs the placement driver, which works from the nodes' reports in its
 * memory. Every change is an idempotent entry in the log of group 0, so every call is safe to retry.
 */

import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { NODE_STATES, type NodeState, OPERATOR_RESULTS } from '../../proto/placement-names.js';
import type { Caller } from '../../proto/principal.js';
import { nodeToWire } from '../../shard/descriptor.js';
import { explainGroup, readinessToWire } from '../../shard/driver/explain-group.js';
import { placedNodeStatus, placedNodeStatuses } from '../../shard/driver/node-status.js';
import { groupImpacts, quorumImpact } from '../../shard/driver/quorum-impact.js';
import { replicationStatus } from '../../shard/driver/replication.js';
import { nodesOf, operatorToWire, type PlacedOperator } from '../../shard/operator.js';
import type { PlacementMachine } from '../../shard/placement-machine.js';
import { settingsToWire } from '../../shard/placement-settings.js';
import type { NodeRef } from '../host/node/node-core.js';
import type { OperationsService } from '../node-api.js';
import { changePlacement, type PlacementCore, placementLeader } from './placement-leader.js';

const LEAVING_MAX = 64;
const LISTED = 100;
const LISTED_MAX = 1_000;

export class NodeOperationsService implements OperationsService {
  /** The node whose drain is being recorded. Drains are checked one at a time, because each check must see the earlier ones. */
  #draining: string | undefined;

  constructor(private readonly node: NodeRef<keyof PlacementCore | 'receivedReports' | 'versions'>) {}

  get #machine(): PlacementMachine {
    return placementLeader(this.node.core).machine;
  }

  #live() {
    const { core } = this.node;
    const facts = placementLeader(core).machine;
    const { driving, receivedReports, env } = core;
    const nowMs = env.clock.monotonicMs();
    driving.driver.refresh(nowMs, env.clock.wallMs());
    const { cluster, workLists, sinceMs } = driving.driver;
    if (cluster === undefined || workLists === undefined || sinceMs === undefined)
      throw new RailkvError('NO_LEADER', 'the leader of group 0 was only just elected: try again', {
        retryAfterMs: 500,
      });
    const times = { nowMs, sinceMs, wallMs: env.clock.wallMs() };
    const readiness = driving.driver.readiness(nowMs);
    return { facts, cluster, workLists, latestReports: receivedReports, times, readiness, nowMs };
  }

  async listNodes(_: Caller, request: pb.ListNodesRequest): Promise<pb.ListNodesResponse> {
    const live = this.#live();
    return {
      revision: live.facts.revision,
      nodes: placedNodeStatuses(live, request.removed === true),
      settings: settingsToWire(live.facts.settings),
      hearing: readinessToWire(live.readiness),
      replication: replicationStatus(live),
    };
  }

  async getNode(_: Caller, request: pb.GetNodeRequest): Promise<pb.GetNodeResponse> {
    const live = this.#live();
    const node = live.facts.view.node(request.nodeId);
    if (node === undefined)
      throw new RailkvError(
        'NODE_NOT_FOUND',
        `the cluster has no node ${request.nodeId}: railkv node list shows them`,
      );
    const { cluster, facts } = live;
    const leaving = groupImpacts(cluster, facts.settings, node.node, 'decommissioned');
    return {
      node: placedNodeStatus(live, node),
      operators: facts.operators
        .running()
        .filter((operator) => touches(operator, node.node))
        .map(operatorToWire),
      leaving: leaving.slice(0, LEAVING_MAX),
    };
  }

  async explainGroup(
    _: Caller,
    request: pb.ExplainGroupRequest,
  ): Promise<pb.ExplainGroupResponse.$Properties> {
    const group = request.group;
    const explained = explainGroup(this.#live(), group);
    if (explained !== undefined) return explained;
    // GROUP_NOT_FOUND would be wrong here. It means that one node has no replica, so the client would try the other nodes.
    throw new RailkvError('NO_SUCH_GROUP', `the cluster has no group ${group}: railkv group list shows them`);
  }

  async joinCluster(
    caller: Caller,
    request: pb.JoinClusterRequest,
    deadlineMs: number,
  ): Promise<pb.JoinClusterResponse.$Properties> {
    const joinNode = {
      clusterId: request.clusterId,
      node: request.node ?? new pb.NodeDescriptor(),
      inPlace: true,
    };
    const { revision } = await changePlacement(this.node.core, 'joined', caller, { joinNode }, deadlineMs);
    const machine = this.#machine;
    const { clusterId, nodes, defaultReplicas, defaultAckQuorum } = machine.cluster('');
    const members = (nodes ?? []).filter((node) => NODE_STATES[node.state ?? 0] !== 'removed');
    return {
      clusterId: clusterId ?? '',
      revision,
      nodes: members,
      defaultReplicas: defaultReplicas ?? 0,
      defaultAckQuorum: defaultAckQuorum ?? 0,
    };
  }

  async setNodeLabels(
    caller: Caller,
    request: pb.SetNodeLabelsRequest,
    deadlineMs: number,
  ): Promise<pb.SetNodeLabelsResponse> {
    const { node, revision } = await changePlacement(
      this.node.core,
      'node',
      caller,
      { setNodeLabels: request },
      deadlineMs,
    );
    return { node: nodeToWire(node), revision };
  }

  /** @throws RailkvError WOULD_STOP_SALES if some group cannot sell without the node, unless the request allows that */
  async drainNode(caller: Caller, request: pb.ChangeNodeRequest, deadlineMs: number) {
    const drain = (dryRun: boolean): Promise<pb.ChangeNodeResponse.$Properties> =>
      this.#setState('draining', ['active', 'draining'], caller, { ...request, dryRun }, deadlineMs);
    if (request.dryRun === true || request.allowOutage === true) return drain(request.dryRun === true);
    if (this.#draining !== undefined)
      throw new RailkvError('NO_LEADER', `group 0 is recording the drain of ${this.#draining}: try again`, {
        retryAfterMs: 200,
      });
    this.#draining = request.nodeId;
    try {
      const outage = (await drain(true)).arithmetic?.outage;
      if (outage) throw new RailkvError('WOULD_STOP_SALES', `${outage}: nothing was changed`);
      return await drain(false);
    } finally {
      this.#draining = undefined;
    }
  }

  undrainNode(caller: Caller, request: pb.ChangeNodeRequest, deadlineMs: number) {
    return this.#setState('active', ['draining', 'active'], caller, request, deadlineMs);
  }

  decommissionNode(caller: Caller, request: pb.ChangeNodeRequest, deadlineMs: number) {
    return this.#setState(
      'decommissioning',
      ['active', 'draining', 'decommissioning'],
      caller,
      request,
      deadlineMs,
    );
  }

  recommissionNode(caller: Caller, request: pb.ChangeNodeRequest, deadlineMs: number) {
    return this.#setState('active', ['decommissioning', 'active'], caller, request, deadlineMs);
  }

  async #setState(
    state: NodeState,
    from: readonly NodeState[],
    caller: Caller,
    request: pb.ChangeNodeRequest.$Properties,
    deadlineMs: number,
  ): Promise<pb.ChangeNodeResponse.$Properties> {
    const nodeId = request.nodeId ?? '';
    const setNodeState = {
      nodeId,
      state: NODE_STATES.indexOf(state),
      from: from.map((each) => NODE_STATES.indexOf(each)),
      reason: request.reason ?? '',
      ...(request.lost === true && { lost: true, withoutSpare: true }),
    };
    if (request.lost === true) this.#checkSilent(nodeId, state);
    if (request.dryRun === true) return this.#previewState(setNodeState, state);
    const answer = await changePlacement(this.node.core, 'node', caller, { setNodeState }, deadlineMs);
    const running = answer.operator?.result === 'running' ? answer.operator.id : 0;
    return { node: nodeToWire(answer.node), operatorId: running, changed: answer.changed };
  }

  /**
   * Rejects a request that declares a node's disk lost (`--lost`) if that node was reachable recently.
   * @throws RailkvError INVALID_REQUEST, NODE_STATE_CONFLICT
   */
  #checkSilent(nodeId: string, state: NodeState): void {
    if (state !== 'decommissioning')
      throw new RailkvError(
        'INVALID_REQUEST',
        'the option lost applies only to a request that decommissions a node',
      );
    const { facts, latestReports, nowMs } = this.#live();
    const received = latestReports.node(nodeId);
    const agoMs = received === undefined ? Number.POSITIVE_INFINITY : nowMs - received.atMs;
    if (agoMs >= facts.settings.disconnectedAfterMs) return;
    throw new RailkvError(
      'NODE_STATE_CONFLICT',
      `node ${nodeId} was reachable ${Math.round(agoMs / 1_000)} s ago and is not lost: decommission it without --lost, or stop it permanently and wait until it has been unresponsive for ${Math.ceil(facts.settings.disconnectedAfterMs / 1_000)} s`,
    );
  }

  /**
   * Performs a dry run of a node state change.
   * @throws RailkvError The error with which the real change would be rejected.
   */
  #previewState(asked: pb.SetNodeState.$Properties, state: NodeState): pb.ChangeNodeResponse.$Properties {
    const machine = this.#machine;
    const checked = machine.checkNodeState(new pb.SetNodeState(asked));
    if (checked.kind === 'refused') throw new RailkvError(checked.reason, checked.message);
    const { held } = checked;
    const { cluster, facts } = this.#live();
    return {
      node: nodeToWire(held),
      operatorId: machine.operators.ofNode(held.node)?.id ?? 0,
      changed: false,
      arithmetic:
        state === 'draining' || state === 'decommissioning'
          ? quorumImpact(
              cluster,
              facts.settings,
              held.node,
              state === 'draining' ? 'drained' : 'decommissioned',
            )
          : null,
    };
  }

  async listOperators(_: Caller, request: pb.ListOperatorsRequest): Promise<pb.ListOperatorsResponse> {
    const { operators } = this.#machine;
    const { history, byGroup, group, nodeId } = request;
    const limit = Math.min(LISTED_MAX, request.limit || LISTED);
    const found = (history === true ? operators.history() : operators.running()).filter(
      (operator) =>
        (byGroup !== true || (operator.node === '' && operator.group === group)) &&
        (!nodeId || touches(operator, nodeId)),
    );
    return { operators: found.slice(0, limit).map(operatorToWire), more: found.length > limit };
  }

  async getOperator(_: Caller, request: pb.GetOperatorRequest): Promise<pb.GetOperatorResponse> {
    const id = request.operatorId;
    const operator = this.#machine.operators.get(id);
    if (operator === undefined)
      throw new RailkvError(
        'OPERATOR_NOT_FOUND',
        `operator ${id} is neither running nor in the history: see railkv operator list and railkv operator history`,
      );
    return { operator: operatorToWire(operator) };
  }

  async cancelOperator(
    caller: Caller,
    request: pb.CancelOperatorRequest,
    deadlineMs: number,
  ): Promise<pb.CancelOperatorResponse> {
    const ends = [
      {
        operatorId: request.operatorId,
        result: OPERATOR_RESULTS.indexOf('cancelled'),
        message: `cancelled by ${caller.id}`,
      },
    ];
    const { results } = await changePlacement(
      this.node.core,
      'ended',
      caller,
      { endOperators: { ends } },
      deadlineMs,
    );
    const [result] = results;
    if (result === undefined)
      throw new RailkvError(
        'INTERNAL',
        'the placement driver (group 0) returned a result whose type does not match the command',
      );
    if (result.kind === 'refused') throw new RailkvError(result.reason, result.message);
    return { operator: operatorToWire(result.operator), changed: result.changed };
  }

  async setMaintenance(
    caller: Caller,
    request: pb.SetMaintenanceRequest,
    deadlineMs: number,
  ): Promise<pb.SetMaintenanceResponse> {
    const { on, repairs, reason } = request;
    const maintenance = { on, repairs, reason };
    const { settings } = await changePlacement(
      this.node.core,
      'settings',
      caller,
      { setSettings: { settings: { maintenance } } },
      deadlineMs,
    );
    return { settings: settingsToWire(settings), running: this.#machine.operators.size };
  }

  async setLeaderZone(
    caller: Caller,
    setLeaderZone: pb.SetLeaderZoneRequest,
    deadlineMs: number,
  ): Promise<pb.SetLeaderZoneResponse> {
    const { revision } = await changePlacement(
      this.node.core,
      'noted',
      caller,
      { setLeaderZone },
      deadlineMs,
    );
    return { revision };
  }

  async setReplication(
    caller: Caller,
    request: pb.SetReplicationRequest,
    deadlineMs: number,
  ): Promise<pb.SetReplicationResponse> {
    const { core } = this.node;
    const plan = this.#machine.planReplication(request);
    if (plan.kind === 'refused') throw new RailkvError(plan.reason, plan.message);
    const { replicas, ackQuorum, changed, groups } =
      request.dryRun === true
        ? plan
        : await changePlacement(core, 'replication', caller, { setReplication: request }, deadlineMs);
    return { replicas, ackQuorum, changed, groups: groups.size };
  }

  async getSettings(): Promise<pb.GetSettingsResponse> {
    return { settings: settingsToWire(this.#machine.settings) };
  }

  async setSettings(
    caller: Caller,
    request: pb.SetSettingsRequest,
    deadlineMs: number,
  ): Promise<pb.SetSettingsResponse> {
    const { settings } = await changePlacement(
      this.node.core,
      'settings',
      caller,
      { setSettings: request },
      deadlineMs,
    );
    return { settings: settingsToWire(settings) };
  }
}

const touches = (operator: PlacedOperator, node: string): boolean =>
  operator.node === node || nodesOf(operator.steps).includes(node);
