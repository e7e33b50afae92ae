/**
 * Makes suggested commands ready to paste, by adding the cluster, caller and buyer options of the command that the user typed.
 *
 * Suggestions contain quoted data that other people chose, such as buyer names. Nothing here reads or changes quoted text, because
 * a quote that is inserted into a quoted word would end it, and the shell would run the rest.
 */
import type { CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { COMMAND_START, QUOTED_WORD, shellWord } from '../../text/shell-word.js';

/** The options that are copied from the user's command into suggested commands, by their names in commander's `opts()`. */
const REPEATED = ['cluster', 'config', 'ca', 'cert', 'key', 'token', 'as', 'buyer'] as const;
type Repeated = (typeof REPEATED)[number];

/** Whether the user typed any option in `REPEATED`. If so, the other commands must be loaded to find out which options they accept. */
export const repeatsOptions = (typed: CommandUnknownOpts): boolean => givenTo(typed).length > 0;

/** Adds the typed options to each command in `text`, such as `railkv group show 2`. */
export function pasteable(text: string, typed: CommandUnknownOpts): string {
  const given = givenTo(typed);
  const first = text.search(COMMAND_START);
  if (given.length === 0 || first < 0) return text;
  // Replace quoted words with filler of the same length, so that offsets stay valid. The text before the first command is
  // blanked, because it is prose, in which an apostrophe does not begin a quoted word.
  const masked =
    ' '.repeat(first) + text.slice(first).replace(QUOTED_WORD, (word) => '_'.repeat(word.length));
  const starts = [...masked.matchAll(COMMAND_START)].map(({ index }) => index);
  const commands = starts.map((start, at) => {
    const suggested = masked.slice(start, starts[at + 1]);
    const { command, end } = commandIn(suggested, rootOf(typed));
    const options = given.flatMap(({ name, value }) => {
      const flag = takes(command, name, suggested) ? optionOf(command, name)?.long : undefined;
      return flag == null || suggested.includes(` ${flag} `) ? [] : ` ${flag} ${shellWord(value)}`;
    });
    return `${text.slice(start, start + end)}${options.join('')}${text.slice(start + end, starts[at + 1])}`;
  });
  return `${text.slice(0, first)}${commands.join('')}`;
}

/**
 * Replaces the placeholder REFERENCE with the order that the user typed, if any.
 * @param fixed One of railkv's own texts. It must not contain any data, because data may contain the placeholder too.
 */
export function withTypedOrder(fixed: string, typed: CommandUnknownOpts): string {
  const reference = typed.args[typed.registeredArguments.findIndex((each) => each.name() === 'reference')];
  if (reference === undefined) return fixed;
  const buyer: unknown = typed.getOptionValue('buyer');
  const order = `${shellWord(reference)}${typeof buyer === 'string' ? ` --buyer ${shellWord(buyer)}` : ''}`;
  return fixed.split('REFERENCE').join(order);
}

function givenTo(typed: CommandUnknownOpts): { readonly name: Repeated; readonly value: string }[] {
  return REPEATED.flatMap((name) => {
    const option = optionOf(typed, name)?.attributeName() ?? '';
    const value: unknown = typed.getOptionValue(option);
    return typed.getOptionValueSource(option) === 'cli' && typeof value === 'string' ? [{ name, value }] : [];
  });
}

/** Finds the option that names the caller. It is not always `--as`, which is a date in the commands that import a feed. */
export const callerOption = ({ options }: CommandUnknownOpts): Option | undefined =>
  options.find(({ flags }) => flags === '--as <caller>' || flags === '--caller <caller>');

const optionOf = (command: CommandUnknownOpts, name: Repeated): Option | undefined =>
  name === 'as' ? callerOption(command) : command.options.find((option) => option.attributeName() === name);

/**
 * Whether the suggested command should get the option. Most options apply only to commands that connect to a cluster, but other
 * commands may accept --config too. A command with --data never gets --config, because it refers to a node that is not in any cluster
 * file.
 */
function takes(command: CommandUnknownOpts, name: Repeated, suggested: string): boolean {
  if (name === 'config') return !suggested.includes(' --data ');
  return optionOf(command, 'cluster') !== undefined;
}

function rootOf(command: CommandUnknownOpts): CommandUnknownOpts {
  return command.parent === null ? command : rootOf(command.parent);
}

/** Returns the subcommand named at the start of `text`, such as `railkv group show`, and the offset at which its name ends. */
function commandIn(
  text: string,
  root: CommandUnknownOpts,
): { readonly command: CommandUnknownOpts; readonly end: number } {
  let command = root;
  let end = root.name().length;
  for (;;) {
    const name = /^ ([a-z-]+)/.exec(text.slice(end))?.[1];
    const child = command.commands.find((each) => each.name() === name);
    if (name === undefined || child === undefined) return { command, end };
    command = child;
    end += name.length + 1;
  }
}
