/** Makes suggested commands ready to paste, by adding the cluster and caller options of the command that the user typed. */
import type { Command, Option } from 'commander';
import { shellWord } from '../../text/shell-word.js';

/** The options that are copied from the user's command into suggested commands, by their names in commander's `opts()`. */
const REPEATED = ['cluster', 'config', 'ca', 'cert', 'key', 'token', 'as'] as const;
type Repeated = (typeof REPEATED)[number];

/** Whether the user typed any option in `REPEATED`. If so, the other commands must be loaded to find out which options they accept. */
export const repeatsOptions = (typed: Command): boolean => givenTo(typed).length > 0;

/**
 * Adds the typed options to each command in `text`, such as `railkv group show 2`, and replaces REFERENCE with the typed order
 * reference.
 */
export function pasteable(text: string, typed: Command): string {
  return repeated(
    text.replaceAll(/\bREFERENCE\b/g, (word) => typedOrder(typed) ?? word),
    typed,
  );
}

function typedOrder(typed: Command): string | undefined {
  const reference = typed.args[typed.registeredArguments.findIndex((each) => each.name() === 'reference')];
  const buyer: unknown = typed.getOptionValue('buyer');
  if (reference === undefined) return undefined;
  return `${shellWord(reference)}${typeof buyer === 'string' ? ` --buyer ${shellWord(buyer)}` : ''}`;
}

function givenTo(typed: Command): { readonly name: Repeated; readonly value: string }[] {
  return REPEATED.flatMap((name) => {
    const option = optionOf(typed, name)?.attributeName() ?? '';
    const value: unknown = typed.getOptionValue(option);
    return typed.getOptionValueSource(option) === 'cli' && typeof value === 'string' ? [{ name, value }] : [];
  });
}

function repeated(text: string, typed: Command): string {
  const given = givenTo(typed);
  if (given.length === 0) return text;
  const root = rootOf(typed);
  const repeat = (suggested: string): string => {
    const { command, end } = commandIn(suggested, root);
    const options = given.flatMap(({ name, value }) => {
      const flag = takes(command, name, suggested) ? optionOf(command, name)?.long : undefined;
      return flag == null || suggested.includes(` ${flag} `) ? [] : ` ${flag} ${shellWord(value)}`;
    });
    return `${suggested.slice(0, end)}${options.join('')}${suggested.slice(end)}`;
  };
  return text
    .split(/(?=\brailkv )/)
    .map((part) => (part.startsWith('railkv ') ? repeat(part) : part))
    .join('');
}

/** Finds a command's option by name. For `as`, it prefers `--caller`, because a command that has both uses `--as` for another purpose. */
const optionOf = ({ options }: Command, name: Repeated): Option | undefined =>
  (name === 'as' ? options.find((option) => option.attributeName() === 'caller') : undefined) ??
  options.find((option) => option.attributeName() === name);

/**
 * Whether the suggested command should get the option. Most options apply only to commands that connect to a cluster, but other
 * commands may accept --config too. A command with --data never gets --config, because it refers to a node that is not in any cluster
 * file.
 */
function takes(command: Command, name: Repeated, suggested: string): boolean {
  if (name === 'config') return !suggested.includes(' --data ');
  return optionOf(command, 'cluster') !== undefined;
}

function rootOf(command: Command): Command {
  return command.parent === null ? command : rootOf(command.parent);
}

/** Returns the subcommand named at the start of `text`, such as `railkv group show`, and the offset at which its name ends. */
function commandIn(text: string, root: Command): { readonly command: Command; readonly end: number } {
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
