/** What a leader with nothing left to do knows of the other copies, as far as it matters for whether its group may be quiesced. */
import type { Hearing } from '../../../raft/quiescence.js';
import { CAUGHT_UP_ENTRIES } from './caught-up.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/** Whose node is dead for long is no reason to stay awake: its return wakes the group (waking.ts), and so does a message. One
 *  that is still to come to a node that lives says nothing when it could: it has to be spoken to. */
export function hearingOf(
  { members, group }: HostedReplica,
  idleTicks: number,
  { liveness, config }: ReplicaNode,
): Hearing {
  return {
    isSilent: (id) => {
      const node = members.get(id)?.node;
      return node === undefined || liveness.isAway(node, group);
    },
    leavesSilent: idleTicks >= config.limits.quiesceDeadTicks,
  };
}

/** A sleeper would not hear that it is worked off, nor know who can take over. */
export function hearsOfBacklog({ backlogs }: HostedReplica, hearing: Hearing): boolean {
  for (const [id, unapplied] of backlogs)
    if (unapplied > CAUGHT_UP_ENTRIES && !hearing.isSilent(id)) return true;
  return false;
}
