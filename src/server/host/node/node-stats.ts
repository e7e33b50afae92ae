/** Collects the counters and gauges of a running node for its metrics. */
import { countOf, type OwedKind, sinceMsOf, sumOf } from '../../../store/tickets/orders/outbox.js';
import { owedTally } from '../../../store/tickets/reads/outbox-reads.js';
import type { NodeComponents } from './node-components.js';
import type { ReplicaRegistry } from './replica-registry.js';

export interface NodeStats {
  readonly groupsHosted: number;
  readonly groupsLed: number;
  readonly groupsAsleep: number;
  readonly groupsDamaged: number;
  readonly canAcknowledge: number;
  readonly shouldLead: number;
  readonly diskSyncSeconds: number;
  readonly queuedCommands: number;
  readonly queuedBytes: number;
  readonly proposals: number;
  readonly checkpoints: number;
  readonly cacheBytes: number;
  readonly cacheLimitBytes: number;
  readonly cacheHits: number;
  readonly cacheMisses: number;
  readonly cacheEvictions: number;
  readonly cacheLoadSeconds: number;
  readonly cacheReloadShare: number;
  readonly digests: number;
  readonly digestDifferences: number;
  readonly groupsDisputed: number;
  readonly logDiskBytes: number;
  readonly stateDiskBytes: number;
  readonly reclaimedBytes: number;
  readonly reclaimableBytes: number;
  readonly owedMoney: number;
  readonly owedMessages: number;
  readonly owedFailedMoney: number;
  readonly owedUntold: number;
  /** How long the oldest pending payment task has waited. `owedMessagesMs` is the same for notifications. */
  readonly owedMoneyMs: number;
  readonly owedMessagesMs: number;
  readonly followers: number;
  readonly pinnedLogBytes: number;
  /** Absent unless a continuous backup is expected, and infinite if no restore point is known. */
  readonly backupLagSeconds?: number;
}

type OutboxNode = Pick<NodeComponents, 'env'> & { readonly registry: ReplicaRegistry };
type StatsNode = OutboxNode &
  Pick<NodeComponents, 'store' | 'cache' | 'cachePressure' | 'host' | 'damaged' | 'condition'> &
  Pick<NodeComponents, 'outbox' | 'logReaders' | 'checkpoints' | 'digests'>;

export function nodeStats(core: StatsNode): NodeStats {
  let groupsLed = 0;
  let groupsAsleep = 0;
  let queuedCommands = 0;
  let queuedBytes = 0;
  for (const replica of core.host.replicas()) {
    if (replica.isLeader) groupsLed += 1;
    if (replica.asleep) groupsAsleep += 1;
    const proposals = core.registry.tickets(replica.group);
    queuedCommands += proposals?.size ?? 0;
    queuedBytes += proposals?.bytes ?? 0;
  }
  const { logBytes, stateBytes, reclaimedBytes, reclaimableBytes } = core.store.diskUse;
  const { stated } = core.condition;
  const backup = core.logReaders.status();
  return {
    groupsHosted: core.host.size + core.damaged.size,
    groupsLed,
    groupsAsleep,
    groupsDamaged: core.damaged.size,
    canAcknowledge: Number(stated?.canAcknowledge),
    shouldLead: Number(stated?.shouldLead),
    diskSyncSeconds: (stated?.syncMs ?? 0) / 1_000,
    queuedCommands,
    queuedBytes,
    proposals: core.host.proposed,
    checkpoints: core.checkpoints.completed,
    cacheBytes: core.cache.bytes,
    cacheLimitBytes: core.cache.bytesMax,
    cacheHits: core.cache.hits,
    cacheMisses: core.cache.misses,
    cacheEvictions: core.cache.evictions,
    cacheLoadSeconds: core.cache.loadMs / 1_000,
    cacheReloadShare: core.cachePressure.reloadShare,
    digests: core.digests.taken,
    digestDifferences: core.digests.differences,
    groupsDisputed: core.digests.disputed,
    logDiskBytes: logBytes,
    stateDiskBytes: stateBytes,
    reclaimedBytes,
    reclaimableBytes,
    ...outboxStats(core),
    followers: core.outbox.consumers.all.size,
    pinnedLogBytes: core.checkpoints.pinnedBytes,
    ...(backup && {
      backupLagSeconds: backup.report?.restorable
        ? (backup.report.lagMs ?? 0) / 1_000
        : Number.POSITIVE_INFINITY,
    }),
  };
}

/** Sums the outbox statistics of the groups that this node leads. */
export function outboxStats({ registry, env }: OutboxNode): OutboxStats {
  const total = sumOf([...registry.led()].map(({ machine }) => owedTally(machine)));
  const waitedMs = (kind: OwedKind): number => {
    const sinceMs = sinceMsOf(total, kind);
    return sinceMs === 0 ? 0 : Math.max(1, Math.round(env.clock.wallMs() - sinceMs));
  };
  return {
    owedMoney: countOf(total, 'money'),
    owedMessages: countOf(total, 'messages'),
    owedFailedMoney: countOf(total, 'failedMoney'),
    owedUntold: countOf(total, 'untold'),
    owedMoneyMs: waitedMs('money'),
    owedMessagesMs: waitedMs('messages'),
  };
}

type OutboxStats = Pick<
  NodeStats,
  'owedMoney' | 'owedMessages' | 'owedFailedMoney' | 'owedUntold' | 'owedMoneyMs' | 'owedMessagesMs'
>;
