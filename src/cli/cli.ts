/** What a command file needs to add itself to the program. */
import type { Command } from 'commander';
import type { ExitCode } from './exit-codes.js';
import type { CliHost } from './host.js';
import { type Invocation, invoke, type Result } from './invocation.js';
import { repeatsOptions } from './output/pasteable.js';
import { wrap } from './output/table.js';

export interface Cli {
  readonly host: CliHost;
  /** Runs the work of `command` and keeps its exit code.
   *  @param kind whether it may change something in the cluster; what `serves` suggests other commands only when it fails */
  run(
    command: Command,
    kind: 'reads' | 'changes' | 'serves',
    work: (invocation: Invocation) => Promise<Result>,
  ): Promise<void>;
  /** Sets the exit code of a command that writes its own output. */
  finish(code: ExitCode): void;
}

/** @param addOthers loads the commands that were not asked for */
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
          if (needsOthers) await addOthers().catch(() => {}); // railkv may have been replaced on disk meanwhile
          throw error;
        }
      };
      await invoke(host, command, kind === 'changes', attempt, finish);
    },
  };
}

/** Text under a command's help: what people type, and notes whose long lines are broken. Made when the help is shown. */
export function examples(lines: readonly string[], more = ''): () => string {
  return () =>
    `\nExamples:\n${lines.map((line) => `  $ ${line}\n`).join('')}${more === '' ? '' : `\n${flowing(more)}\n`}`;
}

const NOTE_WIDTH = 80;

/** A line that is too long flows into the next, unless that is indented. */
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
