/** Runs the railkv command in the test's own process, because a new process spends seconds on loading its modules. */
import { dirname } from 'node:path';
import type { CliHost } from '../../../src/cli/host.js';
import { runCli } from '../../../src/cli/program.js';
import { processTerminal, type Terminal } from '../../../src/cli/terminal.js';
import { connectGrpc as connect } from '../../../src/client/grpc/connect.js';
import { versionAt } from '../../../src/ops/launch/package-root.js';
import { projectRoot } from '../project-root.js';
import { RAILKV, type RunOptions, type Said } from './command-line.js';

/** For commands that must succeed. A node that has just started first replays its log, which takes long on a busy machine. */
export const LONG_TIMEOUTS = { readTimeoutMs: 60_000, commandTimeoutMs: 60_000 };

/**
 * Calls with `cwd` must not overlap, because each changes the working directory. A command that serves, or that gets a signal, needs a
 * process of its own.
 */
export async function railkvInProcess(
  args: readonly string[],
  { cwd, env = {} }: Partial<Pick<RunOptions, 'cwd' | 'env'>>,
  defaults: Partial<typeof LONG_TIMEOUTS> = {},
): Promise<Said> {
  const out: Uint8Array[] = [];
  const err: string[] = [];
  const terminal: Terminal = {
    ...processTerminal(),
    out: (text) => void out.push(Buffer.from(text)),
    err: (text) => void err.push(String(text)),
    outIsTty: false,
    errIsTty: false,
    inIsTty: false,
    columns: undefined,
    env,
  };
  const host: CliHost = {
    terminal,
    connect: (options) => connect({ ...defaults, ...options }),
    defaultCaller: () => 'counter',
    version: versionAt(RAILKV),
    main: RAILKV,
  };
  if (cwd !== undefined) process.chdir(cwd);
  try {
    const code = await runCli(args, host);
    return { code, out: Buffer.concat(out).toString(), err: err.join('') };
  } finally {
    if (cwd !== undefined) process.chdir(projectRoot);
  }
}

/** Creates the data directories of a cluster file. It serves as `ClusterOptions.made`. */
export async function initInProcess(configPath: string): Promise<void> {
  const { code, err } = await railkvInProcess(['init', '--config', configPath], { cwd: dirname(configPath) });
  if (code !== 0) throw new Error(`railkv init failed: ${err}`);
}
