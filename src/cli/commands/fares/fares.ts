/** `railkv fares`: groups the subcommands that show fare files and check them against the timetable. */
import type { Command } from '@commander-js/extra-typings';
import type { Cli } from '../../cli.js';
import { addCheck } from './check.js';
import { addShow } from './show.js';

export function addFares(parent: Command, cli: Cli): void {
  const fares = parent
    .command('fares')
    .description('Check fare files against the timetable, or show how they are read.');
  addCheck(fares, cli);
  addShow(fares, cli);
}
