/** The next step of a group change, as plan-change.ts and plan-split.ts decide it. */
import type { Reason } from '../../../proto/errors.js';
import type { GroupId, ReplicaId } from '../../../raft/ids.js';
import type { ConfChange } from '../../../raft/message.js';
import type { Member } from '../../../store/state/group-meta.js';

export interface Refused {
  readonly kind: 'refused';
  readonly reason: Reason;
  readonly message: string;
}

export type Step =
  | { readonly kind: 'done' }
  | Refused
  | {
      readonly kind: 'propose';
      readonly changes: ConfChange['changes'];
      readonly added: readonly Member[];
      /** 0 leaves the ack quorum unchanged. */
      readonly ackQuorum: number;
      readonly doing: string;
    }
  | { readonly kind: 'transferLeader'; readonly to: ReplicaId; readonly doing: string }
  | { readonly kind: 'splitGroup'; readonly key: Uint8Array; readonly child: GroupId; readonly doing: string }
  | { readonly kind: 'wait'; readonly doing: string };

/** An entry that changes the members or the ack quorum, before it has been checked. */
export type Decision = Omit<Extract<Step, { kind: 'propose' }>, 'kind'>;

export const refuse = (reason: Reason, message: string): Refused => ({ kind: 'refused', reason, message });
export const wait = (doing: string): Step => ({ kind: 'wait', doing });
