/** Implements `ClusterApi` with calls to the placement driver and to individual nodes. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { ADMIN, type Method } from '../../proto/services.js';
import type { ClusterApi } from '../api.js';
import type { CallOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Deadline } from '../retry/deadline.js';
import type { Cluster, ClusterNode, NodeProbe, Route, RoutesQuery } from '../routing/cluster-types.js';
import { probeNode } from '../routing/node-probe.js';
import type { Placement } from '../routing/placement.js';
import type { ReplicaChunk } from '../types/export-types.js';
import type { GatewayReport } from '../types/gateway-types.js';
import type { RecoveryRequest } from '../types/recovery-types.js';
import { changeGroup } from './change-group.js';
import type { GroupChange, GroupChangeProgress } from './change-group-types.js';
import { serviceStatus } from './service-status.js';
import { chunkFrom, nodeStatusFrom, nodeTrafficFrom } from './status-results.js';
import type {
  CompactProgress,
  NodeStatus,
  NodeTraffic,
  ScrubProgress,
  ServiceStatus,
} from './status-types.js';

/** The timeout is long because a scan reads a whole replica, which may be large. */
const SCAN_TIMEOUT_MS = 10 * 60_000;
const COMPACT_TIMEOUT_MS = 24 * 3_600_000;
/** The timeout is long because a recovery may make a node stop and reconfigure hundreds of replicas, one after the other. */
const RECOVER_TIMEOUT_MS = 2 * 60_000;
/** The timeout is long because a group change may have to copy a large replica to another node. */
const CHANGE_TIMEOUT_MS = 10 * 60_000;

export class ClusterCalls implements ClusterApi {
  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
  ) {}

  describe(options: CallOptions = {}): Promise<Cluster> {
    return this.placement.cluster(this.context.readDeadline(options));
  }

  async probe(): Promise<readonly NodeProbe[]> {
    const { directory } = this.context;
    const probes = [...directory.nodes].map(async ([nodeId, address]) => {
      const error = await probeNode(this.context, address);
      return { nodeId, address, ...(error && { error }) };
    });
    // A response may have shown that a node was removed or has moved.
    return (await Promise.all(probes)).filter(
      ({ nodeId, address }) => directory.addressOf(nodeId) === address,
    );
  }

  async nodes(options: CallOptions = {}): Promise<readonly ClusterNode[]> {
    return (await this.describe(options)).nodes;
  }

  async routes(query?: RoutesQuery, options: CallOptions = {}): Promise<readonly Route[]> {
    const { lines, keys, groups } = query ?? {};
    const all = lines === undefined && keys === undefined && groups === undefined;
    const request = { lines: [...(lines ?? [])], keys: [...(keys ?? [])], groups: [...(groups ?? [])], all };
    const named = request.lines.length + request.keys.length + request.groups.length;
    if (!all && named === 0) return []; // An empty list selects nothing.
    return await this.placement.routes(request, () => this.context.readDeadline(options));
  }

  async nodeStatus(node: string, options: Parameters<ClusterApi['nodeStatus']>[1] = {}): Promise<NodeStatus> {
    const deadline = this.context.readDeadline(options);
    const address = await this.#address(node, deadline);
    const request = { groups: options.groups ?? false, pendingSplits: options.pendingSplits ?? false };
    const attempt = deadline.attempt(this.context.metadata);
    const status = nodeStatusFrom(
      await this.context.transport.unary(address, ADMIN.nodeStatus, request, attempt),
    );
    // The address of a lost node may have been reused by another node.
    if (node !== address && status.nodeId !== node)
      throw new RailkvError(
        'UNREACHABLE',
        `node ${node} is no longer at ${address}: node ${status.nodeId} responds there`,
      );
    return status;
  }

  async serviceStatus(address: string, options: CallOptions = {}): Promise<ServiceStatus> {
    return await serviceStatus(this.context, address, this.context.readDeadline(options));
  }

  async nodeTraffic(node: string, options: CallOptions = {}): Promise<NodeTraffic> {
    return nodeTrafficFrom(await this.#ask(node, ADMIN.nodeTraffic, {}, options));
  }

  async *scrub(
    node: string,
    options: CallOptions & { readonly groups?: readonly number[] } = {},
  ): AsyncGenerator<ScrubProgress, void, undefined> {
    if (options.groups?.length === 0) return; // An empty list selects nothing, but the node would read it as all groups.
    const request = { groups: [...(options.groups ?? [])] };
    for await (const each of this.#stream(node, ADMIN.scrub, request, options)) {
      const { group, rows, bytes, done, index, digest, damage, skipped } = each;
      yield { group, rows, bytes, done, index, digest, damage, skipped };
    }
  }

  async *compact(node: string, options: CallOptions = {}): AsyncGenerator<CompactProgress, void, undefined> {
    const call = { timeoutMs: COMPACT_TIMEOUT_MS, ...options };
    for await (const each of this.#stream(node, ADMIN.compact, {}, call)) {
      const { percent, done, complete, freedBytes, diskBytes, corruptTable } = each;
      yield { percent, done, complete, freedBytes, diskBytes, ...(corruptTable && { corruptTable }) };
    }
  }

  async *scanReplica(
    node: string,
    group: number,
    options: CallOptions & { readonly minIndex?: number } = {},
  ): AsyncGenerator<ReplicaChunk, void, undefined> {
    const request = { group, minIndex: options.minIndex ?? 0 };
    for await (const chunk of this.#stream(node, ADMIN.scanReplica, request, options)) yield chunkFrom(chunk);
  }

  async *exportReplica(
    node: string,
    group: number,
    options: Parameters<ClusterApi['exportReplica']>[2] = {},
  ): AsyncGenerator<pb.SnapshotChunk, void, undefined> {
    const request = {
      group,
      confirmed: options.confirmed ?? false,
      minIndex: options.minIndex ?? 0,
      ...(options.urgent && { urgent: true }),
    };
    yield* this.#stream(node, ADMIN.scanReplica, request, options);
  }

  async mark(
    node: string,
    request: pb.MarkRequest.$Properties,
    options: CallOptions = {},
  ): Promise<pb.MarkResponse> {
    return await this.#ask(node, ADMIN.mark, request, options);
  }

  async readLog(
    node: string,
    request: pb.ReadLogRequest.$Properties,
    options: CallOptions = {},
  ): Promise<pb.ReadLogResponse> {
    return await this.#ask(node, ADMIN.readLog, request, options);
  }

  async recover(node: string, order: RecoveryRequest, options: CallOptions = {}): Promise<number> {
    const call = { timeoutMs: RECOVER_TIMEOUT_MS, ...options };
    return (await this.#ask(node, ADMIN.recover, recoveryToWire(order), call)).changed;
  }

  async reportGateway(
    { name, credentials, withdrawn }: GatewayReport,
    options: CallOptions = {},
  ): Promise<number> {
    const { directory, transport, metadata } = this.context;
    const request = {
      name,
      credentials: { certificates: [...credentials.certificates], findings: [...credentials.findings] },
      withdrawn: withdrawn ?? null,
    };
    const deadline = this.context.readDeadline(options);
    const results = await Promise.allSettled(
      [...directory.nodes.values()].map(async (address) =>
        transport.unary(address, ADMIN.reportGateway, request, deadline.attempt(metadata)),
      ),
    );
    return results.filter(({ status }) => status === 'fulfilled').length;
  }

  async withdrawals(
    knownDigests: readonly string[] = [],
    options: CallOptions = {},
  ): ReturnType<ClusterApi['withdrawals']> {
    const { directory, transport, metadata } = this.context;
    const request = { knownDigests: [...knownDigests] };
    const deadline = this.context.readDeadline(options);
    const lists: { digest: string; text: string }[] = [];
    let failure: unknown = new RailkvError('UNREACHABLE', 'no node of the cluster is known yet');
    const ask = async (address: string): Promise<void> => {
      try {
        const { digest, text } = await transport.unary(
          address,
          ADMIN.getWithdrawals,
          request,
          deadline.attempt(metadata),
        );
        lists.push({ digest, text });
      } catch (error) {
        if (error instanceof RailkvError && error.reason === 'NOT_IMPLEMENTED')
          lists.push({ digest: '', text: '' });
        else failure = error;
      }
    };
    await Promise.all([...directory.nodes.values()].map(ask));
    if (lists.length === 0) throw failure;
    return lists;
  }

  async endLoss(
    node: string,
    loss: Parameters<ClusterApi['endLoss']>[1],
    options: CallOptions = {},
  ): Promise<void> {
    const { group, recoveryEpoch, reconciled } = loss;
    await this.#ask(node, ADMIN.endLoss, { group, recoveryEpoch, reconciled }, options);
  }

  changeGroup(
    group: number,
    change: GroupChange,
    options: Parameters<ClusterApi['changeGroup']>[2] = {},
  ): Promise<GroupChangeProgress> {
    const deadline = this.context.readDeadline({ timeoutMs: CHANGE_TIMEOUT_MS, ...options });
    return changeGroup(this.context, this.placement, { group, change, deadline, ...options });
  }

  async #ask<Q, DQ extends Q, R, DR extends R>(
    node: string,
    method: Method<Q, DQ, R, DR>,
    request: NoInfer<Q>,
    options: CallOptions,
  ): Promise<DR> {
    const deadline = this.context.readDeadline(options);
    const address = await this.#address(node, deadline);
    return this.context.transport.unary(address, method, request, deadline.attempt(this.context.metadata));
  }

  async *#stream<Q, DQ extends Q, R, DR extends R>(
    node: string,
    method: Method<Q, DQ, R, DR>,
    request: NoInfer<Q>,
    options: CallOptions,
  ): AsyncGenerator<DR, void, undefined> {
    const { context } = this;
    const deadline = context.readDeadline({ timeoutMs: SCAN_TIMEOUT_MS, ...options });
    const address = await this.#address(node, deadline);
    yield* context.transport.serverStream(address, method, request, deadline.attempt(context.metadata));
  }

  async #address(node: string, deadline: Deadline): Promise<string> {
    if (node.includes(':')) return node;
    const { directory } = this.context;
    const known = directory.addressOf(node);
    if (known !== undefined) return known;
    await this.placement.cluster(deadline);
    const address = directory.addressOf(node);
    if (address !== undefined) return address;
    throw new RailkvError('INVALID_REQUEST', `the cluster has no node ${node}`);
  }
}

const REPAIR_STEPS = [undefined, 'stop', 'reset'] as const;

export const recoveryToWire = (order: RecoveryRequest): pb.RecoverRequest.$Properties => ({
  ...order,
  lostNodes: [...order.lostNodes],
  replicas: order.replicas.map(({ cuts = [], unwantedChildren = [], repair, ...replica }) => ({
    ...replica,
    cuts: [...cuts],
    unwantedChildren: [...unwantedChildren],
    repair: REPAIR_STEPS.indexOf(repair),
  })),
});
