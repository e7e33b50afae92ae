/** The errors of input files. */

/** The base of every error that blames an input file. Its message names the file, and the CLI exits with 2. */
export class InputError extends Error {}

/** Reports all problems in a hand-written file, each with its position. */
export class FileError extends InputError {
  override readonly name = 'FileError';

  /** @param diagnostics One line for each problem, as `file:line: message` or `file:line:column: message`. */
  constructor(readonly diagnostics: readonly string[]) {
    super(diagnostics.join('\n'));
  }
}

/** How many problems of one file are reported. A wrong file can have one in each line, and each may take a search of the file. */
export const DIAGNOSTICS_MAX = 100;
