/**
 * The test hosts, and the faults of the network between them. A host is a network namespace with its own /etc, /opt, /var/lib,
 * /var/backups and /usr/local/bin. This process is the host `admin`. It runs in namespaces of its own (see main.ts), so no host has a
 * route to anything but the other hosts, and the machine's own network and files stay unchanged.
 */
import { execFile, execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { watch } from '../cluster/faults/command-line.js';
import { projectRoot } from '../cluster/project-root.js';

/** The last byte of each host's address, as in docs/deploy.md. */
const NUMBERS = { m1: 1, m2: 2, m3: 3, m4: 4, s1: 7, s2: 8, w1: 11, admin: 21 } as const;
export type Host = keyof typeof NUMBERS;
export const HOSTS = Object.keys(NUMBERS) as Host[];

export const ipOf = (host: Host): string => `10.78.0.${NUMBERS[host]}`;
export const hostAt = (address: string): Host | undefined =>
  HOSTS.find((host) => address.startsWith(`${ipOf(host)}:`));

/** Everything that a host needs from the machine is mounted here, because the hosts' own directories hide the original paths. */
const LAB = '/run/lab';
export const CHECKOUT = `${LAB}/checkout`;
export const OLDER_CHECKOUT = `${LAB}/older`;
const OWN_DIRECTORIES = ['/etc', '/opt', '/var/lib', '/var/backups', '/usr/local/bin'];
const SYSTEM_FILES = [
  'passwd',
  'group',
  'login.defs',
  'nsswitch.conf',
  'hosts',
  'alternatives',
  'ld.so.cache',
];
const SCRIPT_S_MAX = 300;

/** Returns the path under which this process finds a host's file. */
export const pathOn = (host: Host, ...path: string[]): string => join(LAB, 'hosts', host, ...path);

export function bind(from: string, to: string): void {
  execFileSync('mount', ['--bind', from, to]);
}

const enter = (host: Host): string[] => (host === 'admin' ? [] : [`--net=/run/netns/${host}`]);
export const ip = (options: readonly string[], commands: string): unknown =>
  execFileSync('ip', [...options, '-batch', '-'], { input: `${commands}\n` });

/** @param folder The folder for the hosts' files and logs. */
export async function createHosts(folder: string, older: string | undefined): Promise<void> {
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'mode=755', 'lab', '/run']);
  // Node.js may load libraries from its installation, so the hosts get all of it.
  const runtime = join(process.execPath, '../..');
  const mounts = {
    [`${LAB}/runtime`]: runtime,
    [CHECKOUT]: projectRoot,
    [`${LAB}/hosts`]: folder,
    ...(older && { [OLDER_CHECKOUT]: older }),
  };
  for (const [to, from] of Object.entries(mounts)) {
    mkdirSync(to, { recursive: true });
    bind(from, to);
  }
  symlinkSync(join(LAB, 'runtime', relative(runtime, process.execPath)), `${LAB}/node`);
  // A bridge without a hardware address of its own borrows a port's, which changes when a case moves that port.
  ip(
    [],
    `link set lo up\nlink add name switch address 02:00:00:00:00:21 up type bridge\naddress add ${ipOf('admin')}/24 dev switch`,
  );
  for (const host of HOSTS) {
    wipe(host);
    if (host === 'admin') continue;
    ip([], `netns add ${host}\nlink add to-${host} up master switch type veth peer name eth0 netns ${host}`);
    ip(['-n', host], `link set lo up\naddress add ${ipOf(host)}/24 dev eth0\nlink set eth0 up`);
  }
  await heal();
}

/** Gives a host an empty disk. Its logs stay. */
export function wipe(host: Host): void {
  for (const directory of [...OWN_DIRECTORIES, 'home/railkv']) {
    const path = pathOn(host, directory);
    // The files are only moved aside, because deleting an installed package would block the load, which runs in this process.
    if (existsSync(path)) renameSync(path, mkdtempSync(pathOn(host, 'wiped-')));
    mkdirSync(path, { recursive: true });
  }
  for (const path of SYSTEM_FILES.map((name) => `/etc/${name}`).filter(existsSync))
    cpSync(path, pathOn(host, path), { recursive: true, verbatimSymlinks: true });
  if (process.env['LAB_NO_PROGRAM']) linkProgram(host, CHECKOUT);
}

/** Makes the host's railkv command that of a checkout. */
export function linkProgram(host: Host, checkout: string): void {
  const command = pathOn(host, '/usr/local/bin/railkv');
  rmSync(command, { force: true });
  writeFileSync(command, `#!/bin/sh\nexec node ${checkout}/dist/src/cli/main.js "$@"\n`, { mode: 0o755 });
}

/** Makes the host's railkv command a link again, as an installation with the program leaves it. */
export function relinkProgram(host: Host): void {
  if (process.env['LAB_NO_PROGRAM']) {
    linkProgram(host, CHECKOUT);
    return;
  }
  rmSync(pathOn(host, '/usr/local/bin/railkv'));
  symlinkSync('/opt/railkv/dist/src/cli/main.js', pathOn(host, '/usr/local/bin/railkv'));
}

/** The id of process 1 of each host that has been booted as a container. */
export const containers = new Map<Host, string>();

/**
 * Runs a shell script as root in the host's home directory, and returns its standard output.
 * @throws Error if the script fails
 */
export async function runOn(host: Host, script: string): Promise<string> {
  const mounts = OWN_DIRECTORIES.filter(existsSync).map((to) => `mount --bind ${pathOn(host, to)} ${to}`);
  const home = pathOn(host, 'home');
  const env = {
    HOME: home,
    PATH: `${CHECKOUT}/test/hosts/stand-ins:${LAB}:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin`,
    RAILKV_SYSTEMCTL: 'systemctl',
    LAB_HOSTS: `${LAB}/hosts`,
    LAB_CHECKOUT: CHECKOUT,
  };
  const shell = (first: readonly string[]): string[] => [
    'timeout',
    String(SCRIPT_S_MAX),
    'sh',
    '-ec',
    [...first, script].join('\n'),
  ];
  const init = containers.get(host);
  const ran = await (init === undefined
    ? watch('nsenter', [...enter(host), 'unshare', '--mount', ...shell(mounts)], { cwd: home, env })
    : watch('nsenter', ['--all', `--target=${init}`, ...shell(['cd'])], {
        cwd: home,
        env: { HOME: '/root', PATH: '/usr/local/bin:/usr/bin:/usr/sbin' },
      })
  ).ended;
  writeFileSync(`${LAB}/hosts/commands.log`, `--- ${host}\n${script}\n${ran.out}${ran.err}`, { flag: 'a' });
  if (ran.code === 0) return ran.out;
  throw new Error(
    `this failed on ${host} with code ${ran.code}:\n${script}\n${`${ran.out}${ran.err}`.slice(-1_500)}`,
  );
}

/** Returns the id of the process that the stand-in for systemd has started for a unit. */
export const pidOf = (host: Host, unit: string): number =>
  Number(readFileSync(pathOn(host, 'home', `${unit}.service.pid`), 'utf8'));

async function network(host: Host, ...command: string[]): Promise<string> {
  return (await promisify(execFile)('nsenter', [...enter(host), ...command])).stdout;
}

/** Packets are dropped where they arrive, so that the sender gets no error, as on a real network. */
async function dropAt(host: Host, match: string): Promise<void> {
  await network(host, 'nft', `add rule ip lab faults ${match} drop`);
}

export async function heal(): Promise<void> {
  const rules =
    'flush ruleset; add table ip lab; add chain ip lab faults { type filter hook input priority 0; }';
  await Promise.all(HOSTS.map((host) => network(host, 'nft', rules)));
}

/** Loses the packets of one direction, optionally only those to one port. */
export async function drop(from: readonly Host[], to: readonly Host[], port?: number): Promise<void> {
  const match = `ip saddr { ${from.map(ipOf).join()} }${port === undefined ? '' : ` tcp dport ${port}`}`;
  await Promise.all(to.map((host) => dropAt(host, match)));
}

/** Loses the packets of both directions. */
export async function sever(some: readonly Host[], others: readonly Host[]): Promise<void> {
  await Promise.all([drop(some, others), drop(others, some)]);
}

export async function vanish(...hosts: Host[]): Promise<void> {
  await Promise.all(
    hosts.map((host) =>
      sever(
        [host],
        HOSTS.filter((other) => other !== host),
      ),
    ),
  );
}

export async function losePackets(percent: number): Promise<void> {
  await Promise.all(HOSTS.map((host) => dropAt(host, `iif != lo numgen random mod 100 < ${percent}`)));
}

/** Loses all further packets of the open connections, as a firewall does that has lost its table. */
export async function forgetConnections(): Promise<void> {
  const forgetAt = async (host: Host): Promise<void> => {
    const sockets = await network(host, 'ss', '-Htn4', 'state', 'established');
    const flows = [...sockets.matchAll(/[\d.]+:(\d+) +([\d.]+):(\d+)/g)].map(
      ([, port, peer, peerPort]) => `${peer} . ${peerPort} . ${port}`,
    );
    if (flows.length > 0)
      await dropAt(host, `iif != lo ip saddr . tcp sport . tcp dport { ${flows.join()} }`);
  };
  await Promise.all(HOSTS.map(forgetAt));
}

/** Sends the new connections from a host to a port of another host to `relayPort` on `admin` instead, until `heal`. */
export async function divert(from: Host, to: Host, port: number, relayPort: number): Promise<void> {
  const chain = 'add chain ip lab diverted { type nat hook output priority -100; }';
  const rule = `ip daddr ${ipOf(to)} tcp dport ${port} dnat to ${ipOf('admin')}:${relayPort}`;
  await network(from, 'nft', `${chain}; add rule ip lab diverted ${rule}`);
}
