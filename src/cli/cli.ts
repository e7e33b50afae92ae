/** The interface through which a command registers itself and runs, and the formatting of examples in its help. */
import type { Command } from 'commander';
import type { ExitCode } from '../proto/exit-codes.js';
import type { CliHost } from './host.js';
import { type Invocation, invoke, type Result } from './invocation.js';
import { repeatsOptions } from './output/pasteable.js';
import { wrap } from './output/table.js';

export interface Cli {
  readonly host: CliHost;
  /**
   * Runs the work of `command` and records its exit code.
   * @param kind Whether the command may change the cluster. A command of kind `serves` suggests other commands only when it
   *   fails, so their code is loaded only then.
   */
  run(
    command: Command,
    kind: 'reads' | 'changes' | 'serves',
    work: (invocation: Invocation) => Promise<Result>,
  ): Promise<void>;
  /** Sets the exit code of a command that writes its own output. */
  finish(code: ExitCode): void;
}

/** @param addOthers Loads the commands other than the one being run. Suggestions need them to know which options they accept. */
export function makeCli(
  host: CliHost,
  finish: (code: ExitCode) => void,
  addOthers: () => Promise<void>,
): Cli {
  return {
    host,
    finish,
    async run(command, kind, work) {
      const needsOthers = repeatsOptions(command);
      if (needsOthers && kind !== 'serves') await addOthers();
      const attempt = async (invocation: Invocation): Promise<Result> => {
        try {
          return await work(invocation);
        } catch (error) {
          if (needsOthers) await addOthers().catch(() => {}); // an upgrade may have replaced the files since this process started
          throw error;
        }
      };
      await invoke(host, command, kind === 'changes', attempt, finish);
    },
  };
}

/** Builds the text below a command's help: example command lines, then wrapped notes. It is computed only when the help is shown. */
export function examples(lines: readonly string[], more = ''): () => string {
  return () =>
    `\nExamples:\n${lines.map((line) => `  $ ${line}\n`).join('')}${more === '' ? '' : `\n${flowing(more)}\n`}`;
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
