/**
 * The keys of the rows that store group 0's state, and the encoding of its head row, which holds the cluster-wide fields. A key is
 * one letter for the kind of row, followed by an id.
 */

import { fail } from '../env/invariant.js';
import { pb } from '../proto/index.js';
import { levelFromWire, levelToWire } from '../proto/versions.js';
import type { RowKey } from '../store/state/bucket.js';
import { type Recovery, recoveriesFromWire, recoveriesToWire } from './recoveries.js';

/** A parsed row key. */
export type PlacementRow =
  | { readonly kind: 'head' }
  | { readonly kind: 'node'; readonly node: string }
  | { readonly kind: 'group'; readonly group: number }
  | { readonly kind: 'line'; readonly line: string }
  | { readonly kind: 'station'; readonly code: string }
  | { readonly kind: 'settings' }
  | { readonly kind: 'fares' }
  | { readonly kind: 'rooms' }
  | { readonly kind: 'leaderZones' }
  | { readonly kind: 'counters' }
  | { readonly kind: 'operator'; readonly id: number };

export const HEAD_ROW: RowKey = 'h';
export const SETTINGS_ROW: RowKey = 'c';
/** The row that records which lines have fares. */
export const FARES_ROW: RowKey = 'f';
/** The row with the settings of the waiting rooms. */
export const ROOMS_ROW: RowKey = 'w';
export const LEADER_ZONES_ROW: RowKey = 'z';
/** The row with the counters for operator ids and for finished operators. */
export const COUNTERS_ROW: RowKey = 'q';

const bytesOf = (text: string): RowKey => Buffer.from(text, 'utf8').toString('latin1');
const textOf = (bytes: RowKey): string => Buffer.from(bytes, 'latin1').toString('utf8');

export const nodeRow = (node: string): RowKey => `n${bytesOf(node)}`;
export const lineRow = (line: string): RowKey => `l${bytesOf(line)}`;
export const stationRow = (code: string): RowKey => `s${bytesOf(code)}`;

export const groupRow = (group: number): RowKey => `g${bytesOfNumber(group)}`;
export const operatorRow = (id: number): RowKey => `o${bytesOfNumber(id)}`;

/** Encodes a number as eight big-endian bytes, so that rows sort in numeric order. */
function bytesOfNumber(number: number): RowKey {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(number));
  return bytes.toString('latin1');
}

const numberOf = (bytes: RowKey): number => Number(Buffer.from(bytes, 'latin1').readBigUInt64BE());

/**
 * @throws InvariantError for an unknown key. That is not disk corruption, because the rows have already passed their digest
 *   check.
 */
export function parseRow(key: RowKey): PlacementRow {
  const rest = key.slice(1);
  switch (key[0]) {
    case 'h':
      return { kind: 'head' };
    case 'n':
      return { kind: 'node', node: textOf(rest) };
    case 'g':
      return { kind: 'group', group: numberOf(rest) };
    case 'l':
      return { kind: 'line', line: textOf(rest) };
    case 's':
      return { kind: 'station', code: textOf(rest) };
    case 'c':
      return { kind: 'settings' };
    case 'f':
      return { kind: 'fares' };
    case 'w':
      return { kind: 'rooms' };
    case 'z':
      return { kind: 'leaderZones' };
    case 'q':
      return { kind: 'counters' };
    case 'o':
      return { kind: 'operator', id: numberOf(rest) };
    default:
      fail(`unknown placement row ${JSON.stringify(key)}`);
  }
}

export interface PlacementHead {
  readonly clusterId: string;
  readonly revision: number;
  readonly defaultReplicas: number;
  readonly defaultAckQuorum: number;
  readonly nextGroup: number;
  /** The cluster level (see cluster-level.ts). */
  readonly level: number;
  readonly recoveries: readonly Recovery[];
  /** The latest recovery of group 0 (its recovery epoch) after which all nodes have reported their groups, or 0 if there is none. */
  readonly reconciledEpoch: number;
  /** Present from a restore until its payments are reconciled. */
  readonly salesStopped?: true;
}

export const encodeHead = (head: PlacementHead): Uint8Array =>
  pb.PlacementHead.encode({
    ...head,
    level: levelToWire(head.level),
    recoveries: recoveriesToWire(head.recoveries),
  }).finish();

export function decodeHead(bytes: Uint8Array): PlacementHead {
  const wire = pb.PlacementHead.decode(bytes);
  const { clusterId, revision, defaultReplicas, defaultAckQuorum, nextGroup, level } = wire;
  const defaults = { defaultReplicas, defaultAckQuorum };
  const recoveries = recoveriesFromWire(wire.recoveries);
  // Read the field by name. A decoded protobuf message keeps the default of 0 on its prototype, so a spread would not copy it.
  const { reconciledEpoch } = wire;
  return {
    clusterId,
    revision,
    ...defaults,
    nextGroup,
    level: levelFromWire(level),
    recoveries,
    reconciledEpoch,
    ...(wire.salesStopped && { salesStopped: true }),
  };
}
