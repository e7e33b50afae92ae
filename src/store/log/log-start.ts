/**
 * Starts the log of a group whose rows already exist: after a creation, split or snapshot install, or during recovery from a
 * crash in one.
 */
import type { GroupId, ReplicaId } from '../../raft/ids.js';
import type { HardState } from '../../raft/message.js';
import type { Position } from '../state/group-state.js';
import type { StateStore } from '../state/state-store.js';
import type { GroupRecord } from './log-layout.js';
import type { LogStore } from './log-store.js';

/** The hard state of a log that starts at `position`. An existing term and vote are kept, so that the replica cannot vote twice. */
function hardStateAt(position: Position, given: GroupRecord | undefined): HardState {
  const kept = given !== undefined && given.hardState.term >= position.term;
  return {
    term: kept ? given.hardState.term : position.term,
    vote: kept ? given.hardState.vote : 0,
    commit: Math.max(position.index, given?.hardState.commit ?? 0),
  };
}

/** Resets the group's log to the applied position of its rows. Resolves once that is durable. */
export function startLog(
  log: LogStore,
  state: StateStore,
  group: GroupId,
  replica: ReplicaId,
  at: Position,
): Promise<void> {
  const given = log.has(group) ? log.group(group).record : undefined;
  return new Promise((resolve) => {
    log.submit({
      group,
      replica,
      hardState: hardStateAt(at, given),
      entries: [],
      reset: at,
      done: () => {
        state.announce(group);
        resolve();
      },
    });
  });
}
