/** Installs the folder of a machine with two nodes under another root directory, with a stand-in for systemctl. */

import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../../test/cluster/node-processes.js';
import { type Cluster, RailkvError } from '../../../client/index.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { DAY_MS } from '../../../rules/dates.js';
import type { FakeApis } from '../../testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode } from '../../testing/samples.js';
import { TrialSite } from '../../testing/trial-site.js';

const NO_NODE_RUNS: FakeApis = {
  cluster: { describe: () => Promise.reject(new RailkvError('UNREACHABLE', 'no node responds')) },
};

async function deployed() {
  const addresses = (await freePorts(6)).map((port) => `127.0.0.1:${port}`);
  const node = (id: string, at: number): string =>
    `  - { id: ${id}, host: m1, peer: '${addresses[at]}', client: '${addresses[at + 1]}', http: '${addresses[at + 2]}' }\n`;
  const site = new TrialSite(
    `cluster: { name: main, replicas: 2 }\nnodes:\n${node('n1', 0)}${node('n2', 3)}deploy:\n  noBackup: true\n  acceptDataLoss: true\n  archive: { host: m1 }\n`,
  );
  writeFileSync(site.path('systemctl'), `#!/bin/sh\n[ "$1" = show ] || echo "$*" >> "$0.log"\n`, {
    mode: 0o755,
  });
  const { clusterId } = await site.deploy();
  const copy = (): void => cpSync(site.path('site/machines/m1'), site.path('copy'), { recursive: true });
  const install = (options: readonly string[] = [], apis = NO_NODE_RUNS) => {
    writeFileSync(site.path('systemctl.log'), '');
    return site.railkv(
      [
        'install',
        site.path('copy'),
        '--root',
        site.path('root'),
        '--systemctl',
        site.path('systemctl'),
        ...options,
      ],
      apis,
    );
  };
  copy();
  return { site, clusterId, addresses, copy, install };
}

describe('railkv install', () => {
  it('installs the files, the data and the units, and changes nothing the second time', async () => {
    const { site, clusterId, copy, install } = await deployed();
    expect(await install()).toMatchObject({ code: EXIT.ok });
    expect(site.read('systemctl.log')).toBe(
      'daemon-reload\nenable --now railkv@n1.service\nenable --now railkv@n2.service\nenable --now railkv-archive.timer\n',
    );
    const root = site.path('root');
    expect(site.read('root/etc/systemd/system/railkv@.service')).toContain(
      `ExecStart=${root}/usr/local/bin/railkv serve --config ${root}/etc/railkv/cluster.yaml --node %i`,
    );
    expect(site.read('root/etc/systemd/system/railkv@.service')).toMatch(
      /^Environment=NODE_OPTIONS=--max-semi-space-size=\d+$/m,
    );
    expect(site.read('root/etc/systemd/system/railkv-archive.service')).not.toContain('NODE_OPTIONS');
    expect(site.read('root/etc/railkv/cluster.yaml')).toContain(`dataDirectory: ${root}/var/lib/railkv\n`);
    expect(statSync(site.path('root/etc/railkv/certs/n2.peer.key')).mode & 0o777).toBe(0o600);
    expect(statSync(site.path('root/var/lib/railkv/n2')).mode & 0o777).toBe(0o700);
    expect(readdirSync(site.path(`copy/data/${clusterId}`))).toEqual([]);

    writeFileSync(site.path('root/var/lib/railkv/n1/a-sale'), 'sold');
    const before = site.contents('root');
    copy();
    expect(JSON.parse((await install(['-o', 'json'])).stdout)).toMatchObject({
      changed: [],
      needsRestart: false,
    });
    expect(site.contents('root')).toEqual(before);
  });

  it('asks for a restart only after a change that a process does not reload, and removes what the folder has lost', async () => {
    const { site, copy, install } = await deployed();
    await install();
    await site.deploy('--renew');
    copy();
    expect((await install()).stderr).toBe('');
    site.edit('  archive: { host: m1 }\n', 'logLevel: warn\n');
    await site.deploy();
    copy();
    expect((await install()).stderr).toContain('install.sh --restart');
    expect(site.read('systemctl.log')).toMatch(/^disable --now railkv-archive\.timer\n/);
    expect(site.read('systemctl.log')).not.toContain('restart');
    expect(existsSync(site.path('root/etc/railkv/certs/jobs-m1.key'))).toBe(false);
  });

  it('refuses a fresh copy of the initial data after the loss of the data disk', async () => {
    const { site, copy, install } = await deployed();
    await install();
    rmSync(site.path('root/var'), { recursive: true });
    await site.deploy();
    copy();
    const ran = await install(['--replace-data']);
    expect(ran.stderr).toMatch(
      /it was installed on this machine before[\s\S]*railkv node decommission n1 --lost/,
    );
    expect([ran.code, existsSync(site.path('root/var')), site.read('systemctl.log')]).toEqual([
      EXIT.refused,
      false,
      '',
    ]);
  });

  it('refuses the initial data on an empty machine if a peer has heard from the node, or a day has passed', async () => {
    const { site, clusterId, addresses, install } = await deployed();
    const cluster = {
      clusterId,
      nodes: [{ nodeId: 'n1', clientAddress: addresses[1] }],
    } as unknown as Cluster;
    const peers = [{ nodeId: 'n2', heard: false, silentMs: 60_000, clockOffsetMs: 0 }];
    const apis = {
      cluster: { describe: async () => cluster, nodeStatus: async () => sampleNode('n1', [], { peers }) },
    };
    expect((await install([], apis)).stderr).toMatch(
      /n2 has no data in .*, and the other nodes have been in contact with it/,
    );
    site.nowMs += DAY_MS;
    expect((await install()).stderr).toContain('its initial data directory has expired or was used');
    expect(existsSync(site.path('root'))).toBe(false);
  });

  it("replaces another cluster's data only on request, and keeps it", async () => {
    const { site, copy, install } = await deployed();
    await install();
    const old = site.contents('root/var/lib/railkv/n1');
    rmSync(site.path('site'), { recursive: true });
    await site.deploy();
    copy();
    expect((await install()).stderr).toContain('WRONG_CLUSTER');
    expect(await install(['--replace-data'])).toMatchObject({ code: EXIT.ok });
    expect(site.read('systemctl.log')).toMatch(/^stop railkv@n1\.service\nstop railkv@n2\.service\n/);
    const aside = readdirSync(site.path('root/var/lib/railkv')).find((name) =>
      name.startsWith('n1.replaced-'),
    );
    expect(site.contents(`root/var/lib/railkv/${aside}`)).toEqual(old);
  });

  it("replaces another cluster's keys only on request, also on a machine without a node", async () => {
    const { site } = await deployed();
    site.edit('archive: { host: m1 }', 'archive: { host: m2 }');
    for (const use of ['peer', 'client', 'peer', 'client'])
      site.edit(`${use}: '127.0.0.1`, `${use}: '192.0.2.1`);
    const install = (...options: string[]) =>
      site.railkv(['install', site.path('site/machines/m2'), '--root', site.path('root'), ...options]);
    await site.deploy();
    await install();
    const before = site.contents('root');
    rmSync(site.path('site'), { recursive: true });
    await site.deploy();
    expect((await install()).stderr).toContain('WRONG_CLUSTER');
    expect(site.contents('root')).toEqual(before);
    expect(await install('--replace-data')).toMatchObject({ code: EXIT.ok });
    expect(await install()).toMatchObject({ code: EXIT.ok });
  });

  it('lets the user railkv enter the configuration under a strict umask', async () => {
    const { site, install } = await deployed();
    const umask = process.umask(0o077);
    await install().finally(() => process.umask(umask));
    for (const folder of ['root/etc/railkv', 'root/etc/railkv/certs'])
      expect(statSync(site.path(folder)).mode & 0o777).toBe(0o755);
  });

  it('refuses an incomplete copy', async () => {
    const { site, install } = await deployed();
    writeFileSync(site.path('copy/etc/certs/n2.client.crt'), '');
    expect((await install()).stderr).toContain(
      'n2.client.crt is missing or is not the file that railkv deploy wrote',
    );
    expect(existsSync(site.path('root'))).toBe(false);
  });
});

/** Every unit has the state in the file `state`. A restart changes the invocation id, and copies `after` to `rolloutz`. */
const SYSTEMCTL = `#!/bin/sh
cd "$(dirname "$0")"
case $1 in
  show) echo "ActiveState=$(cat state)"; echo "InvocationID=$(cat invocation)" ;;
  restart) echo "$*" >> systemctl.log; echo $$ > invocation; cp after rolloutz ;;
esac
`;

/** Installs a machine with fake nodes. A fake node serves each probe from the file with that name, and returns 404 if there is none. */
async function running() {
  const machine = await deployed();
  const { site, addresses, install } = machine;
  await install();
  const set = (files: Record<string, string>): void => {
    for (const [name, text] of Object.entries(files)) writeFileSync(site.path(name), text);
  };
  writeFileSync(site.path('journalctl'), '#!/bin/sh\necho the last words\n', { mode: 0o755 });
  set({ systemctl: SYSTEMCTL, state: 'active', invocation: '1', rolloutz: 'ready', after: 'ready' });
  for (const address of [addresses[2], addresses[5]]) {
    const server = createServer(({ url = '' }, response) => {
      const text = existsSync(site.path(url.slice(1))) ? site.read(url.slice(1)) : undefined;
      const status = text === undefined ? 404 : text === 'ready' ? 200 : 503;
      response.writeHead(status, { connection: 'close' }).end(text);
    }).listen(Number(address?.split(':')[1]), '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => void server.close());
  }
  return { ...machine, set };
}

describe('railkv install with running units', () => {
  it('fails with the end of the log if a unit exits', async () => {
    const { install, set } = await running();
    set({ state: 'activating' });
    const { code, stderr } = await install();
    expect(stderr).toMatch(/railkv@n1.service has exited[\s\S]*the last words/);
    expect(code).toBe(EXIT.unavailable);
  });

  it('succeeds if a unit lacks only its peers, and says so', async () => {
    const { install, set } = await running();
    set({ rolloutz: 'no majority' });
    const { code, stdout } = await install();
    expect(stdout).toContain('railkv@n2.service runs, but is still waiting: no majority');
    expect(code).toBe(EXIT.ok);
  });

  it('restarts nothing further if a unit that was ready does not become ready again', async () => {
    const { site, install, set } = await running();
    set({ after: 'no majority' });
    expect((await install(['--restart'])).stderr).toContain('is not ready after 120 s: no majority');
    expect(site.read('systemctl.log')).toBe('restart railkv@n1.service\n');
  });

  it('restarts the nodes of a cluster that had no quorum before', async () => {
    const { install, set } = await running();
    set({ rolloutz: 'no contact', after: 'no contact' });
    expect((await install(['--restart'])).code).toBe(EXIT.ok);
  });

  /** Three voters, of which `down` does not respond. */
  const clusterWithout = (down: string, ackQuorum = 2): FakeApis => ({
    cluster: {
      describe: async () => sampleCluster,
      nodeStatus: async (id) => {
        if (id === down) throw new RailkvError('UNREACHABLE', 'no response');
        const group = sampleGroup(1, Number(id.slice(1)) as 1, 1);
        return sampleNode(id, [{ ...group, configuration: { ...group.configuration, ackQuorum } }]);
      },
    },
  });

  it('installs and restarts nothing while another node is down, unless the outage is allowed', async () => {
    const { site, copy, install } = await running();
    site.edit('nodes:', 'logLevel: warn\nnodes:');
    await site.deploy();
    copy();
    const before = site.contents('root');
    const { code, stderr } = await install(['--restart'], clusterWithout('n3'));
    expect(stderr).toMatch(
      /restarting n1 would stop 1 group, because n3 is unavailable[\s\S]*--allow-outage/,
    );
    expect([code, site.read('systemctl.log'), site.contents('root')]).toEqual([EXIT.refused, '', before]);
    expect((await install(['--restart', '--allow-outage'], clusterWithout('n3'))).code).toBe(EXIT.ok);
    expect(site.read('systemctl.log')).toContain('restart railkv@n2.service');
  });

  it.each([
    ['a healthy cluster', clusterWithout('')],
    ['a cluster whose ack quorum always needs every node', clusterWithout('', 3)],
  ])('restarts the nodes of %s', async (_, apis) => {
    const { site, install } = await running();
    expect((await install(['--restart'], apis)).code).toBe(EXIT.ok);
    expect(site.read('systemctl.log')).toContain('restart railkv@n2.service');
  });

  it('restarts nothing if the cluster rejects the check', async () => {
    const { install } = await running();
    const describe = () => Promise.reject(new RailkvError('UNAUTHENTICATED', 'the token has expired'));
    expect((await install(['--restart'], { cluster: { describe } })).stderr).toContain(
      'the token has expired',
    );
  });

  it('fails if a job reports a fault of its own', async () => {
    const { site, copy, install, set } = await running();
    site.edit('  archive:', '  timetable: { host: m1, feed: fares, days: 1 }\n$&');
    await site.deploy();
    copy();
    mkdirSync(site.path('root/run/railkv-timetable'), { recursive: true });
    set({ 'root/run/railkv-timetable/state': 'failed the feed has no trips\n' });
    expect((await install()).stderr).toContain(
      'railkv-timetable.service does not work: the feed has no trips',
    );
  });

  it('asks for a restart until the processes have been restarted', async () => {
    const { site, copy, install } = await running();
    site.edit('nodes:', 'logLevel: warn\nnodes:');
    await site.deploy();
    copy();
    const asked: boolean[] = [];
    for (const options of [[], [], ['--restart'], []])
      asked.push((await install(options)).stderr.includes('install.sh --restart'));
    expect(asked).toEqual([true, true, false, false]);
  });
});
