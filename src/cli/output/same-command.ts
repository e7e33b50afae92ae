/** Rebuilds the command line that the user typed, with some option values replaced, for example to fetch the next page. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { shellWord } from '../../text/shell-word.js';

/** @param change The new option values, by their names in `opts()`. */
export function sameCommand(command: CommandUnknownOpts, change: Readonly<Record<string, string>>): string {
  const names: string[] = [];
  for (let each: CommandUnknownOpts | null = command; each !== null; each = each.parent)
    names.unshift(each.name());
  const options = command.options.flatMap((option): string[] => {
    const name = option.attributeName();
    const typed = command.getOptionValueSource(name) === 'cli' ? command.getOptionValue(name) : undefined;
    const value = change[name] ?? typed;
    const flag = option.long ?? option.short ?? '';
    if (value === undefined) return [];
    return typeof value === 'boolean'
      ? [flag]
      : [flag, ...[value].flat().map((each) => shellWord(String(each)))];
  });
  return [...names, ...command.args.map(shellWord), ...options].join(' ');
}
