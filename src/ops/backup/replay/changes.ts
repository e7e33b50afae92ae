/**
 * Summarises log entries for an operator who chooses a restore point. It reads the commands without applying them, so a command that was
 * rejected or repeated counts too.
 */

import { commandPlainKey } from '../../../proto/commands.js';
import { pb } from '../../../proto/index.js';
import { isServiceKey, PLACEMENT_GROUP } from '../../../proto/keys.js';
import { savedPassengersKey } from '../../../railway/services/orders/buyers/saved-passengers.js';
import { runPath } from '../../../rules/trains/run-path.js';
import { decodePlacementEntry } from '../../../shard/placement-entry.js';
import { decodeCommandEntry } from '../../../store/tickets/commands/command-entry.js';
import { BASE_REQUEST_KEY, isBackupKey } from '../backup-keys.js';

export interface Counts {
  /** The commands that change orders, runs, plain keys, lines, fares or waiting rooms. */
  writes: number;
  purchases: number;
  /** The number of published runs. */
  published: number;
  /** The deletions of applications' keys outside transactions, such as those of a prefix. */
  deleted: number;
  baseRequests: number;
}

export interface Changes extends Counts {
  /** Runs, as LINE/TRAIN/DATE. */
  readonly amended: string[];
  readonly cancelled: string[];
  /** The names of buyers. */
  readonly erased: string[];
}

/** Every erasure deletes the buyer's key with this prefix, and nothing else does. */
const ERASED_PREFIX = savedPassengersKey('');

export function changesOf(log: pb.GroupLog): Changes {
  const changes: Changes = {
    writes: 0,
    purchases: 0,
    published: 0,
    deleted: 0,
    baseRequests: 0,
    amended: [],
    cancelled: [],
    erased: [],
  };
  for (const { type, data } of log.entries) {
    if (type === pb.EntryType.ENTRY_TYPE_CONF_CHANGE || !data.length) continue;
    if (log.group === PLACEMENT_GROUP) {
      const command = decodePlacementEntry(data)?.command;
      if (command?.registerLines || command?.recordFares || command?.changeRoom) changes.writes += 1;
      continue;
    }
    for (const { command } of decodeCommandEntry(data)?.commands ?? []) if (command) count(changes, command);
  }
  return changes;
}

const onlyReads = ({ getOutcome, kvTxn }: pb.Command): boolean =>
  kvTxn ? [...kvTxn.success, ...kvTxn.failure].every(({ get }) => get) : Boolean(getOutcome);

function count(changes: Changes, command: pb.Command): void {
  const { purchase, publish, amend, kvDelete, kvDeletePage } = command;
  for (const key of kvDeletePage?.keys ?? []) count(changes, new pb.Command({ kvDelete: { key } }));
  if (kvDeletePage) return;
  const key = commandPlainKey(command) ?? '';
  if (key === BASE_REQUEST_KEY) changes.baseRequests += 1;
  if (isBackupKey(key) || onlyReads(command)) return;
  changes.writes += 1;
  if (kvDelete && !isServiceKey(key)) changes.deleted += 1;
  if (purchase) changes.purchases += 1;
  if (publish) changes.published += 1;
  if (amend?.run) changes[amend.cancel ? 'cancelled' : 'amended'].push(runPath(amend.run));
  if (kvDelete?.key?.startsWith(ERASED_PREFIX)) changes.erased.push(kvDelete.key.slice(ERASED_PREFIX.length));
}
