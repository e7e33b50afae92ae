/**
 * `railkv completion`: prints shell scripts that complete commands, options and their values. The script runs `railkv complete --
 * WORDS...` on each Tab, so its suggestions always match the installed version.
 */

import assert from 'node:assert';
import completions from '@bomb.sh/tab/commander';
import type { Command } from '@commander-js/extra-typings';
import { Command as UntypedCommand } from 'commander';
import { addExamples } from '../cli.js';

const NOTES = `To enable completion permanently, add the line to ~/.bashrc or ~/.zshrc. bash needs the package bash-completion. The script runs railkv
on each Tab, so railkv must be on the PATH, and you do not need to regenerate the script after an upgrade.`;

/** Must be called after all other commands are added, because it completes only the commands that exist by then. */
export function addCompletion(program: Command): void {
  assert(program instanceof UntypedCommand); // The library asks for commander's own type of the same class.
  completions(program, { completionCommandName: 'completion' });
  for (const command of program.commands) {
    if (command.name() === 'completion') {
      command.description('Print a script that completes railkv commands in your shell.');
      addExamples(
        command,
        [
          'railkv completion fish > ~/.config/fish/completions/railkv.fish',
          'source <(railkv completion bash)',
          'source <(railkv completion zsh)',
        ],
        NOTES,
      );
    }
    if (command.name() === 'complete') {
      command.description('Print the completions of a partial command line. Used by the completion scripts.');
      addExamples(command, ['railkv complete -- group sh']);
    }
  }
}
