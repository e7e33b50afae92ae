/** The interface through which a command registers itself and runs, and the formatting of examples in its help. */
import type { ExitCode } from '../proto/exit-codes.js';
import type { CliHost } from './host.js';
import { type Invocation, invoke, type Result } from './invocation.js';
import type { CliCommand } from './options.js';
import { repeatsOptions } from './output/pasteable.js';
import { wrap } from './output/table.js';

export interface Cli {
  readonly host: CliHost;
  /**
   * Calls `work`, which implements `command`, and records the exit code. If the hints that suggest a next command have to repeat
   * the user's options, `run` first loads the outlines of the other commands.
   * @param kind `changes` if the command may change the cluster, or `serves` if it runs a server. A `serves` command prints hints
   *   only after a failure, so the other commands are loaded only then.
   */
  run(
    command: CliCommand,
    kind: 'reads' | 'changes' | 'serves',
    work: (invocation: Invocation) => Promise<Result>,
  ): Promise<void>;
  /** Sets the exit code of a command that writes its own output. */
  finish(code: ExitCode): void;
}

/** The commands whose output, which a shell may redirect into a file, holds orders, contacts or a credential. */
const PRIVATE_OUTPUTS = [
  'cert token',
  'contact',
  'export',
  'kv export',
  'messages list',
  'order',
  'orders',
  'passengers',
  'payments differences',
  'payments ledger',
  'saved-passengers',
  'store dump',
];

function printsPrivateData(command: CliCommand): boolean {
  const names: string[] = [];
  for (let each: CliCommand | null = command; each?.parent; each = each.parent) names.unshift(each.name());
  return PRIVATE_OUTPUTS.some((start) => `${names.join(' ')} `.startsWith(`${start} `));
}

/**
 * @param addOthers Loads the outlines of all other commands. A next-step hint repeats the user's connection options (such as
 *   --cluster), so the CLI must know which of those options the suggested command accepts.
 */
export function makeCli(
  host: CliHost,
  finish: (code: ExitCode) => void,
  addOthers: () => Promise<void>,
): Cli {
  return {
    host,
    finish,
    async run(command, kind, work) {
      if (printsPrivateData(command)) host.terminal.makeOutputPrivate?.();
      const needsOthers = repeatsOptions(command);
      if (needsOthers && kind !== 'serves') await addOthers();
      const attempt = async (invocation: Invocation): Promise<Result> => {
        try {
          return await work(invocation);
        } catch (error) {
          if (needsOthers) await addOthers().catch(() => {}); // loading can fail if an upgrade replaced the files; keep the original error
          throw error;
        }
      };
      await invoke(host, command, kind === 'changes', attempt, finish);
    },
  };
}

/** Adds example command lines and notes below a command's help. The text is computed only when the help is shown. */
export function addExamples(command: CliCommand, lines: readonly string[], notes = ''): void {
  command.addHelpText('after', () => examples(lines, notes));
}

/** Formats example command lines, followed by wrapped notes. */
export function examples(lines: readonly string[], more: string): string {
  return `\nExamples:\n${lines.map((line) => `  $ ${line}\n`).join('')}${more === '' ? '' : `\n${flowing(more)}\n`}`;
}

const NOTE_WIDTH = 80;

/** Wraps notes to `NOTE_WIDTH`. An overlong line is joined with the next line first, unless either is indented. */
function flowing(text: string): string {
  const lines: string[] = [];
  for (const line of text.split('\n')) {
    const before = lines.at(-1) ?? '';
    const flows = before.length > NOTE_WIDTH && !before.startsWith(' ') && /^\S/.test(line);
    if (flows) lines[lines.length - 1] = `${before} ${line}`;
    else lines.push(line);
  }
  return lines
    .flatMap((line) => (line.length > NOTE_WIDTH && !line.startsWith(' ') ? wrap(line, NOTE_WIDTH) : [line]))
    .join('\n');
}
