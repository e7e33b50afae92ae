/** The cases that follow the procedures of docs/deploy.md, from the text of its shell blocks. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { eventually } from '../eventually.js';
import { type Entry, isSold } from '../rig/history.js';
import {
  bind,
  CHECKOUT,
  type Host,
  heal,
  ipOf,
  linkProgram,
  OLDER_CHECKOUT,
  pathOn,
  pidOf,
  relinkProgram,
  runOn,
  vanish,
  wipe,
} from './hosts.js';
import { LINES } from './load.js';
import {
  AUTHORITY,
  adminFile,
  awaitHealth,
  clientCa,
  follow,
  groupOf,
  isDeployed,
  nodes,
  railkv,
  readiness,
  status,
  stepsOf,
  withClient,
} from './site.js';
import { type Case, mixed, nothingHasFailed, readBooks, seconds, type Trial } from './trial.js';

/** The page replaces a node once it has been unresponsive for 20 s. */
const UNRESPONSIVE_MS = 22_000;

/** The listeners whose certificates `railkv deploy` issues. */
const LISTENERS: readonly (readonly [Host, number])[] = [
  ['m1', 7201],
  ['m2', 7201],
  ['m3', 7201],
  ['s1', 7401],
  ['s2', 7401],
  ['w1', 7500],
];

/** Returns the serial number of the certificate that a new connection gets. @throws Error if that certificate is not valid for the host */
async function servedSerial(host: Host, port: number): Promise<string> {
  const socket = connect({ host: ipOf(host), port, ca: clientCa(), ALPNProtocols: ['h2', 'http/1.1'] });
  try {
    await once(socket, 'secureConnect');
    return socket.getPeerCertificate().serialNumber;
  } finally {
    socket.destroy();
  }
}

/** Runs `change`, and waits until every listener presents a new certificate. */
export async function renewing(change: () => Promise<void>): Promise<void> {
  const before = await Promise.all(LISTENERS.map((listener) => servedSerial(...listener)));
  await change();
  for (const [at, [host, port]] of LISTENERS.entries())
    await eventually(
      `${host} to present a new certificate`,
      async () => (await servedSerial(host, port)) !== before[at],
    );
}

export const DEPLOY: Case = {
  name: 'deploy',
  summary: 'from empty machines to a paid ticket',
  steps: [
    async (trial) => {
      let output = '';
      await follow(stepsOf('From empty machines to a paid ticket'), async (run) => {
        output = String(await run());
      });
      trial.expect(/^sold .*CNY 553\.00/m.test(output), `the last step printed no paid ticket: ${output}`);
      for (const host of ['s1', 's2', 'w1'] as const)
        await eventually(`${host} to be ready`, async () => (await readiness(host)).isReady);
    },
  ],
};

async function renew(trial: Trial): Promise<void> {
  await railkv(`cert node n1 --dir ${AUTHORITY} --force`);
  const renewed = new X509Certificate(adminFile(`${AUTHORITY}/n1.client.crt`));
  trial.expect(
    renewed.checkIP(ipOf('m1')) !== undefined,
    'railkv cert node --force has dropped the address of n1',
  );
  await renewing(() => follow(stepsOf('Changing and renewing')));
}

async function join(): Promise<void> {
  await follow(stepsOf('Adding a node'));
  await awaitHealth();
  // Clients must reach the new node, which only shows once it leads a line.
  const { group } = await eventually(
    'n4 to get a replica of a line',
    async () => (await Promise.all(LINES.map(groupOf))).find(({ members }) => members.includes('n4')),
    1_000,
  );
  await eventually('n4 to lead a line', () => railkv(`group transfer-leader ${group} --to n4`), 1_000);
}

async function replaceHost(trial: Trial): Promise<void> {
  const lostMs = Date.now();
  await vanish('m3');
  process.kill(pidOf('m3', 'railkv@n3'), 'SIGKILL');
  wipe('m3');
  await eventually(
    'status to report n3',
    async () => (await status()).problems?.some(({ subject }) => subject === 'n3'),
    1_000,
  );
  // The empty machine must refuse its first folder, because n3 would vote again without its earlier votes.
  await heal();
  await runOn('admin', 'rsync -a --delete site/machines/m3/ root@m3:railkv/');
  const outcome = await runOn('m3', 'sh railkv/install.sh').catch(String);
  trial.expect(
    outcome.includes('have been in contact with it'),
    `the wiped machine did not refuse its initial data: ${outcome}`,
  );
  await vanish('m3');
  await sleep(Math.max(0, lostMs + UNRESPONSIVE_MS - Date.now()));
  await follow(stepsOf('Replacing a host'), async (run, host) => {
    if (host === 'm3') await heal();
    await run();
  });
  await awaitHealth();
  trial.note(`healthy ${seconds(Date.now() - lostMs)} after the loss`);
  const ids = (await nodes()).map(({ id }) => id);
  trial.expect(ids.includes('n5') && !ids.includes('n3'), `the nodes are ${ids.join(', ')}`);
}

/** Upgrades the machines to the version on `admin` during a sale. */
export async function followUpgrade(trial: Trial): Promise<void> {
  const [prepare, restart, wait] = stepsOf('Upgrading');
  if (!prepare || !restart || !wait)
    throw new Error('the upgrade in docs/deploy.md does not have three blocks');
  await follow([prepare]);
  const load = await trial.startLoad();
  const excuses: ((entry: Entry) => boolean)[] = [];
  await follow([restart], async (run, host) => {
    const startMs = Date.now();
    await run();
    await follow([wait]);
    await trial.awaitSales(Date.now());
    // The page has only one sandbox bank, on s1, and one gateway. Orders that need them fail while they restart.
    const endMs = Date.now();
    const needsHost = ({ kind, via }: Entry): boolean =>
      kind === 'order' && (host === 's1' || (host === 'w1' && via === 'gateway'));
    excuses.push((entry) => needsHost(entry) && entry.endMs >= startMs && entry.startMs <= endMs);
  });
  await trial.stopLoad();
  trial.noFailure(
    load.history.filter((entry) => !excuses.some((excuse) => excuse(entry))),
    'that needed neither the restarting bank nor the restarting gateway',
  );
}

async function upgrade(trial: Trial): Promise<void> {
  const running = (): string[] => [
    String(pidOf('m1', 'railkv@n1')),
    ...(trial.session.hasProgram ? [readlinkSync(pathOn('m1', '/opt/railkv'))] : []),
  ];
  const before = running();
  // A package with one changed file is a new version, with a directory of its own.
  writeFileSync(pathOn('admin', 'LICENSE'), `${readFileSync(`${CHECKOUT}/LICENSE`, 'utf8')}\n`);
  bind(pathOn('admin', 'LICENSE'), `${CHECKOUT}/LICENSE`);
  await followUpgrade(trial);
  trial.expect(!running().some((each) => before.includes(each)), 'n1 was not restarted with the new version');
}

async function restore(trial: Trial): Promise<void> {
  const { session, load } = trial;
  const savedMs = Date.now();
  await railkv('snapshot save backup');
  await trial.awaitSales(Date.now());
  await trial.stopLoad();
  // The restore may lose any order that was not complete when the save began. The bank must then keep none of its money.
  session.orders = session.orders.filter(({ endMs }) => endMs < savedMs);

  const former = (await status()).clusterId;
  await follow(stepsOf('Restoring a snapshot'), async (run, host) => {
    await run();
    if (host !== (isDeployed('m4') ? 'm4' : 'm3')) return;
    // The nodes are restored now, and the service processes and the gateway still belong to the former cluster.
    const fromMs = Date.now();
    const id = await eventually('the new cluster', async () => (await status()).clusterId);
    trial.expect(id !== former, 'the restored cluster has the id of the former one');
    for (const each of ['s1', 's2', 'w1'] as const)
      await eventually(`${each} to be unready because of the cluster ${id}`, async () => {
        const { isReady, text } = await readiness(each);
        if (isReady || !text.includes(id)) throw new Error(text);
        return true;
      });
    trial.note(`s1, s2, w1 unready and naming the other cluster after ${seconds(Date.now() - fromMs)}`);
  });
  await eventually('the gateway to be ready', async () => (await readiness('w1')).isReady);
  await trial.startLoad();
  await trial.stopLoad();
  const { orders } = await withClient((client) => readBooks(client, []));
  const lost = load.history.filter(
    (entry) => isSold(entry) && !orders.some(({ buyer }) => buyer === entry.id),
  );
  trial.expect(lost.length > 0, 'the restore lost no paid order, so no refund was tested');
  trial.note(`${lost.length} paid orders lost and refunded`);
}

async function olderClients(trial: Trial): Promise<void> {
  const units = [
    ['s1', 'railkv-services'],
    ['s2', 'railkv-services'],
    ['w1', 'railkv-web'],
  ] as const;
  const restartWith = async (link: (host: Host) => void): Promise<void> => {
    for (const [host, unit] of units) {
      link(host);
      await runOn(host, `systemctl restart ${unit}.service`);
    }
    for (const [host] of units)
      await eventually(`${host} to be ready`, async () => (await readiness(host)).isReady);
    await awaitHealth();
  };
  try {
    await restartWith((host) => linkProgram(host, OLDER_CHECKOUT));
    for (const [host, unit] of units)
      trial.expect(
        readFileSync(`/proc/${pidOf(host, unit)}/cmdline`, 'utf8').includes(OLDER_CHECKOUT),
        `${host} does not run the older build`,
      );
    const load = await trial.startLoad(await trial.planLoad({ dist: `${OLDER_CHECKOUT}/dist` }));
    const { group, members } = await groupOf(LINES[0]);
    for (const id of members) {
      await railkv(`group transfer-leader ${group} --to ${id}`);
      await trial.awaitSales(Date.now());
    }
    await sleep(5_000);
    await trial.stopLoad();
    trial.noFailure(load.history, 'with the older build');
  } finally {
    await restartWith(relinkProgram);
  }
}

export const OLDER_CLIENTS: Case = {
  name: 'older-clients',
  summary: 'the services, the gateway and the SDK of --older sell, while each node leads in turn',
  steps: [olderClients],
};

/** These cases change the cluster permanently, so they run last and in this order. */
export const PROCEDURE_CASES: readonly Case[] = [
  { name: 'renew', summary: 'all certificates are renewed', load: mixed, steps: [renew, nothingHasFailed] },
  {
    name: 'join',
    summary: 'a fourth node joins and leads a line',
    load: mixed,
    steps: [join, nothingHasFailed],
  },
  {
    name: 'replace-host',
    summary: 'a host loses its disk, and its node is replaced',
    load: mixed,
    steps: [replaceHost, nothingHasFailed],
  },
  { name: 'upgrade', summary: 'one machine after another restarts with a new version', steps: [upgrade] },
  {
    name: 'restore',
    summary: 'a snapshot is restored, and the services and the gateway meet another cluster',
    load: mixed,
    steps: [restore],
  },
];
