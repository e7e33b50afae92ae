/** The parts of `npm run containers`. Each follows docs/containers.md, and begins and ends without containers or volumes. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { shellWord } from '../../src/text/shell-word.js';
import { projectRoot } from '../cluster/project-root.js';
import { eventually } from '../eventually.js';
import type { Step } from '../step.js';
import { Buyers, connectFromHost, payInBrowser } from './buyers.js';
import { blocksOf, IMAGE, type Reader } from './reader.js';

const NAME = 'sh deploy/trial/name.sh';
const ADMIN = 'docker compose exec admin railkv';
const CONTAINERS = '$(docker compose ps --quiet)';

interface ListedNode {
  readonly nodeId: string;
  readonly health: string;
  readonly copies: number;
  readonly version: string;
}

async function compose(reader: Reader, step: Step): Promise<void> {
  const buyers = new Buyers(reader);
  const nodes = async (): Promise<ListedNode[]> =>
    JSON.parse(await reader.run(`${ADMIN} node list -o json`)).nodes;
  const hasReplicas = (id: string) =>
    eventually(`replicas on ${id}`, async () =>
      (await nodes()).some((node) => node.nodeId === id && node.copies > 0),
    );
  const healthy = async (): Promise<string> => {
    await reader.follow('Start the trial', 1);
    await eventually('a status without problems', () => reader.run(`${ADMIN} status`), 2_000);
    await buyers.buyDuring();
    return await buyers.audit();
  };

  await step('a first start that is killed four times', async () => {
    for (const seconds of [0, 1, 3, 6])
      await reader.run(`${NAME}; docker compose up -d; sleep ${seconds}; docker compose kill`);
  });
  const terminal = reader.start(blocksOf('Start the trial')[0]!.trim().split('\n').at(-1)!);
  await step('the start', () => eventually('the links', () => terminal.output().includes('Console:')));
  await step('a paid ticket in the shop', () => payInBrowser(terminal.output()));
  await step('Ctrl-C', async () => {
    await terminal.interrupt();
    const codes = await reader.run(
      "podman inspect --format '{{.State.ExitCode}}' $(docker compose ps --all --quiet)",
    );
    assert.match(codes, /^(0\n){8}$/);
    await reader.run('docker compose up -d');
    await reader.follow('Start the trial', 1);
  });
  await step('no root, no open port and no key in the image', async () => {
    const containers = JSON.parse(await reader.run(`podman inspect ${CONTAINERS}`));
    for (const { Config, HostConfig } of containers) {
      assert.equal(Config.User, '10001');
      for (const { HostIp } of Object.values<{ HostIp: string }[]>(HostConfig.PortBindings ?? {}).flat())
        assert.equal(HostIp, '127.0.0.1');
    }
    const search =
      "grep -rlE -e '^-----BEGIN [A-Z ]*PRIVATE KEY' /opt /site /etc/railkv /var/lib/railkv || true";
    assert.equal(await reader.run(`podman run --rm --entrypoint sh railkv -c "${search}"`), '');
  });
  await step('a ticket with the CLI', async () => {
    assert.match(await reader.follow('Buy a ticket with the CLI'), /^sold +CNY/);
  });
  await step('a feed from the host', async () => {
    await reader.run(`git -C ${shellWord(projectRoot)} archive -o "$PWD/gtfs.zip" HEAD:examples/sample-feed
      docker compose cp gtfs.zip admin:/var/lib/railkv/; ${ADMIN} timetable import gtfs.zip --from +20d`);
    // The trial itself publishes only 14 days.
    const purchase = blocksOf('Buy a ticket with the CLI')[0]!.replace(/--date \S+/, '--date +20d');
    assert.match(await reader.run(purchase), /^sold +CNY/);
  });
  await step('the SDK on the host', async () => {
    await reader.follow('Use the SDK from the host');
    writeFileSync(join(reader.folder, 'order.mjs'), blocksOf('Use the SDK from the host', 'js')[0]!);
    assert.match(await reader.run('node order.mjs'), /^pay CNY .* at http:\/\/localhost:7600\/pay\//);
    assert.match(await reader.follow('Use the SDK from the host', 1), /^sold +CNY/);
    const client = await connectFromHost(reader, ['localhost:7202']);
    try {
      await client.kv.put('through', 'one seed');
      await assert.rejects(client.orders.list({ timeoutMs: 8_000 }), /services:7401.*addressMap/);
    } finally {
      await client.close();
    }
  });
  await step('a node that is killed during sales', async () => {
    await buyers.buyDuring(() => sleep(2_000).then(() => reader.follow('Kill a node')));
    return await healthy();
  });
  await step('down and up, with new addresses', async () => {
    const addresses = () => reader.run('docker compose exec admin getent hosts n1 n2 n3');
    const before = await addresses();
    // The other containers take the addresses that the nodes had.
    await reader.run(
      'docker compose down; docker compose up -d web services bank timetable; docker compose up -d',
    );
    assert.notEqual(await addresses(), before);
    await healthy();
    await reader.follow('Stop and upgrade');
    return await healthy();
  });
  await step('an image of the next release', async () => {
    const next = `FROM ${IMAGE}\\nUSER 0\\nRUN cd /opt/railkv && npm pkg set version=99.0.0\\nUSER 10001\\n`;
    await reader.run(`mkdir ../next && printf '${next}' > ../next/Containerfile
      podman build --pull=never --isolation chroot --format docker -t ${IMAGE} ../next && docker compose up -d`);
    await eventually('the new version', async () =>
      (await nodes()).every(({ version }) => version === '99.0.0'),
    );
    return await healthy();
  });
  await step('a fourth node', async () => {
    await reader.follow('Add and remove a node');
    await hasReplicas('n4');
    await buyers.buyDuring();
    await reader.follow('Add and remove a node', 1);
    return await healthy();
  });
  await step('a lost volume', async () => {
    await reader.follow('Replace a node whose volume is lost');
    const log = () => reader.run('docker compose logs n3');
    await eventually('the refusal', async () =>
      /NODE_DIRECTORY_MISSING.*decommission n3 --lost/s.test(await log()),
    );
    assert.equal(await reader.run(`podman run --rm -v "$(${NAME})_n3:/n3" --entrypoint ls railkv /n3`), '');
    await eventually('n3 to be unresponsive', async () =>
      (await nodes()).some(({ nodeId, health }) => nodeId === 'n3' && health !== 'up'),
    );
    await reader.follow('Replace a node whose volume is lost', 1);
    await hasReplicas('n5');
    return await healthy();
  });
  await step('a split, a snapshot and a restart', async () => {
    await reader.run(`${ADMIN} kv put m 1; ${ADMIN} group split 1 --plain-key m; ${ADMIN} snapshot save backup
      docker compose restart; docker compose cp admin:/var/lib/railkv/backup .; test -n "$(ls backup)"`);
    return await healthy();
  });
  await step('deleting the trial', async () => {
    await reader.follow('Delete the trial');
    assert.doesNotMatch(await reader.run('podman volume ls --quiet'), /railkv-\w+_/);
  });
}

async function podmanCompose(reader: Reader, step: Step): Promise<void> {
  await step('podman-compose', async () => {
    await reader.run(`${NAME}; podman-compose up -d`);
    await payInBrowser(await reader.run('podman-compose exec -T admin railkv-trial links'));
    await reader.run('podman-compose down --volumes');
  });
}

async function oneNode(reader: Reader, step: Step): Promise<void> {
  const starts = async (): Promise<number> =>
    (await reader.run('docker logs n1')).split('\nready:').length - 1;
  await step('an image without arguments creates nothing', async () => {
    await assert.rejects(reader.run('docker run --rm railkv'), /\/etc\/railkv\/cluster\.yaml/);
  });
  await step('one node', async () => {
    await reader.follow('One node');
    await eventually('the ready line', async () => (await starts()) === 1);
    await reader.follow('One node', 1);
    await reader.run('docker restart n1');
    await eventually('the ready line', async () => (await starts()) === 2);
    const client = await connectFromHost(reader, ['localhost:7201']);
    await client.kv.put('from', 'the host').finally(() => client.close());
  });
  await step('two nodes that join it', async () => {
    const joining = blocksOf('One node')[2]!;
    await reader.run(`${joining}${joining.replaceAll('n2', 'n3')}`);
    await eventually(
      'three replicas',
      () => reader.run('docker exec n1 railkv replication set 3 --all'),
      2_000,
    );
    await reader.run('docker kill n1');
    const get = 'railkv kv get greeting --cluster n2:7201 --ca certs/client-ca.crt --cert certs/operator.crt';
    assert.match(await reader.run(`docker exec n2 ${get} --read linearizable --timeout 60s`), /^hello/);
    await reader.follow('One node', 3);
  });
}

export const PARTS = { compose, 'podman-compose': podmanCompose, 'one-node': oneNode };
