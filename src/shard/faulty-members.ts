/** Finds the faults of nodes that hold up a change of a group's members. The placement driver and the group's leader share these rules. */
import { type FaultRow, type Faulty, faultRowsOf } from '../rules/cluster/node-faults.js';

/** Returns the fault for which a node gets no replica, and its learners are not promoted. */
export const promotionFault = (condition: Faulty): FaultRow | undefined =>
  faultRowsOf(condition).find(({ receivesReplicas }) => !receivesReplicas);

export interface StoringVoter {
  readonly node: string;
  readonly condition: Faulty;
  /** A leader appends to its own log even on a full disk, and so does every replica of group 0. */
  readonly ignoresSpace: boolean;
}

/** Returns the reason with the next step, or '' if the faults leave at least `needed` voters that store entries. */
export function whyTooFewStore(voters: readonly StoringVoter[], needed: number): string {
  const stopped = voters.flatMap(({ node, condition, ignoresSpace }) => {
    const fault = faultRowsOf(condition).find(
      (row) => row.acknowledges === 'nothing' && !(ignoresSpace && row.votes),
    );
    return fault === undefined ? [] : [`${node} ${fault.phrase}`];
  });
  if (stopped.length === 0 || voters.length - stopped.length >= needed) return '';
  return `${needed} of ${voters.length} voters must store the change, and too many have stopped appending to their logs (${stopped.join(', ')}): fix those disks first, as railkv status advises`;
}
