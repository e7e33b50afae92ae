/**
 * Summarises log entries for an operator who chooses a restore point. It reads the commands without applying them, so a command that was
 * rejected or repeated counts too.
 */

import { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { savedPassengersKey } from '../../../railway/services/orders/saved-passengers.js';
import { decodeCommandEntry } from '../../../store/tickets/commands/command-entry.js';

export interface Changes {
  purchases: number;
  /** The number of published runs. */
  published: number;
  /** Runs, as LINE/TRAIN/DATE. */
  readonly amended: string[];
  readonly cancelled: string[];
  /** The names of buyers. */
  readonly erased: string[];
}

/** Every erasure deletes the buyer's key with this prefix, and nothing else does. */
const ERASED_PREFIX = savedPassengersKey('');

export function changesOf(log: pb.GroupLog): Changes {
  const changes: Changes = { purchases: 0, published: 0, amended: [], cancelled: [], erased: [] };
  if (log.group === PLACEMENT_GROUP) return changes;
  for (const { type, data } of log.entries) {
    if (type === pb.EntryType.ENTRY_TYPE_CONF_CHANGE || !data?.length) continue;
    for (const { command } of decodeCommandEntry(data)?.commands ?? []) if (command) count(changes, command);
  }
  return changes;
}

function count(changes: Changes, { purchase, publish, amend, kvDelete }: pb.Command.$Properties): void {
  if (purchase) changes.purchases += 1;
  if (publish) changes.published += 1;
  if (amend?.run)
    changes[amend.cancel ? 'cancelled' : 'amended'].push(
      `${amend.run.line}/${amend.run.train}/${amend.run.date}`,
    );
  if (kvDelete?.key?.startsWith(ERASED_PREFIX)) changes.erased.push(kvDelete.key.slice(ERASED_PREFIX.length));
}
