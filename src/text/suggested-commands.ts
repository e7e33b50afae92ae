/**
 * Finds the railkv commands in the advice that accompanies an error or a problem, such as `start it: railkv serve --node n2; if
 * it is running, read its log`.
 */
import { COMMAND_START, QUOTED_WORD } from './shell-word.js';

export interface Passage {
  readonly text: string;
  readonly isCommand: boolean;
}

/** A word that a shell takes literally. A comma belongs to it only if more of the word follows, as in `n1,n2`. */
const PLAIN_WORD = /(?:[\p{L}\p{M}\p{N}_@%+=:./-]|,(?![\s;)]|$))+/u;
const CLAUSE_END = /(?=$|[;,)](?:[\s;,)]|$)|\n| \()/;
/** In `the log of railkv services`, the words name a running process, which the reader must not start again. */
const NO_MENTION = /(?<! of )/;
const COMMAND = new RegExp(
  `${NO_MENTION.source}${COMMAND_START.source}${PLAIN_WORD.source}(?: (?:${QUOTED_WORD.source}|${PLAIN_WORD.source}))*${CLAUSE_END.source}`,
  'gu',
);
/**
 * Matches prose that only begins like a command. A real command has at most three plain words between `railkv` and its options: a
 * command group, a subcommand and one argument.
 */
const SENTENCE = /^railkv(?: [a-z][a-z-]*){4}/;

/**
 * Splits `text` into prose and commands. A command consists only of literal and quoted words, so pasting it into a shell runs railkv
 * and nothing else, whatever data the text contains.
 */
export function splitCommands(text: string): Passage[] {
  const passages: Passage[] = [];
  let at = 0;
  for (const { 0: command, index } of text.matchAll(COMMAND)) {
    if (SENTENCE.test(command)) continue;
    passages.push({ text: text.slice(at, index), isCommand: false }, { text: command, isCommand: true });
    at = index + command.length;
  }
  return [...passages, { text: text.slice(at), isCommand: false }].filter((passage) => passage.text !== '');
}
