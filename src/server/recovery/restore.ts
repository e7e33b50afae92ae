/**
 * Restores a backup into a new cluster. The groups keep their rows and log positions, but get new nodes, a new cluster id, a new
 * recovery epoch and new replica ids. The only side effects are writes to the given store.
 */

import { fail } from '../../env/invariant.js';
import { compareText } from '../../env/sorted.js';
import { pb } from '../../proto/index.js';
import { inRange, PLACEMENT_GROUP, plainKey, sellsTickets } from '../../proto/keys.js';
import { SALES_MODES, type SalesMode } from '../../proto/placement-names.js';
import { FLOOR_LEVEL, formatsOf } from '../../proto/versions.js';
import { type GroupId, replicaId } from '../../raft/ids.js';
import { PENDING_ERASURE_KEYS, type RestoreRecord, restoreKey } from '../../rules/cluster/restore-record.js';
import {
  decodeGroup,
  decodeNode,
  encodeGroup,
  encodeNode,
  nodeFromWire,
  PLACEMENT_BUCKET,
  type PlacedGroup,
  type PlacedNode,
  placementGroup,
  withIntent,
} from '../../shard/descriptor.js';
import { encodeFareRecord } from '../../shard/fare-record.js';
import { firstIntent, wantedState } from '../../shard/intent.js';
import { Loads, placeGroup } from '../../shard/place-group.js';
import { placementReplicaCount, stayingNodes } from '../../shard/placement-replicas.js';
import {
  decodeHead,
  encodeHead,
  FARES_ROW,
  groupRow,
  HEAD_ROW,
  nodeRow,
  type PlacementRow,
  parseRow,
  SETTINGS_ROW,
} from '../../shard/placement-rows.js';
import { settingsToRow } from '../../shard/placement-settings.js';
import { PlacementState } from '../../shard/placement-state.js';
import type { NodeStore } from '../../store/node-store.js';
import type { Rows } from '../../store/state/bucket.js';
import { encodeConfiguration, encodeMembers, type GroupMeta } from '../../store/state/group-meta.js';
import { decodeRowKey, TABLE_ROWS } from '../../store/state/physical-key.js';
import { CommandEntry } from '../../store/tickets/commands/command-entry.js';
import { NOT_AFTER_AHEAD_MS_MAX } from '../../store/tickets/limits.js';
import { firstMeta } from '../host/new-group.js';
import type { NodeConfig } from '../host/node-config.js';
import {
  byMajority,
  isWeaker,
  type Replication,
  RestoredReplication,
  savedReplication,
} from './restored-replication.js';

/** A group for whose numbers the new cluster has too few nodes. */
export interface WeakenedGroup {
  readonly group: GroupId;
  readonly saved: Replication;
  readonly restored: Replication;
}

export interface RestorePlan {
  readonly recoveryEpoch: number;
  readonly groups: readonly PlacedGroup[];
  /** The same groups by id. A cluster may have 131,072 groups, so a linear search for each restored replica would be too slow. */
  readonly groupsById: ReadonlyMap<number, PlacedGroup>;
  /** The numbers that new groups get. */
  readonly defaults: Replication;
  readonly weakened: readonly WeakenedGroup[];
  readonly placementRows: Rows;
  /** Whether the nodes refuse purchases until an operator resumes the sale. It is false if the cluster has only plain keys. */
  readonly stopsSales: boolean;
  /** Whether the saved cluster took payments, which must be reconciled. */
  readonly hadPayments: boolean;
  /** The agencies that the saved cluster trusted. The new one trusts none, because any of them may have been removed since. */
  readonly formerAgencies: readonly string[];
  /** The lines that the saved cluster had declared free. The new one has none, for the same reason. */
  readonly formerFreeLines: readonly string[];
  /** The stricter of the saved cluster's sales mode and the cluster file's, because an operator may have tightened it since. */
  readonly sales: SalesMode;
  /** The log entries that write the restore record and the pending erasures, by the group that owns their keys. */
  readonly entries: ReadonlyMap<number, readonly Uint8Array[]>;
}

export interface RestoredPoint extends Pick<RestoreRecord, 'savedMs' | 'restoredMs' | 'exact'> {
  readonly pendingErasures?: readonly string[];
  /** Whether a buyer has placed an order with the order service. */
  readonly hasOrderLists?: boolean;
}

type Chunk = pb.SnapshotChunk.$Properties;

/**
 * Which rows of group 0 the new cluster gets unchanged. The others describe the old nodes and their replicas, so they are rebuilt
 * or dropped. The table lists every kind, so that the compiler asks for a decision when a kind is added.
 */
const IS_COPIED: Readonly<Record<PlacementRow['kind'], boolean>> = {
  line: true,
  station: true,
  settings: true,
  fares: true,
  rooms: true,
  leaderZones: true,
  head: false,
  node: false,
  group: false,
  counters: false,
  operator: false,
};

/** Collects the placement rows from one chunk of group 0's snapshot. */
export function takePlacementRows(into: Map<string, Uint8Array>, chunk: Chunk): void {
  for (const { key, value } of chunk.rows ?? []) {
    const at = key?.[0] === TABLE_ROWS ? decodeRowKey(key) : undefined;
    if (at?.bucket === PLACEMENT_BUCKET) into.set(at.row, Uint8Array.from(value ?? []));
  }
}

/** Returns the groups that the placement rows describe, sorted by id. */
export function groupsOfRows(rows: Rows): PlacedGroup[] {
  const groups: PlacedGroup[] = [];
  for (const [key, value] of rows) if (parseRow(key).kind === 'group') groups.push(decodeGroup(value));
  return groups.sort((a, b) => a.group - b.group);
}

/**
 * Places the groups of a backup on the new nodes.
 * @param metas The metadata of every group's snapshot.
 * @param rows The placement rows of group 0's snapshot.
 */
export function planRestore(
  config: Pick<NodeConfig, 'clusterId' | 'nodes' | 'defaultReplicas' | 'defaultAckQuorum' | 'sales'>,
  metas: readonly GroupMeta[],
  rows: Rows,
  { pendingErasures = [], hasOrderLists = false, ...point }: RestoredPoint,
): RestorePlan {
  const recoveryEpoch = 1 + metas.reduce((highest, meta) => Math.max(highest, meta.recoveryEpoch), 0);
  const headRow = rows.get(HEAD_ROW);
  if (headRow === undefined) fail('group 0 was saved before its bootstrap');
  const savedHead = decodeHead(headRow);
  const head = { ...savedHead, level: Math.max(FLOOR_LEVEL, savedHead.level) };
  const revision = head.revision + 1;
  const nodes = config.nodes.map(({ labels, ...node }) =>
    nodeFromWire(new pb.NodeDescriptor({ ...node, labels: { ...labels }, revision, level: head.level })),
  );
  const placement = placementGroup(nodes);
  const loads = new Loads(nodes, [placement]);
  const replication = new RestoredReplication(defaultsOf(head), defaultsOf(config), nodes.length);
  const { defaults } = replication;
  const weakened: WeakenedGroup[] = [];
  const staying = stayingNodes(nodesOf(rows));
  const metaOf = new Map(metas.map((meta) => [meta.group, meta]));
  const groups = groupsOfRows(rows).map((old): PlacedGroup => {
    const meta = metaOf.get(old.group);
    if (meta === undefined) fail(`group ${old.group} was not saved`);
    const saved = savedReplication(old, meta, head.defaultReplicas);
    const restored =
      old.group === PLACEMENT_GROUP
        ? replication.ofPlacement(saved, placement.replicas.length)
        : replication.ofGroup(saved);
    // Group 0 keeps a wish for more voters than a shrunken cluster has nodes.
    const had =
      old.group === PLACEMENT_GROUP ? byMajority(placementReplicaCount(saved.voters, staying)) : saved;
    if (isWeaker(restored, had)) weakened.push({ group: old.group, saved: had, restored });
    const creation = { ackQuorum: restored.ackQuorum, revision, createdAtMs: 0 };
    // Group 0 starts on the nodes that the cluster file names, and the placement driver adds any further voters.
    const fresh =
      old.group === PLACEMENT_GROUP
        ? { ...placement, revision }
        : placeGroup(old.group, old.range, restored.voters, loads, creation);
    const confVersion = Math.max(old.epoch.confVersion, meta.epoch.confVersion) + 1;
    const group = {
      ...fresh,
      wantedReplicas: restored.voters,
      createdAtMs: old.createdAtMs,
      epoch: { confVersion, rangeVersion: meta.epoch.rangeVersion },
      replicas: fresh.replicas.map((replica, at) => ({
        ...replica,
        replica: replicaId(recoveryEpoch, at + 1),
      })),
    };
    // The group's snapshot may carry a direct request about the old nodes, which must count as adopted.
    const intent = firstIntent(wantedState(restored.voters, restored.ackQuorum));
    return withIntent(group, { ...intent, adoptedConfVersion: confVersion });
  });
  const { clusterId } = config;
  const { takesPayments, settings, fares } = PlacementState.fromRows(rows);
  const hadPayments = hasOrderLists || takesPayments;
  const sales =
    SALES_MODES.findLast((mode) => mode === settings.sales || mode === config.sales) ?? settings.sales;
  // A line without runs counts too, because the lost period may have published and sold some.
  const stopsSales = hadPayments || groups.some(({ group, range }) => sellsTickets(group, range));
  const placementRows = new Map(rows.entries().filter(([key]) => IS_COPIED[parseRow(key).kind]));
  const formerAgencies = settings.trustedAgencies ?? [];
  if (formerAgencies.length > 0 || sales !== settings.sales)
    placementRows.set(
      SETTINGS_ROW,
      pb.PlacementSettings.encode(
        settingsToRow({ ...settings, sales, ...(settings.trustedAgencies && { trustedAgencies: [] }) }),
      ).finish(),
    );
  if (fares.free.size > 0) placementRows.set(FARES_ROW, encodeFareRecord({ ...fares, free: new Set() }));
  placementRows.set(
    HEAD_ROW,
    encodeHead({
      ...head,
      clusterId,
      revision,
      defaultReplicas: defaults.voters,
      defaultAckQuorum: defaults.ackQuorum,
      // The new cluster has its own nodes, so none of them is lost, and placement already knows every group.
      recoveries: [],
      reconciledEpoch: recoveryEpoch,
      ...(stopsSales && { salesStopped: true }),
    }),
  );
  for (const node of nodes) placementRows.set(nodeRow(node.node), encodeNode(node));
  for (const group of groups) placementRows.set(groupRow(group.group), encodeGroup(group));
  PlacementState.fromRows(placementRows); // throws now if the rows are inconsistent
  const groupsById = new Map(groups.map((placed) => [placed.group, placed]));
  const record = {
    from: head.clusterId,
    ...point,
    addresses: addressesOf(rows),
    hadPayments,
    stoppedSales: stopsSales,
    expiresBackup: true,
    holdsFollower: true,
  };
  return {
    recoveryEpoch,
    groups,
    groupsById,
    defaults,
    weakened,
    placementRows,
    stopsSales,
    hadPayments,
    formerAgencies,
    formerFreeLines: [...fares.free],
    sales,
    entries: firstEntries(clusterId, record, pendingErasures, groups, head.level),
  };
}

const defaultsOf = (from: Pick<NodeConfig, 'defaultReplicas' | 'defaultAckQuorum'>): Replication => ({
  voters: from.defaultReplicas,
  ackQuorum: from.defaultAckQuorum,
});

const nodesOf = (rows: Rows): PlacedNode[] =>
  [...rows].flatMap(([key, value]) => (parseRow(key).kind === 'node' ? [decodeNode(value)] : []));

function addressesOf(rows: Rows): string[] {
  return nodesOf(rows)
    .filter(({ state }) => state !== 'removed')
    .map(({ clientAddress }) => clientAddress);
}

/**
 * Encodes the commands that write the restore's keys. They go into the log and not into the rows, so that the restored rows can be
 * audited against the snapshot. Every replica gets the same entries, so the group's first leader commits them before it serves a read.
 */
function firstEntries(
  clusterId: string,
  record: RestoreRecord,
  pendingErasures: readonly string[],
  groups: readonly PlacedGroup[],
  level: number,
): RestorePlan['entries'] {
  const puts = [
    { key: restoreKey(clusterId), value: Buffer.from(JSON.stringify(record)) },
    ...pendingErasures.map((buyer) => ({ key: PENDING_ERASURE_KEYS + buyer, value: Buffer.from('{}') })),
  ];
  // The group's time may be that of the save, and a command that has expired by then would not run.
  const timeMs = Math.max(record.savedMs, record.restoredMs);
  const { entry: format } = formatsOf(level);
  const entries = new Map<number, Uint8Array[]>();
  for (const [at, kvPut] of puts.entries()) {
    const key = plainKey(kvPut.key);
    const { group, epoch } =
      groups.find(
        (each) => each.group !== PLACEMENT_GROUP && inRange(key, each.range.start, each.range.end),
      ) ?? fail('no group owns the plain keys');
    const requestId = `${clusterId}-${at}`.slice(-64);
    const command = pb.Command.encode({ requestId, notAfterMs: timeMs + NOT_AFTER_AHEAD_MS_MAX, kvPut });
    const entry = new CommandEntry(format, epoch.rangeVersion);
    entry.add({ caller: 'restore', seller: '' }, command.finish(), false, undefined);
    entries.getOrInsert(group, []).push(entry.encode({ timeMs, latestMs: 0, nameDigest: false }));
  }
  return entries;
}

/**
 * Writes this node's replica of a group to its store. It does nothing if the plan places no replica on this node.
 * @param chunks Opens the group's snapshot.
 */
export async function restoreReplica(
  store: NodeStore,
  plan: RestorePlan,
  meta: GroupMeta,
  chunks: () => AsyncIterable<Chunk>,
): Promise<void> {
  const { node } = store.identity;
  const placed = plan.groupsById.get(meta.group);
  const first = placed === undefined ? undefined : firstMeta(placed, node);
  if (first === undefined) return;
  const seed = { ...first, recoveryEpoch: plan.recoveryEpoch, applied: meta.applied, format: meta.format };
  if (meta.group === PLACEMENT_GROUP) {
    const created = await store.createGroup(seed);
    if (created.kind !== 'created') fail(`group 0 could not be created on node ${node}: ${created.kind}`);
    await created.state.load(PLACEMENT_BUCKET);
    for (const [key, value] of [...plan.placementRows].sort(([a], [b]) => compareText(a, b)))
      created.state.put(PLACEMENT_BUCKET, key, value);
    await created.state.checkpoint(meta.applied, {});
    return;
  }
  await install(store, seed, chunks());
  const { index, term } = meta.applied;
  const entries = plan.entries
    .get(meta.group)
    ?.map((data, at) => ({ index: index + 1 + at, term, type: 'normal', data }) as const);
  if (entries === undefined) return;
  const { hardState } = store.log.group(meta.group);
  store.log.submit({ group: meta.group, replica: seed.replica, hardState, entries });
  await store.log.settled();
}

async function install(
  store: NodeStore,
  seed: Pick<
    GroupMeta,
    | 'group'
    | 'replica'
    | 'epoch'
    | 'members'
    | 'replicaCounter'
    | 'recoveryEpoch'
    | 'configuration'
    | 'applied'
  >,
  chunks: AsyncIterable<Chunk>,
): Promise<void> {
  const { group, replica, applied } = seed;
  const header = {
    metadata: { ...applied, configuration: encodeConfiguration(seed.configuration) },
    epoch: { ...seed.epoch },
    members: encodeMembers(seed.members),
    replicaCounter: seed.replicaCounter,
    recoveryEpoch: seed.recoveryEpoch,
  };
  await store.restoreGroup(group, replica, withHeader(chunks, header));
}

async function* withHeader(
  chunks: AsyncIterable<Chunk>,
  header: pb.SnapshotHeader.$Properties,
): AsyncGenerator<Chunk> {
  for await (const chunk of chunks)
    yield chunk.header ? { ...chunk, header: { ...chunk.header, ...header } } : chunk;
}

/** Returns the groups that have a replica on the node. */
export const groupsOn = (plan: RestorePlan, node: string): GroupId[] =>
  plan.groups.filter(({ replicas }) => replicas.some((each) => each.node === node)).map(({ group }) => group);
