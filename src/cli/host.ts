/** The CLI's dependencies: a terminal, a way to connect to a cluster, and a default identity. Tests replace them with fakes. */
import type { Launcher } from '../ops/launch/launcher.js';
import type { Terminal } from './terminal.js';

export type Connect = Launcher['connect'];

export interface CliHost extends Launcher {
  readonly terminal: Terminal;
  /** The first command-line argument that was not valid UTF-8, with U+FFFD in place of the invalid bytes. Undefined if all were valid. */
  readonly garbled?: string | undefined;
}
