/**
 * The one place where the CLI's output is escaped, so that users' text cannot control a terminal, not even through a pipe or a log
 * file. Every string is escaped. A command that must write data or cursor movements unchanged passes bytes.
 */
import { escapeControlsInLines, escapeForTerminal } from '../../text/escape.js';
import type { Terminal } from '../terminal.js';
import { wantsColour } from './colour.js';

export function escaping(terminal: Terminal): Terminal {
  const escaper = (isTty: boolean): ((text: string) => string) =>
    wantsColour(isTty, terminal.env) ? escapeForTerminal : escapeControlsInLines;
  const [forOut, forErr] = [escaper(terminal.outIsTty), escaper(terminal.errIsTty)];
  return {
    out: (text) => terminal.out(typeof text === 'string' ? forOut(text) : text),
    err: (text) => terminal.err(typeof text === 'string' ? forErr(text) : text),
    ask: (question) => terminal.ask(forErr(question)),
    flush: async () => await terminal.flush?.(),
    makeOutputPrivate: () => terminal.makeOutputPrivate?.(),
    now: () => terminal.now(),
    pause: (ms) => terminal.pause(ms),
    readInput: (enough) => terminal.readInput(enough),
    outIsTty: terminal.outIsTty,
    errIsTty: terminal.errIsTty,
    inIsTty: terminal.inIsTty,
    columns: terminal.columns,
    env: terminal.env,
  };
}
