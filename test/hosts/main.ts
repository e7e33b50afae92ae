/**
 * `npm run hosts`: deploys railkv on test hosts by docs/deploy.md, and runs network faults and procedures on that one deployment.
 * The command starts itself again in new namespaces. The kernel removes them, with every host and process, however the command ends.
 */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { constants, cpus, loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { developmentCommand } from '../command-line.js';
import { eventually } from '../eventually.js';
import { targetsOption } from '../figures.js';
import { removeGroups } from './containers.js';
import { DISTANT_REPLICA } from './distant-replica.js';
import { createHosts, heal, pathOn } from './hosts.js';
import { NETWORK_CASES } from './network-cases.js';
import { DEPLOY, OLDER_CLIENTS, PROCEDURE_CASES } from './procedure-cases.js';
import { ISOLATED, missingRequirement, PATH } from './requirements.js';
import { ROTATION_CASES } from './rotation-cases.js';
import { awaitHealth } from './site.js';
import { bootMachines, SYSTEMD, UPGRADE_OLDER } from './systemd-cases.js';
import { THREE_SITES } from './three-sites.js';
import { type Case, type Session, Trial } from './trial.js';

interface Options {
  readonly older?: string;
  readonly systemd?: string;
  readonly program: boolean;
  readonly targets?: true;
  readonly keep?: true;
}

const CASES: readonly Case[] = [
  DEPLOY,
  ...NETWORK_CASES,
  THREE_SITES,
  OLDER_CLIENTS,
  ...ROTATION_CASES,
  ...PROCEDURE_CASES,
  DISTANT_REPLICA,
];
const LISTED = [...CASES, UPGRADE_OLDER, SYSTEMD];
const NAME_WIDTH = Math.max(...LISTED.map(({ name }) => name.length));
const DAY_MS = 86_400_000;

const command = developmentCommand('npm run hosts --')
  .description(
    'Deploy railkv on test hosts by docs/deploy.md, then break their network and run the procedures during a sale. It needs root.',
  )
  .argument('[cases...]', 'the cases to run after deploy, always in the order below (default: all)')
  .option(
    '--older <checkout>',
    'a built checkout of the previous release, for older-clients and upgrade-older',
  )
  .option(
    '--systemd <root>',
    'boot the hosts from this root file system, and run only the cases for a real systemd',
  )
  .option(
    '--no-program',
    'link the hosts to this checkout instead of packing and installing railkv, which is faster',
  )
  .addOption(targetsOption())
  .option('--keep', "keep the hosts' files and logs also if every case holds")
  .addHelpText(
    'after',
    `\nCases:\n${LISTED.map(({ name, summary }) => `  ${name.padEnd(NAME_WIDTH)}  ${summary}\n`).join('')}
Exit codes: 0 if every case holds, 1 if one does not, and 2 if nothing could run.`,
  )
  .parse();
const options = command.opts<Options>();
const older = options.older === undefined ? undefined : resolve(options.older);

function chooseCases(names: readonly string[]): Case[] {
  if (names.some((name) => name === SYSTEMD.name || name === UPGRADE_OLDER.name))
    command.error('error: select the cases for a real systemd with --systemd ROOT, and not by name');
  const unknown = names.find((name) => !CASES.some((each) => each.name === name));
  if (unknown !== undefined) command.error(`error: there is no case '${unknown}': --help lists the cases`);
  if (
    older === undefined
      ? names.includes(OLDER_CLIENTS.name)
      : !existsSync(join(older, 'dist/src/cli/main.js'))
  )
    command.error('error: --older must name a built checkout: run npm ci in a worktree of the older release');
  if (options.systemd !== undefined) {
    if (names.length > 0 || !options.program)
      command.error('error: --systemd takes neither cases nor --no-program');
    if (
      !existsSync(join(options.systemd, 'usr/bin/journalctl')) ||
      spawnSync('systemd-nspawn', ['--version']).status !== 0
    )
      command.error(
        'error: --systemd needs systemd-nspawn and a root file system with systemd: see test/README.md',
      );
    return [older === undefined ? DEPLOY : UPGRADE_OLDER, SYSTEMD];
  }
  if (names.length > 0) return CASES.filter((each) => each === DEPLOY || names.includes(each.name));
  if (options.targets) return [DEPLOY, ...NETWORK_CASES, THREE_SITES, DISTANT_REPLICA]; // The others have no figure.
  return CASES.filter((each) => each !== OLDER_CLIENTS || older !== undefined);
}

/** Runs this program again in its own namespaces, and returns its exit code. */
async function runIsolated(): Promise<number> {
  const missing = missingRequirement();
  if (missing !== undefined) command.error(`error: ${missing}`);
  const folder = mkdtempSync(join(tmpdir(), 'railkv-hosts-'));
  // The environment is new, so that no proxy or cluster of the caller's is used. The shell is process 1, and reaps the units' processes.
  const env = {
    PATH,
    LAB_FOLDER: folder,
    LAB_NO_PROGRAM: options.program ? '' : '1',
  };
  const shell = ['sh', '-c', 'umask 022; "$@"; exit $?', 'sh', process.execPath, ...process.argv.slice(1)];
  const child = spawn('setpriv', [...ISOLATED, ...shell], {
    env,
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
  });
  let interruption: number | undefined;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => {
      interruption = 128 + constants.signals[signal];
      child.kill('SIGKILL');
    });
  const [code] = (await once(child, 'exit')) as [number | null];
  if (options.systemd !== undefined)
    await eventually('the containers to end', () => {
      removeGroups(folder);
      return true;
    });
  if (options.keep || (code !== 0 && interruption === undefined))
    console.log(`The hosts' files and logs are in ${folder}`);
  else {
    console.error("Removing the hosts' files, which can take minutes.");
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  }
  return interruption ?? code ?? 1;
}

async function runCase(each: Case, session: Session): Promise<Trial> {
  const trial = new Trial(each.name, session);
  const startMs = Date.now();
  let checked = 'not checked';
  await trial.perform(each);
  await heal();
  await trial.run([
    () => trial.stopLoad(),
    async () => {
      if (each === DEPLOY && trial.failures.length > 0) return;
      await awaitHealth();
      checked = await trial.checkGuarantees();
    },
  ]);
  const duration = `${Math.round((Date.now() - startMs) / 1_000)} s, load average ${loadavg()[0]?.toFixed(1)}`;
  console.log(`${verdictOf(trial)}: ${each.name} (${checked}; ${duration})`);
  return trial;
}

const verdictOf = ({ failures }: Trial): string => (failures.length === 0 ? 'HOLDS' : 'FAULT');

async function runCases(cases: readonly Case[], folder: string): Promise<number> {
  await createHosts(folder, older);
  if (options.systemd !== undefined) await bootMachines(resolve(options.systemd), folder);
  process.chdir(pathOn('admin', 'home'));
  const date = new Date(Date.now() + 2 * DAY_MS).toISOString().slice(0, 10);
  const session: Session = {
    isTimed: options.targets === true,
    hasProgram: options.program,
    date,
    orders: [],
  };
  const trials: Trial[] = [];
  for (const [at, each] of cases.entries()) {
    console.log(`[${at + 1}/${cases.length}] ${each.name}: ${each.summary}`);
    const trial = await runCase(each, session);
    trials.push(trial);
    if (each === DEPLOY && trial.failures.length > 0) break;
  }
  console.log(`\n${'CASE'.padEnd(NAME_WIDTH)}  VERDICT  FIGURES`);
  for (const trial of trials)
    console.log(
      `${trial.name.padEnd(NAME_WIDTH)}  ${verdictOf(trial)}    ${trial.figures.join('; ')}`.trimEnd(),
    );
  const held = trials.filter(({ failures }) => failures.length === 0).length;
  console.log(
    `\n${held} of ${cases.length} cases hold, on ${cpus().length} cores${options.targets ? '' : '; the targets were not judged'}`,
  );
  if ((older ?? options.systemd) === undefined && command.args.length === 0 && !options.targets)
    console.log('The case older-clients did not run, because it needs --older.');
  return held === cases.length ? 0 : 1;
}

const cases = chooseCases(command.args);
// The isolated copy is a child of the shell that is process 1.
const folder = process.ppid === 1 ? process.env['LAB_FOLDER'] : undefined;
process.exit(await (folder === undefined ? runIsolated() : runCases(cases, folder)));
