/** Reports all problems in a hand-written file, each with its position. */
export class FileError extends Error {
  override readonly name = 'FileError';

  /** @param complaints One line for each problem, as `file:line: message` or `file:line:column: message`. */
  constructor(readonly complaints: readonly string[]) {
    super(complaints.join('\n'));
  }
}
