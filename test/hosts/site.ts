/** The deployment on the test hosts, as its operator sees it on `admin`: the manual's procedures, the railkv command and the SDK. */

import { existsSync, readFileSync } from 'node:fs';
import { connectGrpc as connect } from '../../src/client/grpc/connect.js';
import type { RailkvClient } from '../../src/client/index.js';
import type { Said } from '../cluster/faults/command-line.js';
import { railkvInProcess } from '../cluster/faults/in-process.js';
import { eventually } from '../eventually.js';
import { codeBlocks, readPage } from '../markdown.js';
import { HOSTS, type Host, hostAt, ipOf, pathOn, runOn } from './hosts.js';

export const BANK = `http://${ipOf('s1')}:7600`;
export const AUTHORITY = 'site/authority';

export const adminFile = (path: string): string => readFileSync(pathOn('admin', 'home', path), 'utf8');
export const clientCa = (): string => adminFile('site/operator/certs/client-ca.crt');
export const isDeployed = (host: Host): boolean => existsSync(pathOn('admin', 'home/site/machines', host));

export interface Step {
  readonly hosts: readonly Host[];
  readonly script: string;
}

/** Returns the shell blocks under a heading of docs/deploy.md. The first line of a block names its hosts. */
export function stepsOf(heading: string, page = readPage('docs/deploy.md')): Step[] {
  const section = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`docs/deploy.md has no section '${heading}'`);
  return codeBlocks(section).map(({ code }) => {
    const names = /^# on (.+)/.exec(code)?.[1]?.split(' ') ?? [];
    const hosts = names.flatMap((name) => HOSTS.filter((host) => host === name));
    if (hosts.length === 0 || hosts.length < names.length)
      throw new Error(`this block names no test hosts:\n${code}`);
    return { hosts, script: code };
  });
}

/** Runs each step on its hosts in turn, except on those that are not in the cluster file. `around` wraps each run. */
export async function follow(
  steps: readonly Step[],
  around = (run: () => Promise<unknown>, _host: Host): Promise<unknown> => run(),
): Promise<void> {
  for (const { hosts, script } of steps)
    for (const host of hosts)
      if (host === 'admin' || isDeployed(host)) await around(() => runOn(host, script), host);
}

/** Applies a change of the cluster file or of a secret to some hosts. */
export async function redeploy(hosts: readonly Host[], options = ''): Promise<void> {
  const deployed = hosts.filter(isDeployed);
  const copies = deployed.map((host) => `rsync -a --delete site/machines/${host}/ root@${host}:railkv/`);
  await runOn('admin', [`railkv deploy ${options}`, ...copies].join('\n'));
  for (const host of deployed) await runOn(host, 'sh railkv/install.sh');
}

function operatorEnv(): Record<string, string> {
  const settings = adminFile('site/operator/env').matchAll(/^export (\w+)=(.*)$/gm);
  return Object.fromEntries([...settings].map(([, name = '', value = '']) => [name, value]));
}

/** Runs the railkv command as the operator, with new connections. It runs in this process, which saves the time of loading it. */
export const tryRailkv = (line: string): Promise<Said> =>
  railkvInProcess(line.split(' '), { env: operatorEnv() });

/** @throws Error unless the command exits with 0 */
export async function railkv(line: string): Promise<string> {
  const { code, out, err } = await tryRailkv(line);
  if (code !== 0) throw new Error(`railkv ${line} exited with ${code}: ${`${err}${out}`.slice(0, 800)}`);
  return out.trim();
}

export const tokenOf = (role: string, authority = AUTHORITY): Promise<string> =>
  railkv(`cert token a-${role} --role ${role} --dir ${authority}`);

/** The SDK's default settings, with a token, or else with the operator's certificate. */
export function accessAs(token?: string): Parameters<typeof connect>[0] {
  const seeds = operatorEnv()['RAILKV_CLUSTER']?.split(',') ?? [];
  const ca = clientCa();
  if (token !== undefined) return { seeds, caller: 'load', tls: { ca }, token };
  const [certificate, key] = [
    adminFile('site/operator/certs/operator.crt'),
    adminFile('site/operator/certs/operator.key'),
  ];
  return { seeds, caller: 'operator', tls: { ca, certificate, key } };
}

export async function withClient<T>(use: (client: RailkvClient) => Promise<T>, token?: string): Promise<T> {
  const client = await connect(accessAs(token));
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

/** The part of `railkv status -o json` that the cases read. A status that cannot reach the cluster has only `error`. */
export interface Status {
  readonly clusterId?: string;
  readonly availability?: { readonly canBuy: string };
  readonly problems?: readonly { readonly kind: string; readonly subject: string }[];
  readonly error?: { readonly exitCode: number };
}

export async function status(): Promise<Status> {
  const { out, err } = await tryRailkv('status -o json');
  return JSON.parse(out || err) as Status;
}

export const awaitHealth = (): Promise<string> =>
  eventually('railkv status to exit with 0', () => railkv('status'), 1_000);

/** Returns the response of /readyz of a host's service process or gateway. */
export async function readiness(host: Host): Promise<{ readonly isReady: boolean; readonly text: string }> {
  const url = `http://${ipOf(host)}:${host === 'w1' ? 7502 : 7402}/readyz`;
  const response = await fetch(url, { signal: AbortSignal.timeout(3_000) });
  return { isReady: response.ok, text: (await response.text()).trim() };
}

export interface Node {
  readonly id: string;
  readonly host: Host;
}

export async function nodes(): Promise<Node[]> {
  const listed = await withClient((client) => client.cluster.nodes());
  return listed.flatMap(({ nodeId, clientAddress }) => {
    const host = hostAt(clientAddress);
    return host === undefined ? [] : [{ id: nodeId, host }];
  });
}

export interface Group {
  readonly group: number;
  readonly holds: string;
  readonly leader: string | null;
  readonly members: readonly string[];
}

/** @param holds A part of the group's description: the name of a line, `plain keys` or `placement`. */
export async function groupOf(holds: string): Promise<Group> {
  const { groups } = JSON.parse((await tryRailkv('status --groups -o json')).out) as { groups: Group[] };
  const group = groups.find((each) => each.holds.includes(holds));
  if (group === undefined) throw new Error(`no group holds ${holds}`);
  return group;
}

export function leaderOf(holds: string): Promise<Node> {
  return eventually(`a leader of ${holds}`, async () => {
    const { leader } = await groupOf(holds);
    return (await nodes()).find(({ id }) => id === leader);
  });
}
