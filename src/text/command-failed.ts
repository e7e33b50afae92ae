/** The error for a failure that is reported to the user with a reason and a next step. */
import type { ExitCode } from '../proto/exit-codes.js';

/** An error raised by a command, optionally with its own next step and exit code. */
export class CommandFailed extends Error {
  override readonly name = 'CommandFailed';
  constructor(
    readonly reason: string,
    message: string,
    readonly details: {
      readonly exitCode?: ExitCode;
      readonly next?: string;
      readonly metadata?: Readonly<Record<string, string>>;
      readonly cause?: unknown;
    } = {},
  ) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
  }
}
