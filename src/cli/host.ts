/** The CLI's dependencies: a terminal, a way to connect to a cluster, and a default identity. Tests replace them with fakes. */
import type { ConnectOptions, RailkvClient, SecurityOptions } from '../client/index.js';
import type { Terminal } from './terminal.js';

export type Connect = (options: ConnectOptions & SecurityOptions) => Promise<RailkvClient>;

export interface CliHost {
  readonly terminal: Terminal;
  readonly connect: Connect;
  /** The caller's name if neither --as nor RAILKV_CALLER is set: the operating system's user name. */
  readonly defaultCaller: () => string;
  /** The first command-line argument that was not valid UTF-8, with U+FFFD in place of the invalid bytes. Undefined if all were valid. */
  readonly garbled?: string | undefined;
  readonly version: string;
  /** The path of this program's entry point, which `start` runs again for each node. */
  readonly main: string;
}
