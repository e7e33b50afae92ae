/**
 * Lets a node detect that its parent `railkv start` has exited or was killed. The node's standard input is a pipe from the
 * parent, which then closes.
 */

export const PARENT_PIPE_ENV = 'RAILKV_PARENT_PIPE';

/** Calls `gone` when the parent closes this process's standard input. Does nothing unless `railkv start` spawned this process. */
export function onParentGone(gone: () => void): void {
  if (process.env[PARENT_PIPE_ENV] !== '1') return;
  process.stdin.once('end', gone);
  process.stdin.once('error', gone);
  process.stdin.resume();
  // The pipe alone must not keep a stopped node alive.
  if ('unref' in process.stdin && typeof process.stdin.unref === 'function') process.stdin.unref();
}
