/** The hooks with which a simulator controls the memory disk: when operations complete, which fail, and what survives a crash. */

export interface DiskOperation {
  readonly kind: 'read' | 'write' | 'clear' | 'fileRead' | 'fileWrite' | 'open' | 'close' | 'remove';
  /** 'log', 'state', or a file's name. */
  readonly target: string;
  readonly sync: boolean;
  readonly bytes: number;
}

export interface MemoryDiskHooks {
  /** Called when an operation starts. Call `complete` once, later. Only then does the operation take effect and resolve. */
  schedule(operation: DiskOperation, complete: () => void): void;
  /** Returns an error to fail the operation when it completes. A failed write has no effect. */
  fail?(operation: DiskOperation): Error | undefined;
  /** Called when an operation fails with ENOSPC because the disk is full. */
  full?(operation: DiskOperation): void;
  /** Decides how many of a database's `count` unsynced writes survive a crash, oldest first. */
  survivingWrites?(target: string, count: number): number;
  /** Decides how many leading bytes of a file write in progress survive a crash. */
  survivingBytes?(target: string, bytes: number): number;
}

/** The default hooks: operations complete promptly, nothing fails, and a crash keeps exactly the synced writes. */
export const PROMPT_HOOKS: MemoryDiskHooks = {
  schedule(_operation, complete) {
    void Promise.resolve().then(complete);
  },
};

export class DiskError extends Error {
  override readonly name = 'DiskError';
  constructor(
    readonly code: 'ENOSPC' | 'EIO' | 'EMFILE',
    message: string,
    /** Whether the operation took effect despite the error, as a failed sync may have. */
    readonly kept = false,
  ) {
    super(`${code}: ${message}`);
  }
}
