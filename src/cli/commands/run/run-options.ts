/** The options with which a command names one run. `findRun` resolves their values. */
import type { Command } from 'commander';

export interface RunValues {
  readonly train: string;
  readonly date: string;
  readonly line?: string;
}

/** Adds `--train`, `--date` and `--line`. */
export function runOptions(command: Command): Command {
  return command
    .requiredOption('--train <number>', 'train number')
    .requiredOption('--date <date>', 'date on which the train begins its journey')
    .option('--line <line>', 'the line (default: search all lines)');
}

/** Collects the values of an option that may be given several times. */
export const repeated = (value: string, earlier: readonly string[] = []): readonly string[] => [
  ...earlier,
  value,
];
