/** Reports all problems in a hand-written file, each with its position. */
export class FileError extends Error {
  override readonly name = 'FileError';

  /** @param diagnostics One line for each problem, as `file:line: message` or `file:line:column: message`. */
  constructor(readonly diagnostics: readonly string[]) {
    super(diagnostics.join('\n'));
  }
}
