/**
 * The state machine of group 0, the placement driver. It stores the cluster's nodes, the key range and replicas of each group,
 * the station catalogue, the settings and the operators.
 *
 * Apply is deterministic and returns a refusal for any invalid command. Reads use the locally applied state, so a caller that
 * needs newer data must first wait for it to be applied.
 */

import { fail } from '../env/invariant.js';
import { RailkvError } from '../proto/errors.js';
import type { pb } from '../proto/index.js';
import { PLACEMENT_GROUP, prefixEnd, SPACE_PLAIN } from '../proto/keys.js';
import { salesFromWire } from '../proto/placement-names.js';
import { LEVEL_OF, levelFromWire, PLACEMENT_FORMAT } from '../proto/versions.js';
import { epochStart } from '../raft/ids.js';
import { trustedAgenciesFromWire } from '../rules/orders/sellers.js';
import type { CatalogueStation } from '../rules/stations/station-catalogue.js';
import { stationFromWire } from '../rules/stations/stations.js';
import type { BucketId, BucketStore, Rows } from '../store/state/bucket.js';
import type { ApplyContext, StateMachine, StateMachineFactory } from '../store/state/state-machine.js';
import { adopted, NOT_ALL_REPORTED, nextGroupId, noteRecoveries } from './after-recovery.js';
import { raiseLevel } from './cluster-level.js';
import { clusterResponse } from './cluster-response.js';
import {
  FIRST_LINE_GROUP,
  nodeFromWire,
  PLACEMENT_BUCKET,
  PLAIN_GROUP,
  type PlacedGroup,
  placementGroup,
  wantedOf,
  withIntent,
} from './descriptor.js';
import { changedFareRecord, faresOfLine, lacksFares } from './fare-record.js';
import { afterReport } from './group-report.js';
import { firstIntent, type GroupRequest } from './intent.js';
import {
  adoptFromReport,
  changeGroup,
  checkRequest,
  forbidLowering,
  mayPredateRaise,
  planReplication,
  type ReportEffect,
  setReplication,
} from './intent-commands.js';
import { setLeaderZone } from './leader-zone-command.js';
import {
  checkNodeState,
  joinNode,
  markNodes,
  removeNode,
  setNodeLabels,
  setNodeState,
} from './node-commands.js';
import {
  defaultSalesMode,
  endOperators,
  recordBuyerNaming,
  setSettings,
  startOperators,
  updateOperators,
} from './operator-commands.js';
import type { OperatorRegistry } from './operator-registry.js';
import { Loads, newRanges, placeGroup } from './place-group.js';
import type { PlacementAnswer } from './placement-answer.js';
import {
  checkBootstrap,
  checkRegisterLines,
  GROUPS_MAX,
  type PlacementRefusal,
  refuse,
  STATIONS_PER_LINE_MAX,
  STATIONS_PER_QUERY_MAX,
} from './placement-check.js';
import { decodePlacementEntry, encodePlacementEntry, rulesOf } from './placement-entry.js';
import { chosenMode, type PlacementSettings } from './placement-settings.js';
import { PlacementState } from './placement-state.js';
import type { PlacementView } from './placement-view.js';
import { redraw } from './redraw.js';
import { changeRoom } from './room-commands.js';

const PLAIN_KEYS = {
  start: Uint8Array.of(SPACE_PLAIN),
  end: prefixEnd(Uint8Array.of(SPACE_PLAIN)),
};

export const createPlacementMachine: StateMachineFactory<PlacementAnswer> = ({ group, store }) => {
  if (group !== PLACEMENT_GROUP) fail(`group ${group} is not the placement driver`);
  return new PlacementMachine(store);
};

export class PlacementMachine implements StateMachine<PlacementAnswer> {
  readonly #store: BucketStore;
  #state = new PlacementState();
  #adopted = false;
  digestNamed = false;
  /** Group 0 is never split. */
  readonly splitOrdered = undefined;

  constructor(store: BucketStore) {
    this.#store = store;
  }

  // --- The StateMachine interface, called by the host ---

  /** Loads all rows in one step. It need not yield in between, because it runs once, before this replica does any other work. */
  adopt(bucket: BucketId, rows: Rows): Iterable<number> {
    if (bucket !== PLACEMENT_BUCKET) fail(`group 0 has one bucket, not ${JSON.stringify(bucket)}`);
    this.#state = PlacementState.fromRows(rows);
    this.#adopted = true;
    return [];
  }

  missing(_data: Uint8Array): readonly BucketId[] {
    return this.#adopted ? [] : [PLACEMENT_BUCKET];
  }

  apply(_context: ApplyContext, data: Uint8Array): readonly PlacementAnswer[] {
    this.digestNamed = false;
    if (data.length === 0) return [];
    const entry = decodePlacementEntry(data);
    if (entry === undefined) return [refuse('INVALID_REQUEST', 'the entry cannot be decoded')];
    if (entry.format > PLACEMENT_FORMAT) fail(`entry of format ${entry.format}: this program is too old`);
    this.digestNamed = entry.nameDigest;
    return entry.command == null ? [] : [this.#applyCommand(entry.command, entry)];
  }

  #applyCommand(command: pb.PlacementCommand, entry: pb.PlacementEntry): PlacementAnswer {
    const state = this.#state;
    noteRecoveryEpoch(state, entry);
    if (command.bootstrap != null) return this.#bootstrap(command.bootstrap, entry);
    if (command.registerLines != null) return this.#registerLines(command.registerLines, entry);
    if (command.reportGroups != null) return this.#reportGroups(command.reportGroups, entry);
    if (command.joinNode != null) return joinNode(state, command.joinNode, entry);
    if (command.setNodeLabels != null) return setNodeLabels(state, command.setNodeLabels);
    if (command.setNodeState != null) return setNodeState(state, command.setNodeState, entry);
    if (command.removeNode != null) return removeNode(state, command.removeNode, entry);
    if (command.markNodes != null) return markNodes(state, command.markNodes, entry);
    if (command.setSettings != null) return setSettings(state, command.setSettings, entry);
    if (command.startOperators != null) return startOperators(state, command.startOperators, entry);
    if (command.updateOperators != null) return updateOperators(state, command.updateOperators, entry);
    if (command.endOperators != null) return endOperators(state, command.endOperators, entry);
    if (command.raiseLevel != null) return raiseLevel(state, command.raiseLevel);
    if (command.noteRecoveries != null) return noteRecoveries(state, command.noteRecoveries, entry);
    if (command.recordFares != null) return this.#recordFares(command.recordFares, entry);
    if (command.defaultSalesMode && rulesOf(entry.format).recordsOpenMode)
      return defaultSalesMode(state, command.defaultSalesMode, entry);
    if (command.recordBuyerNaming != null) return recordBuyerNaming(state, command.recordBuyerNaming, entry);
    if (command.liftSalesStop != null) return this.#liftSalesStop();
    if (command.setLeaderZone != null) return setLeaderZone(state, command.setLeaderZone);
    if (command.changeGroup != null) return changeGroup(state, command.changeGroup, entry);
    if (command.setReplication != null) return setReplication(state, command.setReplication, entry);
    if (command.changeRoom != null) return changeRoom(state, command.changeRoom, entry.timeMs);
    return refuse('INVALID_REQUEST', 'the entry contains no command that this version knows');
  }

  flush(): void {
    this.#state.flush(this.#store);
  }

  /** Group 0 keeps no clock in its state, because each entry carries its own time. */
  readonly timeMs = 0;

  nextDeadlineMs(): number | undefined {
    return undefined;
  }

  expireEntry(timeMs: number, nameDigest = false): Uint8Array {
    return encodePlacementEntry(undefined, { timeMs, caller: '', nameDigest });
  }

  // --- reads ---

  /** The revision of the last entry that changed anything, or 0 before the bootstrap. */
  get revision(): number {
    return this.#state.head.revision;
  }

  get bootstrapped(): boolean {
    return this.#state.bootstrapped;
  }

  /** The nodes, groups and routes. Do not keep the reference, because `adopt` replaces the object. */
  get view(): PlacementView {
    return this.#state.view;
  }

  /** The running and finished operators. Do not keep the reference, because `adopt` replaces the object. */
  get operators(): OperatorRegistry {
    return this.#state.operators;
  }

  get settings(): PlacementSettings {
    return this.#state.settings;
  }

  get takesPayments(): boolean {
    return this.#state.takesPayments;
  }

  /** Validates a drain, decommission or reactivation of a node against the current state, without applying it. */
  checkNodeState(asked: pb.SetNodeState): ReturnType<typeof checkNodeState> {
    return checkNodeState(this.#state, asked);
  }

  /** Validates an administrator's request for one group against the current state, without applying it. */
  checkRequest(request: GroupRequest): PlacementRefusal | undefined {
    return checkRequest(this.#state, request);
  }

  /** Validates new replication numbers and computes their effect, without applying them. */
  planReplication(asked: pb.SetReplicationRequest): ReturnType<typeof planReplication> {
    return planReplication(this.#state, asked);
  }

  /** The latest recovery of group 0 (its recovery epoch) after which all nodes have reported their groups, or 0 if there is none. */
  get reconciledEpoch(): number {
    return this.#state.head.reconciledEpoch;
  }

  get defaultReplicas(): number {
    return this.#state.head.defaultReplicas;
  }

  get defaultAckQuorum(): number {
    return this.#state.head.defaultAckQuorum;
  }

  cluster(answeredBy: string): pb.GetClusterResponse.$Properties {
    return clusterResponse(this.view, this.#state.head, answeredBy);
  }

  /** @throws RailkvError INVALID_REQUEST if the request has more than `STATIONS_PER_QUERY_MAX` stations */
  findStations(asked: pb.FindStationsRequest, today = ''): pb.FindStationsResponse.$Properties {
    const { head } = this.#state;
    const catalogue = this.#state.catalogue.on(today);
    const stations = asked.stations;
    if (stations.length <= STATIONS_PER_QUERY_MAX)
      return {
        revision: head.revision,
        stations: asked.suggestions
          ? catalogue.suggestAll(stations, asked.suggestions)
          : catalogue.findAll(stations, asked.wider, asked.transfers),
      };
    throw new RailkvError(
      'INVALID_REQUEST',
      `the request names ${stations.length} stations, but the limit is ${STATIONS_PER_QUERY_MAX}: split it into several requests`,
    );
  }

  hasLine(line: string): boolean {
    return this.#state.catalogue.line(line) !== undefined;
  }

  listLines(today = ''): pb.ListLinesResponse.$Properties {
    const catalogue = this.#state.catalogue.on(today);
    const lines = catalogue.lines().map((each) => ({
      ...this.#line(each.line),
      stations: each.stations.size,
      ...(catalogue.isWithdrawn(each) && { withdrawn: true }),
    }));
    return { revision: this.revision, lines };
  }

  // --- commands ---

  #bootstrap(asked: pb.BootstrapCluster, { timeMs, format }: pb.PlacementEntry): PlacementAnswer {
    const { head } = this.#state;
    const clusterId = asked.clusterId;
    if (this.#state.bootstrapped) {
      if (head.clusterId === clusterId) return { kind: 'bootstrapped', clusterId, revision: head.revision };
      return refuse('WRONG_CLUSTER', `this is cluster ${head.clusterId}, not ${clusterId}`);
    }
    const refusal = checkBootstrap(asked);
    if (refusal !== undefined) return refusal;
    const revision = 1;
    const level = levelFromWire(asked.level);
    const nodes = asked.nodes.map((wire) => ({ ...nodeFromWire(wire), revision, level }));
    const { defaultReplicas, defaultAckQuorum: ackQuorum } = asked;
    for (const node of nodes) this.#state.putNode(node);
    const placement = placementGroup(nodes, timeMs);
    const loads = new Loads(nodes, [placement]);
    const creation = { ackQuorum, revision, createdAtMs: timeMs };
    for (const group of [placement, placeGroup(PLAIN_GROUP, PLAIN_KEYS, defaultReplicas, loads, creation)])
      this.#state.putGroup(withFirstIntent(group, { defaultReplicas, level }));
    const nextGroup = FIRST_LINE_GROUP;
    const defaults = { defaultReplicas, defaultAckQuorum: ackQuorum };
    const never = { recoveries: [], reconciledEpoch: 0 };
    this.#state.setHead({ clusterId, revision, ...defaults, nextGroup, level, ...never });
    const trusted = trustedAgenciesFromWire(asked.trustedAgencies);
    const mode = asked.sales ? chosenMode(salesFromWire(asked.sales), format) : undefined;
    if (mode || trusted) this.#state.setSettings({ ...this.settings, ...mode, ...trusted });
    return { kind: 'bootstrapped', clusterId, revision };
  }

  #liftSalesStop(): PlacementAnswer {
    const { salesStopped, ...head } = this.#state.head;
    if (salesStopped) this.#state.setHead({ ...head, revision: head.revision + 1 });
    return { kind: 'noted', revision: this.#state.head.revision };
  }

  #registerLines(
    asked: pb.RegisterLinesRequest,
    { timeMs, recoveryEpoch }: pb.PlacementEntry,
  ): PlacementAnswer {
    const { head, view } = this.#state;
    if (!this.#state.bootstrapped)
      return refuse('NO_LEADER', 'the placement driver is not initialized yet: try again shortly');
    const loads = new Loads(view.nodes(), view.groups());
    const able = loads.list(head.defaultReplicas).length;
    const invalid = checkRegisterLines(asked);
    if (invalid !== undefined) return invalid;
    const ids = asked.lines.map(({ line }) => line);
    const ranges = newRanges(view, ids, asked.linesPerGroup);
    const created = ranges.length;
    const refusal = this.#checkCapacity(asked, recoveryEpoch, able, created);
    if (refusal !== undefined) return refusal;

    const revision = this.#state.nextRevision;
    const creation = { ackQuorum: head.defaultAckQuorum, revision, createdAtMs: timeMs };
    const first = nextGroupId(head.nextGroup, recoveryEpoch);
    for (const [at, range] of ranges.entries())
      this.#state.putGroup(
        withFirstIntent(placeGroup(first + at, range, head.defaultReplicas, loads, creation), head),
      );
    let changed = false;
    for (const { line, name, stations } of linesOf(asked))
      changed = this.#state.enterLine(line, name, stations) || changed;
    const nextGroup = first + created;
    if (changed || created > 0) this.#state.setHead({ ...head, revision, nextGroup });
    const lines = ids.map((line) => this.#line(line));
    return { kind: 'registered', response: { lines, revision: this.revision, created } };
  }

  #recordFares(asked: pb.RecordFaresRequest, { format }: pb.PlacementEntry): PlacementAnswer {
    const { bootstrapped, fares, catalogue } = this.#state;
    if (!bootstrapped)
      return refuse('NO_LEADER', 'the placement driver is not initialized yet: try again shortly');
    const { report = null, forget, free, notFree } = asked;
    const change = { report, forget, ...(rulesOf(format).hasFreeLines && { free, notFree }) };
    const after = changedFareRecord(fares, change, (line) => catalogue.line(line) !== undefined);
    const priced = change.free?.find((line) => after.withFares.has(line));
    if (priced !== undefined)
      return refuse(
        'INVALID_REQUEST',
        `line ${priced} has fares, so it cannot be free: remove them from the fare files, and then run railkv sales --forget-fares ${priced} --free ${priced}`,
      );
    this.#state.setFares(after);
    return { kind: 'noted', revision: this.revision };
  }

  /**
   * Applies the reports of group leaders. An outdated report changes nothing. After a recovery of group 0, a report of an unknown
   * group may add that group back (see after-recovery.ts).
   */
  #reportGroups(asked: pb.ReportGroups, entry: pb.PlacementEntry): PlacementAnswer {
    const { timeMs, recoveryEpoch } = entry;
    if (asked.redraw) redraw(this.#state, asked.reports, timeMs);
    const { head, view } = this.#state;
    const revision = this.#state.nextRevision;
    let nextGroup = nextGroupId(head.nextGroup, recoveryEpoch);
    let changed = false;
    const effects = new Map<number, ReportEffect>();
    for (const report of asked.reports) {
      const held = view.group(report.group);
      if (held === undefined) {
        const found = recoveryEpoch > 0 ? adopted(report, view, revision, timeMs) : undefined;
        if (found !== undefined) this.#state.putGroups(found);
        changed = changed || found !== undefined;
        continue;
      }
      const after = afterReport(held, report, view, nextGroup);
      if (after === undefined) continue;
      nextGroup = after.nextGroup;
      effects.set(held.group, { former: held, children: after.groups.slice(1).map(({ group }) => group) });
      this.#state.putGroups(
        after.groups.map((group) => ({
          ...group,
          placementLearners: pendingLearners(group, this.#mayGrow(group)),
          revision,
          createdAtMs: view.group(group.group)?.createdAtMs ?? timeMs,
        })),
      );
      changed = true;
    }
    if (changed) this.#state.setHead({ ...head, nextGroup, revision });
    for (const report of asked.reports) {
      const group = report.group;
      const effect = effects.get(group);
      const isDoubtful = followsRecovery(entry) && mayPredateRaise(view.group(group), report);
      adoptFromReport(this.#state, report, effect, timeMs);
      if (isDoubtful)
        for (const id of [group, ...(effect?.children ?? [])]) forbidLowering(this.#state, id, timeMs);
    }
    return { kind: 'reported', revision: this.revision };
  }

  /**
   * Whether a learner that the placement driver requested may still be added to the group. That can happen even after the
   * operator (the scheduled change) has ended, because its `addLearner` step may reach the group's leader late. The step stays
   * valid until the group's members change.
   */
  #mayGrow({ group, epoch }: PlacedGroup): boolean {
    if (this.operators.ofGroup(group) !== undefined) return true;
    const { view } = this.#state;
    return view.level >= LEVEL_OF.lateLearners && view.group(group)?.epoch.confVersion === epoch.confVersion;
  }

  /**
   * Checks the limits that depend on the current state.
   * @param able the number of nodes that can take a new group
   * @param created the number of groups that the registration would create
   */
  #checkCapacity(
    asked: pb.RegisterLinesRequest,
    recoveryEpoch: number,
    able: number,
    created: number,
  ): PlacementRefusal | undefined {
    const stationsOf = new Map<string, Set<string>>();
    for (const { line, stations } of linesOf(asked)) {
      const all = stationsOf.get(line) ?? new Set(this.#state.catalogue.line(line)?.stations);
      for (const station of stations) all.add(station.code);
      if (all.size > STATIONS_PER_LINE_MAX)
        return refuse('INVALID_REQUEST', `line ${line} would have over ${STATIONS_PER_LINE_MAX} stations`);
      stationsOf.set(line, all);
    }
    if (created > 0 && recoveryEpoch > this.#state.head.reconciledEpoch)
      return refuse('RECOVERY_PENDING', NOT_ALL_REPORTED);
    const { defaultAckQuorum } = this.#state.head;
    if (created > 0 && able < defaultAckQuorum)
      return refuse(
        'NOT_ENOUGH_NODES',
        `the ack quorum is ${defaultAckQuorum}, and only ${able} of the nodes can take a new line: add ${defaultAckQuorum - able} first`,
      );
    const room = Math.max(0, GROUPS_MAX - this.view.size);
    if (created > room)
      return refuse(
        'INVALID_REQUEST',
        `a cluster has at most ${GROUPS_MAX} groups: there is room for ${room} of the ${created} new groups, and no line was registered`,
      );
    return undefined;
  }

  #line(line: string): pb.Line.$Properties {
    const group = this.view.groupForLine(line);
    if (group === undefined) fail(`line ${line} is in the catalogue but no group covers it`);
    const name = this.#state.catalogue.line(line)?.name ?? line;
    const fares = faresOfLine(this.#state.fares, line);
    return {
      ...{ line, name, group: group.group },
      ...(fares && { fares }),
      ...(this.#state.fares.free.has(line) && { free: true }),
      ...(lacksFares(this.view, line) && { lacksFares: true }),
    };
  }
}

/** Whether group 0 was ever recovered from a lost quorum, and the entry's format takes the lost commands into account. */
const followsRecovery = ({ format, recoveryEpoch }: pb.PlacementEntry): boolean =>
  rulesOf(format).recoveryForbidsLowering && recoveryEpoch > 0;

function noteRecoveryEpoch(state: PlacementState, entry: pb.PlacementEntry): void {
  state.recoveredIn(entry.recoveryEpoch);
  if (!followsRecovery(entry) || !state.bootstrapped) return;
  // Only the first entry after a recovery finds a lower revision.
  if (state.head.revision >= epochStart(entry.recoveryEpoch)) return;
  state.touch();
  for (const { group } of [...state.view.groups()]) forbidLowering(state, group, entry.timeMs);
}

/** Gives a new group its intent, unless older nodes must still be able to write the same row. */
function withFirstIntent(
  group: PlacedGroup,
  { defaultReplicas, level }: { readonly defaultReplicas: number; readonly level: number },
): PlacedGroup {
  return level < LEVEL_OF.intents ? group : withIntent(group, firstIntent(wantedOf(group, defaultReplicas)));
}

function linesOf(
  asked: pb.RegisterLinesRequest,
): { line: string; name: string; stations: CatalogueStation[] }[] {
  return asked.lines.map((entry) => ({
    line: entry.line,
    name: entry.name,
    stations: entry.stations.map(stationFromWire),
  }));
}

/**
 * Returns the nodes that must stay in `placementLearners`, the list of learners that the placement driver requested. A node stays
 * if its replica is still a learner, or if the learner may still be added.
 */
function pendingLearners(group: PlacedGroup, mayGrow: boolean): readonly string[] {
  return group.placementLearners.filter((node) => {
    const replica = group.replicas.find((each) => each.node === node);
    return replica === undefined ? mayGrow : replica.learner;
  });
}
