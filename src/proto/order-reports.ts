/**
 * Identifies the commands with which services record a payment, a refund result or a notification. They are idempotent, because
 * the order records whether each was applied. They therefore have no request id, and GetOutcome does not apply to them.
 */
import { COMMANDS, kindOf } from './commands.js';
import type { pb } from './index.js';

/**
 * The `failure` value of a `Told` command (which records a notification's result) if the buyer has no contact details. Unlike other
 * failures, it needs no manual action.
 */
export const NO_CONTACT = 'nobody to tell';

interface Report {
  readonly order?: pb.OrderRef | null;
}

export function reportOf(command: pb.Command.$Properties): Report | undefined {
  const kind = kindOf(command);
  return kind !== undefined && COMMANDS[kind].retry === 'withoutId' ? (command[kind] as Report) : undefined;
}

/** The maximum length of the note with which an operator closes a failed refund or a payment difference. */
export const NOTE_LENGTH_MAX = 200;
