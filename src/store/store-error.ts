/**
 * The errors of the store. The messages of DAMAGED, UNUSABLE and the identity errors include the next step. There is no code for
 * a failed write, because that ends the process (see `Fatal`).
 */

export type StoreErrorCode =
  | 'NOT_FOUND' // no such database or directory
  | 'DAMAGED' // the data is corrupt
  | 'UNUSABLE' // the operating system refuses access to a file or directory, whose data may be intact
  | 'WRONG_CLUSTER'
  | 'WRONG_NODE'
  | 'NEWER_FORMAT'
  | 'OLD_COPY' // the directory was restored from an old image: peers have seen a later incarnation
  | 'ALREADY_EXISTS'
  | 'LOCKED' // another process has it open
  | 'CLOSED'; // the replica was removed, split or replaced meanwhile

export class StoreError extends Error {
  override readonly name = 'StoreError';
  constructor(
    readonly code: StoreErrorCode,
    message: string,
    options?: { cause?: unknown },
  ) {
    super(message, options);
  }
}

/** Whether the error, or one of its causes, reports a full disk or a used-up quota. LevelDB states that only in its message. */
export const isOutOfSpace = (error: unknown): boolean =>
  error instanceof Error &&
  (/ENOSPC|EDQUOT|no space left on device|quota exceeded/i.test(error.message) || isOutOfSpace(error.cause));
