/** The parts of the running program that start-up code needs. The CLI passes its own, and tests pass fakes. */
import type { ConnectOptions, RailkvClient, SecurityOptions } from '../../client/index.js';

export interface Launcher {
  readonly terminal: {
    readonly env: Readonly<Record<string, string | undefined>>;
    err(text: string): void;
    pause(ms: number): Promise<void>;
  };
  readonly connect: (options: ConnectOptions & SecurityOptions) => Promise<RailkvClient>;
  /** The caller's name if neither --as nor RAILKV_CALLER is set: the operating system's user name. */
  readonly defaultCaller: () => string;
  readonly version: string;
  /** The path of this program's entry point, which `start` runs again for each node. */
  readonly main: string;
}

/** The options that select a cluster and the credentials for it. */
export interface ConnectionValues {
  readonly cluster?: string;
  readonly config?: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly token?: string;
}
