/**
 * The cluster-wide settings that administrators can change: failure detection times, limits on concurrent moves, split
 * thresholds, maintenance mode, and the sales mode (whether orders are paid and buyers notified). They are replicated in group 0,
 * and every number has bounds.
 */

import type { pb } from '../proto/index.js';
import { SALES_MODES, type SalesMode, salesFromWire, salesToWire } from '../proto/placement-names.js';
import { NAMING_SHAPE } from '../rules/orders/buyer-naming.js';
import {
  trustedAgenciesFromWire,
  trustedAgenciesProblem,
  trustedAgenciesToWire,
} from '../rules/orders/sellers.js';
import { type PlacementRefusal, refuse } from './placement-check.js';
import { rulesOf } from './placement-entry.js';

export interface Maintenance {
  readonly on: boolean;
  /** If true, lost replicas are replaced even during maintenance. */
  readonly repairs: boolean;
  readonly reason: string;
  readonly sinceMs: number;
  readonly caller: string;
}

export interface PlacementSettings {
  readonly maintenance: Maintenance;
  readonly disconnectedAfterMs: number;
  readonly downAfterMs: number;
  /**
   * The maximum number of concurrent operators (scheduled changes to groups). The operators that drain or decommission a node are
   * not counted.
   */
  readonly operatorsMax: number;
  /** The maximum number of replicas that one node receives concurrently. Each needs a snapshot. */
  readonly arrivingMax: number;
  /** The maximum number of replicas that are moved off one node concurrently. */
  readonly leavingMax: number;
  /** How many of the `operatorsMax` slots are reserved for repairs. */
  readonly repairsMax: number;
  /** The maximum number of concurrent leadership transfers to and from one node. */
  readonly transfersMax: number;
  readonly splitCommandsPerSecond: number;
  /** How long a group's load must stay above `splitCommandsPerSecond` before it is split. */
  readonly splitAfterMs: number;
  /** Two nodes are not rebalanced if their numbers of replicas or leaders differ by at most this percentage, or by at most one. */
  readonly balancePercent: number;
  readonly sales: SalesMode;
  /** Present once an operator or a cluster file has chosen the sales mode `open`. Otherwise a notification service ends that mode. */
  readonly isOpenChosen?: true;
  /** Present only while a continuous backup is expected, so that the row is otherwise identical to that of older versions. */
  readonly backup?: { readonly expected: true };
  /** The agencies that may sell without a payment. A cluster without this list trusts none. */
  readonly trustedAgencies?: readonly string[];
  /** The fingerprint of the settings with which gateways name buyers. It is absent until a gateway has recorded one. */
  readonly buyerNaming?: string;
}

const NO_MAINTENANCE: Maintenance = { on: false, repairs: false, reason: '', sinceMs: 0, caller: '' };

export const DEFAULT_SETTINGS: PlacementSettings = {
  maintenance: NO_MAINTENANCE,
  disconnectedAfterMs: 20_000,
  downAfterMs: 30 * 60_000,
  operatorsMax: 256,
  arrivingMax: 4,
  leavingMax: 8,
  repairsMax: 64,
  transfersMax: 8,
  splitCommandsPerSecond: 2_500,
  splitAfterMs: 60_000,
  balancePercent: 5,
  sales: 'open',
};

type NumericSetting = Exclude<
  keyof PlacementSettings,
  'maintenance' | 'sales' | 'isOpenChosen' | 'backup' | 'trustedAgencies' | 'buyerNaming'
>;

/** The minimum and maximum of each numeric setting. */
const BOUNDS: Readonly<Record<NumericSetting, readonly [number, number]>> = {
  disconnectedAfterMs: [1_000, 10 * 60_000],
  downAfterMs: [5_000, 7 * 24 * 3_600_000],
  operatorsMax: [1, 8_192],
  arrivingMax: [1, 256],
  leavingMax: [1, 256],
  repairsMax: [1, 4_096],
  transfersMax: [1, 1_024],
  splitCommandsPerSecond: [1, 10_000_000],
  splitAfterMs: [1_000, 24 * 3_600_000],
  balancePercent: [1, 50],
};
const NUMERIC_SETTINGS: readonly NumericSetting[] = [
  'disconnectedAfterMs',
  'downAfterMs',
  'operatorsMax',
  'arrivingMax',
  'leavingMax',
  'repairsMax',
  'transfersMax',
  'splitCommandsPerSecond',
  'splitAfterMs',
  'balancePercent',
];
const REASON_LENGTH_MAX = 512;

/** Returns the settings of a sales mode that an entry of this format chooses. */
export const chosenMode = (
  sales: SalesMode,
  format: number,
): Pick<PlacementSettings, 'sales' | 'isOpenChosen'> => ({
  sales,
  ...(sales === 'open' && rulesOf(format).recordsOpenMode && { isOpenChosen: true }),
});

export const hasChosenMode = ({ sales, isOpenChosen }: PlacementSettings): boolean =>
  sales !== 'open' || isOpenChosen === true;

/** Validates and applies a change of the settings. A field that is absent or 0 in `asked` keeps its value. */
export function changedSettings(
  held: PlacementSettings,
  asked: pb.PlacementSettings,
  by: { readonly timeMs: number; readonly caller: string; readonly format: number },
): PlacementSettings | PlacementRefusal {
  let after = held;
  for (const name of NUMERIC_SETTINGS) {
    const value = asked[name];
    const [least, most] = BOUNDS[name];
    if (value === 0) continue;
    if (!Number.isInteger(value) || value < least || value > most)
      return refuse('INVALID_REQUEST', `${name} of ${value} is not within ${least} to ${most}`);
    if (value !== after[name]) after = { ...after, [name]: value };
  }
  if (after.downAfterMs <= after.disconnectedAfterMs)
    return refuse(
      'INVALID_REQUEST',
      `a node cannot count as down after ${after.downAfterMs} ms when it counts as disconnected only after ${after.disconnectedAfterMs} ms: give a longer downAfterMs`,
    );
  const sales = asked.sales;
  if (sales !== 0) {
    const mode = salesFromWire(sales);
    if (salesToWire(mode) !== sales)
      return refuse('INVALID_REQUEST', `sales mode ${sales} is not one of ${SALES_MODES.join(', ')}`);
    const { isOpenChosen, ...rest } = after;
    const chosen = chosenMode(mode, by.format);
    if (mode !== after.sales || chosen.isOpenChosen !== isOpenChosen) after = { ...rest, ...chosen };
  }
  const { backup, ...withoutBackup } = after;
  if (asked.backup != null && (asked.backup.expected === true) !== (backup !== undefined))
    after = backup === undefined ? { ...after, backup: { expected: true } } : withoutBackup;
  const trusted = trustedAgenciesFromWire(asked.trustedAgencies);
  const problem = trusted && trustedAgenciesProblem(trusted.trustedAgencies);
  if (problem !== undefined) return refuse('INVALID_REQUEST', problem);
  if (trusted && trusted.trustedAgencies.join(' ') !== after.trustedAgencies?.join(' '))
    after = { ...after, ...trusted };
  const buyerNaming = rulesOf(by.format).recordsBuyerNaming ? asked.buyerNaming : '';
  if (buyerNaming && !NAMING_SHAPE.test(buyerNaming))
    return refuse(
      'INVALID_REQUEST',
      'the fingerprint is not four groups of eight hexadecimal digits: copy it from the log of a gateway',
    );
  if (buyerNaming && buyerNaming !== after.buyerNaming) after = { ...after, buyerNaming };
  const requested = asked.maintenance;
  if (requested == null) return after;
  const reason = requested.reason;
  if (reason.length > REASON_LENGTH_MAX)
    return refuse(
      'INVALID_REQUEST',
      `the maintenance reason may have at most ${REASON_LENGTH_MAX} characters`,
    );
  const on = requested.on;
  const repairs = on && requested.repairs;
  const same = held.maintenance;
  if (same.on === on && same.repairs === repairs && (same.reason === reason || !on)) return after;
  const sinceMs = same.on === on ? same.sinceMs : by.timeMs;
  const maintenance = on ? { on, repairs, reason, sinceMs, caller: by.caller } : NO_MAINTENANCE;
  return { ...after, maintenance };
}

export function settingsToWire(settings: PlacementSettings): pb.PlacementSettings {
  const { trustedAgencies, maintenance, sales, isOpenChosen, buyerNaming = '', ...rest } = settings;
  return {
    ...rest,
    buyerNaming,
    maintenance: { ...maintenance },
    sales: salesToWire(sales),
    ...trustedAgenciesToWire(trustedAgencies),
  };
}

/**
 * Returns the settings as they are stored. The sales mode `open` is stored as 0 unless it was chosen, so that the row is identical to
 * the one that an older railkv version writes.
 */
export function settingsToRow(settings: PlacementSettings): pb.PlacementSettings.$Properties {
  const wire = settingsToWire(settings);
  return hasChosenMode(settings) ? wire : { ...wire, sales: 0 };
}

/** Decodes the stored settings. A setting that is missing, because an older version wrote the row, gets its default. */
export function settingsFromWire(wire: pb.PlacementSettings): PlacementSettings {
  const maintenance = {
    on: wire.maintenance?.on ?? false,
    repairs: wire.maintenance?.repairs ?? false,
    reason: wire.maintenance?.reason ?? '',
    sinceMs: wire.maintenance?.sinceMs ?? 0,
    caller: wire.maintenance?.caller ?? '',
  };
  let settings: PlacementSettings = {
    ...DEFAULT_SETTINGS,
    maintenance,
    sales: salesFromWire(wire.sales),
    ...(wire.sales === salesToWire('open') && { isOpenChosen: true }),
    ...trustedAgenciesFromWire(wire.trustedAgencies),
    ...(wire.buyerNaming && { buyerNaming: wire.buyerNaming }),
  };
  for (const name of NUMERIC_SETTINGS) {
    const value = wire[name];
    if (value !== 0) settings = { ...settings, [name]: value };
  }
  return wire.backup?.expected === true ? { ...settings, backup: { expected: true } } : settings;
}
