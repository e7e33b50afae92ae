/** Runs the CLI against a simulated cluster. */
import { runCli } from '../../src/cli/program.js';
import { FakeTerminal } from '../../src/cli/testing/fakes.js';
import type { RailkvClient } from '../../src/client/index.js';
import type { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';
import { NodeClock } from '../sim/virtual-clock.js';

export interface Setup {
  /** The reply to a prompt. Without it, the input is not a terminal. */
  readonly answer?: string;
  readonly clock?: NodeClock;
  readonly alter?: (client: RailkvClient) => void;
}

/** Runs a command line in virtual time. A `_` stands for a space within an argument. */
export async function runOn(
  cluster: Cluster,
  line: string,
  { answer, alter, clock = new NodeClock(cluster.time) }: Setup = {},
): Promise<{ code: number; out: string; err: string }> {
  const terminal = Object.assign(new FakeTerminal(), {
    inIsTty: answer !== undefined,
    answer,
    now: () => clock.wallMs(),
    pause: (ms: number) => new Promise<void>((resolve) => clock.after(ms, resolve)),
  });
  const client = await connect(cluster, 'orders');
  alter?.(client);
  const host = {
    terminal,
    connect: async () => client,
    defaultCaller: () => 'orders',
    version: '0',
    main: '',
  };
  const args = line.split(' ').map((word) => word.replaceAll('_', ' '));
  // The command is loaded first, because virtual time does not wait for an import.
  const code = await new Promise<number>((resolve, reject) => {
    const running = runCli(args, {
      ...host,
      connect: () => {
        setImmediate(() => void cluster.finish(running).catch(reject));
        return host.connect();
      },
    });
    running.then((exit) => setImmediate(resolve, exit), reject);
  });
  return { code, out: terminal.stdout, err: terminal.stderr };
}
