/** Holds group 0's state in memory, loads it from rows, and tracks the rows that have changed since the last flush. */

import { fail } from '../env/invariant.js';
import { compareText } from '../env/sorted.js';
import { pb } from '../proto/index.js';
import { PLACEMENT_GROUP } from '../proto/keys.js';
import { FIRST_LEVEL } from '../proto/versions.js';
import { epochStart } from '../raft/ids.js';
import { leaderZonesFromWire, leaderZonesToWire } from '../rules/cluster/leader-zones.js';
import { type RoomSettings, roomSettingsFromWire, roomSettingsToWire } from '../rules/orders/rooms.js';
import { Catalogue, type CatalogueStation } from '../rules/stations/station-catalogue.js';
import { stationFromWire, wholeStationToWire } from '../rules/stations/stations.js';
import type { BucketStore, RowKey, Rows } from '../store/state/bucket.js';
import {
  decodeGroup,
  decodeNode,
  encodeGroup,
  encodeNode,
  FIRST_LINE_GROUP,
  PLACEMENT_BUCKET,
  type PlacedGroup,
  type PlacedNode,
} from './descriptor.js';
import { decodeFareRecord, encodeFareRecord, type FareRecord, NO_FARES } from './fare-record.js';
import { operatorFromWire, operatorToWire, type PlacedOperator } from './operator.js';
import { type OperatorCounters, OperatorRegistry } from './operator-registry.js';
import {
  COUNTERS_ROW,
  decodeHead,
  encodeHead,
  FARES_ROW,
  groupRow,
  HEAD_ROW,
  LEADER_ZONES_ROW,
  lineRow,
  nodeRow,
  operatorRow,
  type PlacementHead,
  parseRow,
  ROOMS_ROW,
  SETTINGS_ROW,
  stationRow,
} from './placement-rows.js';
import {
  DEFAULT_SETTINGS,
  type PlacementSettings,
  settingsFromWire,
  settingsToRow,
} from './placement-settings.js';
import { PlacementView } from './placement-view.js';

const EMPTY_HEAD: PlacementHead = {
  clusterId: '',
  revision: 0,
  defaultReplicas: 0,
  defaultAckQuorum: 0,
  nextGroup: FIRST_LINE_GROUP,
  level: FIRST_LEVEL,
  recoveries: [],
  reconciledEpoch: 0,
};

const encodeRooms = (rooms: readonly RoomSettings[]): Uint8Array =>
  pb.RoomsRow.encode({ rooms: rooms.map(roomSettingsToWire) }).finish();

export class PlacementState {
  readonly view = new PlacementView();
  readonly catalogue = new Catalogue();
  readonly operators = new OperatorRegistry((id) => {
    this.#dirty.add(operatorRow(id));
    this.#dirty.add(COUNTERS_ROW);
  });
  readonly #dirty = new Set<RowKey>();
  #head = EMPTY_HEAD;
  #settings = DEFAULT_SETTINGS;
  #fares = NO_FARES;
  #leastRevision = 0;

  get head(): PlacementHead {
    return this.#head;
  }

  get settings(): PlacementSettings {
    return this.#settings;
  }

  get fares(): FareRecord {
    return this.#fares;
  }

  /** Whether buyers pay for some tickets, because the sales mode is `paid` or a line has fares. */
  get takesPayments(): boolean {
    return this.view.takesPayments;
  }

  /** False until the bootstrap command is applied. The state is empty before that. */
  get bootstrapped(): boolean {
    return this.#head.revision > 0;
  }

  /** @throws InvariantError if the rows contradict each other, which halts the replica */
  static fromRows(rows: Rows): PlacementState {
    const state = new PlacementState();
    const groups: PlacedGroup[] = [];
    const lines: pb.LineRow[] = [];
    const names = new Map<string, CatalogueStation>();
    const operators: PlacedOperator[] = [];
    let counters: OperatorCounters = state.operators.counters;
    for (const [key, value] of rows) {
      const row = parseRow(key);
      switch (row.kind) {
        case 'head':
          state.#head = decodeHead(value);
          break;
        case 'node':
          state.view.putNode(decodeNode(value));
          break;
        case 'group':
          groups.push(decodeGroup(value));
          break;
        case 'line':
          lines.push(pb.LineRow.decode(value));
          break;
        case 'station': {
          const station = stationFromWire(pb.Station.decode(value));
          names.set(station.code, station);
          break;
        }
        case 'settings':
          state.#settings = settingsFromWire(pb.PlacementSettings.decode(value));
          break;
        case 'fares':
          state.#fares = decodeFareRecord(value);
          state.view.fares = state.#fares;
          break;
        case 'rooms':
          state.view.rooms = pb.RoomsRow.decode(value).rooms.map(roomSettingsFromWire);
          break;
        case 'leaderZones':
          state.view.leaderZones = leaderZonesFromWire(pb.LeaderZonesRow.decode(value).zones);
          break;
        case 'counters': {
          const { nextOperator, ended } = pb.OperatorCounters.decode(value);
          counters = { nextOperator, ended };
          break;
        }
        case 'operator':
          operators.push(operatorFromWire(pb.Operator.decode(value)));
          break;
      }
    }
    if (!state.bootstrapped && rows.size !== 0) fail('group 0 has rows but no head row');
    state.view.putGroups(groups);
    state.#showHead();
    state.#showSettings();
    state.operators.restore(counters, operators);
    for (const { line, name, stations, servedUntil } of lines) {
      state.catalogue.enter(
        line,
        name,
        stations.map((code, at) => {
          const station = names.get(code);
          if (station === undefined) fail(`line ${line} calls at ${code}, which has no row`);
          return servedUntil[at] ? { ...station, servedUntil: servedUntil[at] } : station;
        }),
      );
    }
    return state;
  }

  setHead(head: PlacementHead): void {
    if (head.revision <= this.#head.revision) fail('a change of group 0 did not increase the revision');
    this.#head = head;
    this.#showHead();
    this.#dirty.add(HEAD_ROW);
  }

  #showHead(): void {
    const { revision, level, salesStopped, recoveries, defaultReplicas, defaultAckQuorum } = this.#head;
    this.view.setRevision(revision);
    this.view.setLevel(level);
    this.view.salesStopped = salesStopped === true;
    this.view.setRecoveries(recoveries);
    this.view.defaults = { defaultReplicas, defaultAckQuorum };
  }

  /**
   * Records the recovery epoch of the entry that is being applied. Each recovery of group 0 from a lost quorum starts a new range
   * of revisions, so that the revisions of lost entries are not reused.
   */
  recoveredIn(epoch: number): void {
    this.#leastRevision = epochStart(epoch);
  }

  get nextRevision(): number {
    return Math.max(this.#head.revision + 1, this.#leastRevision);
  }

  /**
   * Records a change by advancing the revision, and optionally sets other fields of the head.
   * @returns the new revision
   */
  touch(also: Partial<Omit<PlacementHead, 'clusterId' | 'revision'>> = {}): number {
    const revision = this.nextRevision;
    this.setHead({ ...this.#head, ...also, revision });
    return revision;
  }

  /** If a setting of the view changes, the caller must also call `touch`, because other nodes learn of it only through a new revision. */
  setSettings(settings: PlacementSettings): void {
    this.#settings = settings;
    this.#showSettings();
    this.#dirty.add(SETTINGS_ROW);
  }

  #showSettings(): void {
    const { sales, backup, trustedAgencies, buyerNaming = '' } = this.#settings;
    this.view.sales = sales;
    this.view.buyerNaming = buyerNaming;
    this.view.backupExpected = backup !== undefined;
    this.view.trustedAgencies = trustedAgencies;
  }

  /** Advances the revision if the record differs from the stored one. */
  setFares(fares: FareRecord): void {
    if (Buffer.compare(encodeFareRecord(fares), encodeFareRecord(this.#fares)) === 0) return;
    this.#fares = fares;
    this.view.fares = fares;
    this.#dirty.add(FARES_ROW);
    this.touch();
  }

  /** Advances the revision if the rooms differ from the stored ones. */
  setRooms(rooms: readonly RoomSettings[]): void {
    if (Buffer.compare(encodeRooms(rooms), encodeRooms(this.view.rooms)) === 0) return;
    this.view.rooms = rooms;
    this.#dirty.add(ROOMS_ROW);
    this.touch();
  }

  /** Advances the revision if the preference changes. The line '' stands for the cluster, and the zone '' for no preference. */
  setLeaderZone(line: string, zone: string): void {
    if ((this.view.leaderZones.get(line) ?? '') === zone) return;
    const zones = new Map(this.view.leaderZones);
    if (zone === '') zones.delete(line);
    else zones.set(line, zone);
    this.view.leaderZones = zones;
    this.#dirty.add(LEADER_ZONES_ROW);
    this.touch();
  }

  putNode(node: PlacedNode): void {
    this.view.putNode(node);
    this.#dirty.add(nodeRow(node.node));
  }

  putGroup(group: PlacedGroup): void {
    this.putGroups([group]);
  }

  /** Stores several groups in one step, because a key range may move from one of them to another. */
  putGroups(groups: readonly PlacedGroup[]): void {
    this.view.putGroups(groups);
    for (const group of groups) {
      this.#dirty.add(groupRow(group.group));
      if (group.group === PLACEMENT_GROUP) this.#updatePlacementFlags(group);
    }
  }

  /** Removes groups whose keys a recovery has given to others, and ends their operators. */
  removeGroups(groups: readonly PlacedGroup[], timeMs: number): void {
    this.view.removeGroups(groups);
    for (const { group } of groups) {
      this.#dirty.add(groupRow(group));
      const operator = this.operators.ofGroup(group);
      if (operator !== undefined) this.operators.end(operator.id, 'cancelled', 'the group is gone', timeMs);
    }
  }

  /** Updates each node's `placement` flag from the members of group 0, so that clients know which nodes serve that group. */
  #updatePlacementFlags({ replicas, revision }: PlacedGroup): void {
    for (const node of this.view.nodes()) {
      const placement = replicas.some((replica) => replica.node === node.node);
      if (node.placement !== placement) this.putNode({ ...node, placement, revision });
    }
  }

  /** @returns whether the catalogue changed */
  enterLine(line: string, name: string, stations: readonly CatalogueStation[]): boolean {
    const change = this.catalogue.enter(line, name, stations);
    if (change.line) this.#dirty.add(lineRow(line));
    for (const code of change.stations) this.#dirty.add(stationRow(code));
    return change.line || change.stations.length > 0;
  }

  /** Writes every row that has changed since the last flush. */
  flush(store: BucketStore): void {
    for (const key of [...this.#dirty].sort(compareText)) store.put(PLACEMENT_BUCKET, key, this.#encode(key));
    this.#dirty.clear();
  }

  /** @returns undefined if the row was deleted */
  #encode(key: RowKey): Uint8Array | undefined {
    const row = parseRow(key);
    switch (row.kind) {
      case 'head':
        return encodeHead(this.#head);
      case 'node': {
        const node = this.view.node(row.node);
        if (node === undefined) fail(`node ${row.node} is marked as changed but does not exist`);
        return encodeNode(node);
      }
      case 'group': {
        const group = this.view.group(row.group);
        return group && encodeGroup(group);
      }
      case 'line': {
        const line = this.catalogue.line(row.line);
        if (line === undefined) fail(`line ${row.line} is marked as changed but does not exist`);
        const stations = [...line.stations].sort(compareText);
        const servedUntil =
          line.servedUntil.size > 0 ? stations.map((code) => line.servedUntil.get(code) ?? '') : [];
        return pb.LineRow.encode({ line: line.line, name: line.name, stations, servedUntil }).finish();
      }
      case 'station': {
        const station = this.catalogue.station(row.code);
        if (station === undefined) fail(`station ${row.code} is marked as changed but does not exist`);
        return pb.Station.encode(wholeStationToWire(station)).finish();
      }
      case 'settings':
        return pb.PlacementSettings.encode(settingsToRow(this.#settings)).finish();
      case 'fares':
        return encodeFareRecord(this.#fares);
      case 'rooms':
        return this.view.rooms.length === 0 ? undefined : encodeRooms(this.view.rooms);
      case 'leaderZones': {
        const zones = leaderZonesToWire(this.view.leaderZones);
        return zones.length === 0 ? undefined : pb.LeaderZonesRow.encode({ zones }).finish();
      }
      case 'counters':
        return pb.OperatorCounters.encode(this.operators.counters).finish();
      case 'operator': {
        const operator = this.operators.get(row.id);
        return operator === undefined ? undefined : pb.Operator.encode(operatorToWire(operator)).finish();
      }
    }
  }
}
