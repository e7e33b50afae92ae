/** Connects the CLI to the real process: its arguments, streams and exit code. */

import { userInfo } from 'node:os';
import { connectGrpc } from '../client/grpc/connect.js';
import { PRIVATE_UMASK } from '../env/private-files.js';
import { versionAt } from '../ops/launch/package-root.js';
import { EXIT, type ExitCode } from '../proto/exit-codes.js';
import { exemptLoopbackFromProxy } from './loopback-proxy.js';
import { runCli } from './program.js';
import { processTerminal } from './terminal.js';

function defaultCaller(): string {
  try {
    return userInfo().username;
  } catch {
    return 'cli'; // a user without a name, as in some containers
  }
}

/** @param main The path of the program's entry point. */
export async function runThisProcess(main: string): Promise<void> {
  process.umask(PRIVATE_UMASK);
  // A closed pipe (`railkv ... | head`) is not an error, so the command keeps its exit code.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit();
    process.stderr.write(`error: standard output could not be written (${error.code})\n`);
    process.exit(EXIT.refused);
  });
  process.stderr.on('error', () => {}); // there is nowhere left to report this error

  exemptLoopbackFromProxy(process);
  const words = process.argv.slice(2);
  const host = {
    terminal: processTerminal(),
    connect: connectGrpc,
    defaultCaller,
    // Node replaces each byte that is not UTF-8 with U+FFFD, so two different keys could otherwise become the same key.
    garbled: words.find((word) => word.includes('\ufffd')),
    version: versionAt(main),
    main,
  };
  const ending = (code: ExitCode): void => {
    process.exitCode = code;
  };
  const exitCode = await runCli(words, host, ending);

  // Exit once all output is flushed. Pending connection attempts to unreachable machines would otherwise keep the process alive.
  process.stdout.write('', () => process.stderr.write('', () => process.exit(exitCode)));
}
