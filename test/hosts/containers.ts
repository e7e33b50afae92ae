/** Boots test hosts as containers with a real systemd. It uses systemd-nspawn, for which the machine itself needs no systemd. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { basename, join } from 'node:path';

/** Returns the control groups of one run, one in each hierarchy that systemd uses. @param folder The run's unique folder. */
function groupsOf(folder: string): string[] {
  const mounts = readFileSync('/proc/mounts', 'utf8').matchAll(
    /^\S+ (\/sys\/fs\/cgroup\S*) (?:cgroup2|cgroup \S*name=systemd)/gm,
  );
  return [...mounts].map(([, path = '']) => join(path, basename(folder)));
}

/** Removes a run's control groups after its processes have ended. Unlike its namespaces, they would stay. */
export function removeGroups(folder: string): void {
  const remove = (path: string): void => {
    for (const entry of readdirSync(path, { withFileTypes: true }))
      if (entry.isDirectory()) remove(join(path, entry.name));
    rmdirSync(path);
  };
  for (const path of groupsOf(folder).filter(existsSync)) remove(path);
}

/**
 * Starts a container in the network namespace `name`. Its files are a layer over `base`, which stays unchanged.
 * @returns a function that returns the id of its process 1, or undefined while that is not systemd yet
 */
export function boot(name: string, base: string, folder: string): () => string | undefined {
  const own = (part: string): string => join(folder, name, part);
  for (const part of ['root', 'changes', 'work']) mkdirSync(own(part));
  execFileSync('mount', [
    '-t',
    'overlay',
    '-o',
    `lowerdir=${base},upperdir=${own('changes')},workdir=${own('work')}`,
    name,
    own('root'),
  ]);
  // Each systemd manages the control group in which it finds itself, so each needs its own.
  const groups = groupsOf(folder).map((path) => join(path, name));
  for (const path of groups) mkdirSync(path, { recursive: true });
  const script = [...groups.map((path) => `echo $$ > ${path}/cgroup.procs`), 'exec systemd-nspawn "$@"'].join(
    '\n',
  );
  const options = [
    '--boot',
    `--machine=${name}`,
    `--directory=${own('root')}`,
    `--network-namespace-path=/run/netns/${name}`,
    `--bind=${own('home')}:/root`,
    `--bind-ro=${process.execPath}:/usr/bin/node`,
    '--keep-unit',
    '--register=no',
    '--link-journal=no',
    '--resolv-conf=off',
    '--console=passive',
  ];
  const log = openSync(own('boot.log'), 'a');
  const { pid } = spawn('sh', ['-ec', script, 'sh', ...options], { stdio: ['ignore', log, log] });
  const isInit = (candidate: string): boolean => {
    try {
      return new RegExp(`^\\d+ \\(systemd\\) . ${pid} `).test(
        readFileSync(`/proc/${candidate}/stat`, 'utf8'),
      );
    } catch {
      return false; // The entry is not a process, or the process has exited.
    }
  };
  return () => readdirSync('/proc').find(isInit);
}
