/** The rule that keeps the sale of a recovered group from resuming on one disk. */
import { RailkvError } from '../../proto/errors.js';

/** A cluster whose default is 1 has chosen that risk. */
export const isSingleCopy = (ackQuorum: number, defaultAckQuorum: number): boolean =>
  ackQuorum === 1 && defaultAckQuorum > 1;

/** @param groups Such as `group 2`. */
export const singleCopyFault = (groups: string): string =>
  `the ack quorum of ${groups} is still 1, so one lost disk would lose new sales`;

export const singleCopyRefusal = (group: number): RailkvError =>
  new RailkvError(
    'ACK_QUORUM_INVALID',
    `the sale stays stopped, because ${singleCopyFault(`group ${group}`)}: replace the lost nodes and repeat the call, or pass singleCopy (railkv payments resume-sales --single-copy)`,
  );
