/** The options with which a command names one run. `findRun` resolves their values. */
import type { Command } from '@commander-js/extra-typings';
import { SERVICE_DATE_HELP } from '../../dates.js';
import { type OptionsOf, optionGroup } from '../../options.js';

export type RunFlags = OptionsOf<typeof runOptions>;

/** Adds `--train`, `--date` and `--line`. */
export const runOptions = optionGroup((command: Command) =>
  command
    .requiredOption('--train <number>', 'train number, id or display name')
    .requiredOption('--date <date>', SERVICE_DATE_HELP)
    .option('--line <line>', 'the line (default: search all lines)'),
);
