/** Serves Admin.Mark and Admin.ReadLog, with which backup/log/ follows the Raft logs. Neither call wakes a quiesced group. */
import type { pb } from '../../proto/index.js';
import { isPlainSpace } from '../../proto/keys.js';
import { firstChain } from '../../store/log/log-layout.js';
import { formatDigest } from '../../store/state/digest.js';
import { encodeConfiguration } from '../../store/state/group-meta.js';
import { StoreError } from '../../store/store-error.js';
import { isPlacement } from '../host/new-group.js';
import type { NodeCore } from '../host/node/node-core.js';
import { waitForApplied } from '../host/peers/wait-for-applied.js';
import type { HostedReplica } from '../host/replica/hosted-replica.js';
import { encodeEntry } from '../host/replica/raft-codec.js';

export type LogCore = Pick<
  NodeCore,
  'env' | 'host' | 'view' | 'floor' | 'logReaders' | 'placement' | 'oldCopies'
>;

/** A response ends with the first group that takes it beyond this size. */
const RESPONSE_BYTES = 2 ** 20;
/** The approximate encoded size of an entry without its data. */
const ENTRY_BYTES = 16;
/** How long one call waits for entries to be applied. */
const APPLY_WAIT_MS = 1_000;

function requireFloor({ floor }: LogCore): void {
  if (!floor.isReached) throw floor.refusal();
}

/** Must stay synchronous, because the pause has to begin and end at the instant of the marks. */
export function mark(core: LogCore, request: pb.MarkRequest): pb.MarkResponse {
  requireFloor(core);
  if (request.pins) core.logReaders.pin(request.pins);
  if (request.report) core.logReaders.record(request.report);
  if (request.pause === true) core.host.cutPause.begin();
  if (request.resume === true) core.host.cutPause.end();
  const replicas = request.replicas === true ? [...core.host.replicas()].filter(({ closed }) => !closed) : [];
  return {
    replicas: replicas.map((replica) => markOf(core, replica)),
    table: request.table === true ? tableOf(core) : [],
    nodes: core.view.nodes().flatMap(({ node, state }) => (state === 'removed' ? [] : [node])),
  };
}

function markOf(core: LogCore, replica: HostedReplica): pb.ReplicaMark {
  const { raft } = replica;
  return {
    group: replica.group,
    replicaId: replica.id,
    term: raft.term,
    lastIndex: raft.lastIndex,
    commit: raft.commit,
    applied: replica.applied.index,
    rangeVersion: rangeVersionOf(core, replica),
    recoveryEpoch: replica.meta.recoveryEpoch,
    leads: raft.role === 'leader' ? encodeConfiguration(raft.configuration) : null,
  };
}

/** Reads the local replica of group 0, because the node's view may come from another node and another index. */
function tableOf({ placement }: LogCore): { group: number; rangeVersion: number; plainKeys: boolean }[] {
  return (placement?.machine.view.groups() ?? [])
    .filter(({ group }) => !isPlacement(group))
    .map(({ group, epoch, range }) => ({
      group,
      rangeVersion: epoch.rangeVersion,
      plainKeys: isPlainSpace(range.start),
    }));
}

/** Group 0's number grows with every change of the table, because groups are only added and their range versions only grow. */
const rangeVersionOf = (core: LogCore, { group, meta }: HostedReplica): number =>
  isPlacement(group)
    ? tableOf(core).reduce((sum, row) => sum + row.rangeVersion, 0)
    : meta.epoch.rangeVersion;

export async function readLog(
  core: LogCore,
  request: pb.ReadLogRequest,
): Promise<pb.ReadLogResponse.$Properties> {
  requireFloor(core);
  const { clock } = core.env;
  const waitUntilMs = clock.monotonicMs() + APPLY_WAIT_MS;
  const logs: pb.GroupLog.$Properties[] = [];
  const truncated: number[] = [];
  let bytes = 0;
  for (const range of request.ranges) {
    if (bytes >= RESPONSE_BYTES) return { logs, truncated, more: true };
    const replica = core.host.get(range.group);
    if (replica === undefined || core.oldCopies.standsAside(replica)) continue;
    const until = range.until;
    // A follower that waited beyond its commit index would ask its leader, and so wake the group.
    const awaited = Math.min(until, replica.isLeader ? replica.raft.lastIndex : replica.raft.commit);
    const waitMs = waitUntilMs - clock.monotonicMs();
    if (replica.applied.index < awaited && waitMs > 0)
      await waitForApplied(replica, awaited, waitMs, clock).catch(() => undefined);
    const log = await readGroup(core, replica, range.after, until).catch((error: unknown) => {
      if (!(error instanceof StoreError)) throw error;
      replica.halt(`its log cannot be read: ${error.message}`);
      return undefined;
    });
    if (log === 'truncated') truncated.push(replica.group);
    else if (log !== undefined) {
      logs.push(log);
      for (const { data } of log.entries ?? []) bytes += ENTRY_BYTES + (data?.length ?? 0);
    }
  }
  return { logs, truncated };
}

/** @returns undefined if the replica is closed, or has not applied the index `asked` */
async function readGroup(
  core: LogCore,
  replica: HostedReplica,
  asked: number,
  until: number,
): Promise<pb.GroupLog.$Properties | 'truncated' | undefined> {
  const { group, log } = replica;
  const { start } = log.record;
  if (replica.closed || replica.applied.index < asked) return undefined;
  if (asked === 0 && start.chain !== firstChain(group, start.index, start.term)) return 'truncated';
  const after = asked === 0 ? start.index : asked;
  const last = Math.min(until, replica.applied.index, after + RESPONSE_BYTES / ENTRY_BYTES);
  const rangeVersion = rangeVersionOf(core, replica);
  const read = await log.readCommitted(after, last, RESPONSE_BYTES);
  if (core.host.get(group) !== replica) return undefined;
  if (read === undefined) return 'truncated';
  const checkpoint = replica.state.meta;
  return {
    group,
    firstIndex: after + 1,
    entries: read.entries.map(encodeEntry),
    previousTerm: read.before.term,
    previousChecksum: read.before.chain,
    checksum: read.chain,
    recoveryEpoch: replica.meta.recoveryEpoch,
    rangeVersion,
    ...(replica.divergence === undefined && {
      checkpointIndex: checkpoint.applied.index,
      checkpointDigest: formatDigest(checkpoint.digest),
    }),
  };
}
