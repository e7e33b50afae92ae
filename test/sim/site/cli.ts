/** Runs the CLI in this process against a simulated cluster. Virtual time passes only while it waits for a call or pauses. */
import { runCli } from '../../../src/cli/program.js';
import { FakeTerminal } from '../../../src/cli/testing/fakes.js';
import type { RailkvClient } from '../../../src/client/index.js';
import type { Clock } from '../../../src/env/env.js';
import type { Cluster } from '../cluster.js';
import { dial } from '../connect-over.js';
import { TimeDriver } from '../time-driver.js';
import { NodeClock } from '../virtual-clock.js';

export interface Setup {
  /** The reply to a prompt. Without it, the input is not a terminal. */
  readonly answer?: string;
  readonly clock?: Clock;
  readonly env?: Record<string, string>;
  readonly driver?: TimeDriver;
  readonly caller?: string;
  /** A client that stays open. By default the command connects one of its own. */
  readonly client?: RailkvClient;
  readonly connect?: () => Promise<RailkvClient>;
  readonly alter?: (client: RailkvClient) => void;
}

export interface CliOutput {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** @param line The arguments, or a command line in which a `_` stands for a space within an argument. */
export async function runOn(
  cluster: Cluster,
  line: string | readonly string[],
  setup: Setup = {},
): Promise<CliOutput> {
  const { answer, env = {}, caller = 'orders', client, alter } = setup;
  const { clock = new NodeClock(cluster.time), driver = new TimeDriver(cluster.time) } = setup;
  const terminal = Object.assign(new FakeTerminal(), {
    inIsTty: answer !== undefined,
    answer,
    env,
    now: () => Math.floor(clock.wallMs()),
    pause: (ms: number) => driver.sleep(ms),
  });
  const connect = async (): Promise<RailkvClient> => {
    if (client !== undefined) return { ...driver.client(client), close: async () => {} };
    const own = await (setup.connect?.() ?? driver.drive(dial(cluster, caller)));
    alter?.(own);
    return driver.client(own);
  };
  const args = typeof line === 'string' ? line.split(' ').map((word) => word.replaceAll('_', ' ')) : line;
  const code = await runCli(args, {
    terminal,
    connect,
    defaultCaller: () => caller,
    version: 'sim',
    main: '',
  });
  if (/^ ?next:/m.test(terminal.stdout))
    throw new Error(`a next step is on standard output:\n${terminal.stdout}`);
  return { code, out: terminal.stdout, err: terminal.stderr };
}
