/** The exit codes, as documented in docs/cli.md. Scripts depend on them, so a number never changes its meaning. */
import { ERRORS, type Reason } from './errors.js';

export const EXIT = {
  /** Success. */
  ok: 0,
  /** The request was refused or failed permanently. Retrying gives the same result. */
  refused: 1,
  /** The command line, an input file or the configuration is invalid. No request was sent to the cluster. */
  usage: 2,
  /** The change may or may not have been applied. It is safe to retry only with the same request id. */
  unknown: 3,
  /** Nothing was changed, because the cluster was unreachable or temporarily unavailable. Retry later. */
  unavailable: 4,
  /** A check such as `status`, `config diff` or `store audit` completed and found a problem. */
  attention: 5,
  /** `serve`: this node was removed from its cluster, and must not be started again. */
  removed: 6,
  /** A bug in railkv. */
  internal: 70,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** @param changes Whether the command may have changed something. A read never has an unknown outcome. */
export function exitCodeOfReason(reason: Reason, changes: boolean): ExitCode {
  if (reason === 'DEADLINE_EXCEEDED') return EXIT.unavailable;
  switch (ERRORS[reason].retry) {
    case 'never':
      return EXIT.refused;
    case 'elsewhere':
    case 'later':
      return EXIT.unavailable;
    case 'same-id':
      return changes ? EXIT.unknown : EXIT.unavailable;
  }
}
