/** The options with which a command names one run. `findRun` resolves their values. */
import type { Command } from 'commander';
import { SERVICE_DATE_HELP } from '../../dates.js';

export interface RunValues {
  readonly train: string;
  readonly date: string;
  readonly line?: string;
}

/** Adds `--train`, `--date` and `--line`. */
export function runOptions(command: Command): Command {
  return command
    .requiredOption('--train <number>', 'train number, id or display name')
    .requiredOption('--date <date>', SERVICE_DATE_HELP)
    .option('--line <line>', 'the line (default: search all lines)');
}

/** Collects the values of an option that may be given several times. */
export const repeated = (value: string, earlier: readonly string[] = []): readonly string[] => [
  ...earlier,
  value,
];
