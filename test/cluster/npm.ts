/** Packs and installs packages with npm, within limits that let a test survive a stalled download or name it. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { watch } from './faults/command-line.js';

/** By default npm waits five minutes for a response, three times, which is as long as a slow test may take. */
const SETTINGS = {
  npm_config_fetch_timeout: '60000',
  npm_config_fetch_retries: '4',
  npm_config_fetch_retry_mintimeout: '1000',
  npm_config_fetch_retry_maxtimeout: '5000',
  npm_config_loglevel: 'http',
};

/** Two runs fit into the timeout of a slow test. */
const RUN_MS_MAX = 400_000;
const LOG_LINES_SHOWN = 40;

/** npm does not repeat a request whose response breaks off. */
const NETWORK_FAULT = /^npm error code (E\w*TIMED?OUT|ECONNRESET|FETCH_ERROR|E50[234])$/m;

class TransientFailure extends Error {}

async function npm(cwd: string, ...args: string[]): Promise<string> {
  const { child, ended } = watch('npm', args, { cwd, env: SETTINGS, detached: true });
  let hasTimedOut = false;
  const timer = setTimeout(() => {
    hasTimedOut = true;
    // The whole group is killed, because npm's children would keep its output open.
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  }, RUN_MS_MAX);
  const { code, out, err } = await ended.finally(() => clearTimeout(timer));
  if (code === 0) return out;
  const log = (out + err).split('\n').slice(-LOG_LINES_SHOWN).join('\n');
  if (hasTimedOut)
    throw new TransientFailure(`npm ${args.join(' ')} did not end within ${RUN_MS_MAX} ms:\n${log}`);
  const Failure = NETWORK_FAULT.test(err) ? TransientFailure : Error;
  throw new Failure(`npm ${args.join(' ')} ended with ${code ?? child.signalCode}:\n${log}`);
}

/** Packs the package in `source` into `folder`, and returns the path of the tarball. */
export async function pack(source: string, folder: string, ...flags: string[]): Promise<string> {
  const output = await npm(source, 'pack', '--pack-destination', folder, ...flags);
  return join(folder, output.trim().split('\n').at(-1) ?? '');
}

/** Installs packages into a new project. It starts again once if npm hangs or the network fails, but not after any other error. */
export async function install(project: string, ...args: string[]): Promise<void> {
  const attempt = (): Promise<string> => {
    mkdirSync(project, { recursive: true });
    writeFileSync(join(project, 'package.json'), '{}');
    return npm(project, 'install', '--no-audit', '--no-fund', '--prefer-offline', ...args);
  };
  await attempt().catch((error: unknown) => {
    if (!(error instanceof TransientFailure)) throw error;
    process.stderr.write(`${error.message}\nThe installation starts again.\n`);
    rmSync(join(project, 'node_modules'), { recursive: true, force: true });
    return attempt();
  });
}
