/**
 * Identifies the commands and fields that the log entry format CORRECTIONS_ENTRY_FORMAT introduced. The leader rejects them below
 * the cluster level `corrections`, and replicas remove them from entries of older formats.
 */
import type { pb } from '../../../proto/index.js';

interface Correction {
  /** Describes the use of the feature, for the error that names the required level. */
  readonly what: string;
  isIn(command: pb.Command.$Properties): boolean;
  /** Removes the fields that older versions do not know. A command that loses its body is invalid, as it is for them. */
  drop(command: pb.Command.$Properties): void;
}

const CORRECTIONS: readonly Correction[] = [
  {
    what: 'the command closes a failed refund',
    isIn: ({ moneyBack }) => !!moneyBack?.note,
    drop: ({ moneyBack }) => void Object.assign(moneyBack ?? {}, { note: '' }),
  },
  {
    what: 'the command suspends or resumes a run',
    isIn: ({ suspend }) => !!suspend,
    drop: (command) => void delete command.suspend,
  },
  {
    what: 'the command backdates an amendment',
    isIn: ({ amend }) => !!amend?.backdatedVersion,
    drop: ({ amend }) => void delete amend?.backdatedVersion,
  },
];

/** Describes why the command needs CORRECTIONS_ENTRY_FORMAT, or returns undefined if it does not. */
export function correctionIn(command: pb.Command.$Properties): string | undefined {
  return command.purchase ? undefined : CORRECTIONS.find((each) => each.isIn(command))?.what;
}

/** Makes this version interpret the command as older versions do. */
export function dropCorrections(command: pb.Command.$Properties): void {
  for (const each of CORRECTIONS) if (each.isIn(command)) each.drop(command);
}
