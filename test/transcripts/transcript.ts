/** Runs a transcript and compares its output with its file. */
import type { Dialect } from './interpreter/dialect.js';
import { Interpreter } from './interpreter/interpreter.js';
import { type Directive, parseScript, renderScript } from './interpreter/script.js';

export interface Step {
  readonly directive: Directive;
  readonly actual: string;
  readonly same: boolean;
}

export interface Transcript {
  readonly steps: readonly Step[];
  /** The text of the file, with the actual outputs in place of the expected ones. */
  readonly recorded: string;
}

export interface Options {
  readonly dialect: Dialect;
  /** Whether to ignore log lines (DEBUG, INFO, WARN and ERROR) in the comparison. */
  readonly ignoreLogLines: boolean;
}

export function runTranscript(text: string, { dialect, ignoreLogLines }: Options): Transcript {
  const { directives, tail } = parseScript(text);
  const interpreter = new Interpreter(dialect);
  const shape = ignoreLogLines ? withoutLogLines : (output: string) => output;
  const steps = directives.map((directive): Step => {
    const actual = interpreter.run(directive);
    return { directive, actual, same: shape(actual) === shape(directive.expected) };
  });
  const outputs = steps.map(({ actual }) => actual);
  return { steps, recorded: renderScript(directives, outputs, tail) };
}

/** Removes the log lines from an output. If nothing else remains, the result is `ok`. */
export function withoutLogLines(output: string): string {
  const kept = output.split('\n').filter((line) => !/^\s*(DEBUG|INFO|WARN|ERROR) /.test(line));
  const text = kept.join('\n').trimEnd();
  return text === '' ? 'ok' : text;
}
