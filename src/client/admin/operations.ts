/** Implements `OperationsApi`. Each method is one call to the leader of the placement driver (Raft group 0). */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { type Method, PLACEMENT } from '../../proto/services.js';
import type { CallOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Placement } from '../routing/placement.js';
import type { JoiningNode, NodeChangeOptions, OperationsApi, PlacementOperator } from './operations-api.js';
import { checkSettingNames } from './setting-names.js';

export class Operations implements OperationsApi {
  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
  ) {}

  nodes(options: CallOptions & { readonly removed?: boolean } = {}): Promise<pb.ListNodesResponse> {
    return this.#call(PLACEMENT.listNodes, { removed: options.removed ?? false }, options);
  }

  node(nodeId: string, options: CallOptions = {}): Promise<pb.GetNodeResponse> {
    return this.#call(PLACEMENT.getNode, { nodeId }, options);
  }

  join(clusterId: string, node: JoiningNode, options: CallOptions = {}): Promise<pb.JoinClusterResponse> {
    const labels = { ...node.labels };
    return this.#call(PLACEMENT.joinCluster, { clusterId, node: { ...node, labels } }, options);
  }

  setLabels(
    nodeId: string,
    labels: Readonly<Record<string, string>>,
    remove: readonly string[] = [],
    options: CallOptions = {},
  ): Promise<pb.SetNodeLabelsResponse> {
    return this.#call(
      PLACEMENT.setNodeLabels,
      { nodeId, labels: { ...labels }, remove: [...remove] },
      options,
    );
  }

  drain(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.drainNode, node, options);
  }

  undrain(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.undrainNode, node, options);
  }

  decommission(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.decommissionNode, node, options);
  }

  recommission(node: string, options: NodeChangeOptions = {}): Promise<pb.ChangeNodeResponse> {
    return this.#change(PLACEMENT.recommissionNode, node, options);
  }

  operators(
    filter: Parameters<OperationsApi['operators']>[0] = {},
    options: CallOptions = {},
  ): Promise<pb.ListOperatorsResponse> {
    const { history = false, group, node = '', limit = 0 } = filter;
    const request = { history, group: group ?? 0, byGroup: group !== undefined, nodeId: node, limit };
    return this.#call(PLACEMENT.listOperators, request, options);
  }

  async operator(operatorId: number, options: CallOptions = {}): Promise<PlacementOperator> {
    const { operator } = await this.#call(PLACEMENT.getOperator, { operatorId }, options);
    if (!operator)
      throw new RailkvError(
        'OPERATOR_NOT_FOUND',
        `there is no placement operator ${operatorId}: railkv operator history lists the ids`,
      );
    return operator;
  }

  cancelOperator(operatorId: number, options: CallOptions = {}): Promise<pb.CancelOperatorResponse> {
    return this.#call(PLACEMENT.cancelOperator, { operatorId }, options);
  }

  setMaintenance(
    maintenance: Parameters<OperationsApi['setMaintenance']>[0],
    options: CallOptions = {},
  ): Promise<pb.SetMaintenanceResponse> {
    return this.#call(PLACEMENT.setMaintenance, { ...maintenance }, options);
  }

  async setLeaderZone(
    { zone, line }: Parameters<OperationsApi['setLeaderZone']>[0],
    options: CallOptions = {},
  ): Promise<void> {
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

  async settings(options: CallOptions = {}): Promise<pb.PlacementSettings.$Properties> {
    return requireSettings((await this.#call(PLACEMENT.getSettings, {}, options)).settings);
  }

  async liftSalesStop(reason: string, options: CallOptions = {}): Promise<void> {
    await this.#call(PLACEMENT.liftSalesStop, { reason }, options);
  }

  async setSettings(
    settings: pb.PlacementSettings.$Properties,
    options: CallOptions = {},
  ): Promise<pb.PlacementSettings.$Properties> {
    checkSettingNames(settings);
    return requireSettings((await this.#call(PLACEMENT.setSettings, { settings }, options)).settings);
  }

  async trustAgencies(names: readonly string[], options: CallOptions = {}): Promise<void> {
    await this.setSettings({ trustedAgencies: { names: [...names] } }, options);
  }

  async expectBackup(expected: boolean, options: CallOptions = {}): Promise<void> {
    await this.setSettings({ backup: { expected } }, options);
  }

  async setReplication(
    { replicas = 0, ackQuorum = 0, all = false }: Parameters<OperationsApi['setReplication']>[0],
    options: CallOptions & { readonly dryRun?: boolean } = {},
  ): Promise<pb.SetReplicationResponse> {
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
