/** Implements `OperationsApi`. Each method is one call to the leader of the placement driver (Raft group 0). */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { type Method, PLACEMENT } from '../../proto/services.js';
import type { CallOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Placement } from '../routing/placement.js';
import type { JoiningNode, NodeChangeOptions, PlacementOperator } from './operations-api.js';

export class Operations {
  /** @internal */
  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
  ) {}

  /**
   * Lists the nodes with their state and load.
   * @param options.removed Includes nodes that were removed.
   */
  nodes(options: CallOptions & { readonly removed?: boolean } = {}): Promise<pb.ListNodesResponse> {
    return this.#call(PLACEMENT.listNodes, { removed: options.removed ?? false }, options);
  }

  /**
   * Returns one node, the placement operators that involve it, and the effect that its loss would have on the quorums of its
   * groups.
   * @throws RailkvError NODE_NOT_FOUND.
   */
  node(node: string, options: CallOptions = {}): Promise<pb.GetNodeResponse> {
    return this.#call(PLACEMENT.getNode, { nodeId: node }, options);
  }

  /**
   * Registers a new node before it stores any data. The call is idempotent for the same `joinId`.
   * @throws RailkvError NODE_EXISTS, NODE_REMOVED, ADDRESS_IN_USE, WRONG_CLUSTER or INVALID_REQUEST.
   * @internal
   */
  join(clusterId: string, node: JoiningNode, options: CallOptions = {}): Promise<pb.JoinClusterResponse> {
    const labels = { ...node.labels };
    return this.#call(PLACEMENT.joinCluster, { clusterId, node: { ...node, labels } }, options);
  }

  /**
   * Sets labels on a node.
   * @param remove The keys of the labels to remove.
   * @throws RailkvError NODE_NOT_FOUND, NODE_REMOVED or INVALID_REQUEST.
   */
  setLabels(
    node: string,
    labels: Readonly<Record<string, string>>,
    remove: readonly string[] = [],
    options: CallOptions = {},
  ): Promise<pb.SetNodeLabelsResponse> {
    return this.#call(
      PLACEMENT.setNodeLabels,
      { nodeId: node, labels: { ...labels }, remove: [...remove] },
      options,
    );
  }

  /**
   * Prepares a node for a restart: transfers its leaderships away and assigns it nothing new. The call is idempotent and returns
   * once the drain is recorded. Poll `operator` with the result's `operatorId` for progress.
   * @throws RailkvError NODE_NOT_FOUND, NODE_REMOVED, NODE_STATE_CONFLICT or NOT_ENOUGH_NODES. WOULD_STOP_SALES if some
   *   group cannot sell without the node, unless `allowOutage` is set.
   */
  drain(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.drainNode, node, options);
  }

  /**
   * Ends a drain, so that the node can lead groups again.
   * @throws RailkvError with the same reasons as `drain`.
   */
  undrain(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.undrainNode, node, options);
  }

  /**
   * Moves all replicas off a node, and then removes the node permanently.
   * @throws RailkvError with the same reasons as `drain`.
   */
  decommission(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.decommissionNode, node, options);
  }

  /**
   * Cancels a decommission, provided that the node has not been removed yet.
   * @throws RailkvError with the same reasons as `drain`.
   */
  recommission(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.recommissionNode, node, options);
  }

  /** Lists the running placement operators, or the finished ones. */
  operators(
    filter: {
      /** Lists finished operators, newest first, instead of running ones. */
      readonly history?: boolean;
      /** Lists only the operators of this group. */
      readonly group?: number;
      /** Lists only the operators that involve this node. */
      readonly node?: string;
      /** The maximum number of operators, up to 1,000. Defaults to 100. */
      readonly limit?: number;
    } = {},
    options: CallOptions = {},
  ): Promise<pb.ListOperatorsResponse> {
    const { history = false, group, node = '', limit = 0 } = filter;
    const request = { history, group: group ?? 0, byGroup: group !== undefined, nodeId: node, limit };
    return this.#call(PLACEMENT.listOperators, request, options);
  }

  /**
   * Returns one placement operator.
   * @throws RailkvError OPERATOR_NOT_FOUND.
   */
  async operator(id: number, options: CallOptions = {}): Promise<PlacementOperator> {
    const { operator } = await this.#call(PLACEMENT.getOperator, { operatorId: id }, options);
    if (!operator)
      throw new RailkvError(
        'OPERATOR_NOT_FOUND',
        `there is no placement operator ${id}: railkv operator history lists the ids`,
      );
    return operator;
  }

  /**
   * Cancels a placement operator, so that none of its remaining steps start.
   * @throws RailkvError OPERATOR_NOT_FOUND.
   */
  cancelOperator(id: number, options: CallOptions = {}): Promise<pb.CancelOperatorResponse> {
    return this.#call(PLACEMENT.cancelOperator, { operatorId: id }, options);
  }

  /**
   * Turns maintenance mode on or off. In maintenance mode the placement driver does not move replicas by itself.
   * @param maintenance.repairs Keeps replacing lost replicas during maintenance.
   */
  setMaintenance(
    maintenance: { readonly on: boolean; readonly repairs?: boolean; readonly reason?: string },
    options: CallOptions = {},
  ): Promise<pb.SetMaintenanceResponse> {
    return this.#call(PLACEMENT.setMaintenance, { ...maintenance }, options);
  }

  /**
   * Prefers a zone for the leaders of the cluster, or of one line. It returns once the preference is stored, and the leaders move
   * afterwards. `cluster.describe` lists the preferences.
   * @param preference.zone A value of the nodes' label `zone`, or null to clear the preference.
   * @param preference.line The id of a line, whose preference then overrides the cluster's.
   * @throws RailkvError INVALID_REQUEST if no node is in the zone or the line is in a shared group, or LINE_NOT_FOUND.
   */
  async setLeaderZone(
    preference: { readonly zone: string | null; readonly line?: string },
    options: CallOptions = {},
  ): Promise<void> {
    const { zone, line } = preference;
    if (zone !== null && (typeof zone !== 'string' || zone === ''))
      throw new RailkvError('INVALID_REQUEST', 'the zone is missing or empty: name the zone of a node');
    if (line === '')
      throw new RailkvError(
        'INVALID_REQUEST',
        'the line is empty: name a line, or omit it to mean the cluster',
      );
    const deadline = this.context.readDeadline(options);
    await this.placement.write(PLACEMENT.setLeaderZone, { zone: zone ?? '', line: line ?? '' }, deadline);
  }

  /** Returns the placement settings. */
  async settings(options: CallOptions = {}): Promise<pb.PlacementSettings.$Properties> {
    return requireSettings((await this.#call(PLACEMENT.getSettings, {}, options)).settings);
  }

  /**
   * Lets the nodes accept purchases after a restore. `payments.reconcile` and `payments.resumeSales` do this too.
   * @param reason It is written to the audit log.
   */
  async liftSalesStop(reason: string, options: CallOptions = {}): Promise<void> {
    await this.#call(PLACEMENT.liftSalesStop, { reason }, options);
  }

  /**
   * Records how a gateway names buyers, unless the cluster has such a record.
   * @returns the fingerprint that the cluster has
   * @throws RailkvError VERSION_TOO_OLD or INVALID_REQUEST.
   * @internal
   */
  async recordBuyerNaming(fingerprint: string, options: CallOptions = {}): Promise<string> {
    return (await this.#call(PLACEMENT.recordBuyerNaming, { fingerprint }, options)).fingerprint;
  }

  /**
   * Changes the placement settings. Omitted fields keep their values.
   * @throws RailkvError INVALID_REQUEST.
   */
  async setSettings(
    settings: pb.PlacementSettings.$Properties,
    options: CallOptions = {},
  ): Promise<pb.PlacementSettings.$Properties> {
    return requireSettings((await this.#call(PLACEMENT.setSettings, { settings }, options)).settings);
  }

  /**
   * Replaces the list of the agencies that may sell without a payment in the sales mode `paid`. The list may be empty.
   * @throws RailkvError INVALID_REQUEST.
   */
  async trustAgencies(names: readonly string[], options: CallOptions = {}): Promise<void> {
    await this.setSettings({ trustedAgencies: { names: [...names] } }, options);
  }

  /**
   * Records whether the cluster has a continuous backup. If so, nodes keep their logs for it, and the status reports its lag.
   * @internal
   */
  async expectBackup(expected: boolean, options: CallOptions = {}): Promise<void> {
    await this.setSettings({ backup: { expected } }, options);
  }

  /**
   * Sets the number of replicas and the ack quorum of new groups. It returns once the numbers are stored, and `nodes` reports the
   * progress of the groups in its field `replication`.
   * @param replication.replicas The number of voters, from 1 to 7. Defaults to the current default.
   * @param replication.ackQuorum Defaults to a majority of the replicas.
   * @param replication.all Also applies the numbers to every existing group.
   * @param options.dryRun Only validates the numbers, and counts the groups that would change.
   * @throws RailkvError NOT_ENOUGH_NODES, ACK_QUORUM_INVALID or INVALID_REQUEST.
   */
  async setReplication(
    replication: { readonly replicas?: number; readonly ackQuorum?: number; readonly all?: boolean },
    options: CallOptions & { readonly dryRun?: boolean } = {},
  ): Promise<pb.SetReplicationResponse> {
    const { replicas = 0, ackQuorum = 0, all = false } = replication;
    if (replicas === 0 && ackQuorum === 0)
      throw new RailkvError(
        'INVALID_REQUEST',
        'neither replicas nor ackQuorum is given: give at least one of them',
      );
    for (const [name, value] of Object.entries({ replicas, ackQuorum }))
      if (!Number.isInteger(value) || value < 0 || value > 2 ** 31)
        throw new RailkvError(
          'INVALID_REQUEST',
          `${name} is ${value}: give a whole number of replicas, such as 3`,
        );
    const deadline = this.context.readDeadline(options);
    const request = { replicas, ackQuorum, all, dryRun: options.dryRun ?? false };
    return this.placement.ask(PLACEMENT.setReplication, request, deadline);
  }

  /**
   * Explains a group's placement by returning the result of each check that the placement driver runs on the group.
   * @throws RailkvError NO_SUCH_GROUP.
   */
  explainGroup(group: number, options: CallOptions = {}): Promise<pb.ExplainGroupResponse> {
    return this.#call(PLACEMENT.explainGroup, { group }, options);
  }

  #change(
    method: typeof PLACEMENT.drainNode,
    nodeId: string,
    options: NodeChangeOptions,
  ): Promise<pb.ChangeNodeResponse> {
    const { dryRun = false, reason = '', lost = false, allowOutage = false } = options;
    return this.#call(method, { nodeId, dryRun, reason, lost, allowOutage }, options);
  }

  #call<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    options: CallOptions,
  ): Promise<DR> {
    return this.placement.ask(method, request, this.context.readDeadline(options));
  }
}

function requireSettings(
  settings: pb.PlacementSettings.$Properties | null | undefined,
): pb.PlacementSettings.$Properties {
  if (settings) return settings;
  throw new RailkvError('INTERNAL', 'the response does not contain the cluster settings that were requested');
}
