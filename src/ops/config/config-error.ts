/** The error for an invalid cluster.yaml. Each diagnostic gives its location (file:line:column and key path) and the remedy. */
import { InputError } from '../../text/file-error.js';

export interface Diagnostic {
  readonly file: string;
  /** Lines and columns are numbered from 1. */
  readonly line: number;
  readonly column: number;
  /** The key path, such as `nodes.2.peer`. It is empty for an error about the whole file. */
  readonly path: string;
  readonly message: string;
}

function formatDiagnostic({ file, line, column, path, message }: Diagnostic): string {
  return `${file}:${line}:${column} ${path === '' ? '' : `${path}: `}${message}`;
}

export class ConfigError extends InputError {
  override readonly name = 'ConfigError';

  constructor(readonly diagnostics: readonly Diagnostic[]) {
    super(diagnostics.map(formatDiagnostic).join('\n'));
  }
}
