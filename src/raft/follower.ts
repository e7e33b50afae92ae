/** How a follower handles the appends, heartbeats and snapshots that its leader sends (Raft figures 2 and 13). */

import { fail } from '../env/invariant.js';
import { isMember } from './conf-change.js';
import type { Message, SnapshotMetadata } from './message.js';
import * as outgoing from './outgoing.js';
import type { Raft } from './raft.js';

export function handleAppend(raft: Raft, message: Message): void {
  const { log } = raft;
  if (message.index < log.committed) {
    raft.sendWhenDurable(outgoing.appResp(message.from, raft.id, raft.term, log.committed));
    return;
  }
  const last = log.maybeAppend(message.index, message.logTerm, message.entries, message.commit);
  if (last !== undefined) {
    // Acknowledge only up to the end of this message, because later entries in this log may differ from the leader's. Suppose
    // that B has entries 5 and 6 of term 1, and that A leads term 2 with the same entry 5 but its own entry 6. An append that
    // ends at entry 5 matches. If B acknowledged its last index, A would count B for an entry 6 that only A has.
    raft.sendWhenDurable(outgoing.appResp(message.from, raft.id, raft.term, last));
    return;
  }
  // Reject the append, with a hint at the last index where the two logs may match. Terms never decrease along a log, so the
  // leader's entries up to `message.index` have terms of at most `message.logTerm`. The hint therefore skips our entries with a
  // higher term, because they cannot match.
  const hint = log.findConflictByTerm(Math.min(message.index, log.lastIndex), message.logTerm);
  raft.sendWhenDurable(outgoing.appReject(message.from, raft.id, raft.term, message.index, hint));
}

export function handleHeartbeat(raft: Raft, message: Message): void {
  raft.log.commitTo(message.commit);
  raft.forwardedReads.onHeartbeat();
  // This response need not wait for a disk write. It only states that this replica had seen no higher term when the heartbeat
  // arrived, and that stays true even if the replica restarts.
  raft.send(outgoing.heartbeatResp(message.from, raft.id, raft.term, message.readPosition));
}

export function handleSnapshot(raft: Raft, message: Message): void {
  const { snapshot } = message;
  if (snapshot === undefined) {
    raft.trace({ kind: 'messageIgnored', message, why: 'it contains no snapshot metadata' });
    return;
  }
  const index = restore(raft, snapshot) ? raft.log.lastIndex : raft.log.committed;
  raft.sendWhenDurable(outgoing.appResp(message.from, raft.id, raft.term, index));
}

/** @returns true if the snapshot replaces the log, false if it is ignored */
function restore(raft: Raft, snapshot: SnapshotMetadata): boolean {
  const { log } = raft;
  const { index, term, configuration } = snapshot;
  if (index <= log.committed) return ignore(raft, index, 'it is not ahead of the commit index');
  if (raft.role !== 'follower') fail('a replica that is not a follower tried to restore a snapshot');
  if (!isMember(configuration, raft.id)) {
    return ignore(raft, index, 'this replica is not in its configuration');
  }
  if (log.matches(index, term)) {
    // The log already has every entry that the snapshot covers, so it is enough to advance the commit index.
    log.commitTo(index);
    return ignore(raft, index, 'the log already contains its last entry');
  }
  log.restore(snapshot);
  raft.tracker.switchTo(configuration, log.lastIndex + 1);
  raft.trace({ kind: 'snapshotRestored', index, term });
  raft.trace({ kind: 'configuration', configuration });
  return true;
}

function ignore(raft: Raft, index: number, why: string): false {
  raft.trace({ kind: 'snapshotIgnored', index, why });
  return false;
}
