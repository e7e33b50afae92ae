/**
 * Tests common administrator mistakes through the CLI, against a running cluster. Each must give a reason and the next step, and
 * change neither the cluster's records nor the placement of replicas.
 */
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type JoinedNode, storeOf, writeJoinedNode } from '../../src/ops/local-cluster/joined-node.js';
import { MANIFEST_FORMAT } from '../../src/proto/versions.js';
import { TicketCluster } from './faults/ticket-cluster.js';
import { freePorts } from './node-processes.js';

let cluster: TicketCluster;
/** The id of the Raft group that holds the cluster's only railway line. */
let group: string;
let before: string;

/** Everything that an operation could have changed. */
async function layout(): Promise<string> {
  const { client } = cluster;
  const routes = await client.cluster.routes();
  const { nodes, settings } = await client.operations.nodes({ removed: true });
  const carried = routes.map(({ group: number, range, epoch, replicas, ackQuorum }) => ({
    number,
    range: [Buffer.from(range.start).toString('hex'), Buffer.from(range.end).toString('hex')],
    epoch,
    replicas,
    ackQuorum,
  }));
  const lives = nodes.map(({ node }) => [node?.nodeId, node?.state, node?.labels]);
  return JSON.stringify([carried, lives, settings, await cluster.books()], undefined, 1);
}

beforeAll(async () => {
  cluster = await TicketCluster.start({ lines: 1 });
  await cluster.buyEverywhere();
  const [line] = await cluster.client.tickets.lines();
  group = String(line?.group);
  before = await layout();
});
afterAll(() => cluster.end());

/** Without this setting, `railkv serve` starts itself again. */
const THREAD_POOL: Readonly<Record<string, string>> = { UV_THREADPOOL_SIZE: '16' };

async function refused(
  args: readonly string[],
  code: number,
  said: RegExp,
  env = THREAD_POOL,
): Promise<void> {
  const filled = args.map((arg) => (arg === 'GROUP' ? group : arg));
  const { err, ...end } = await (args[0] === 'serve' ? cluster.cliProcess(filled, env) : cluster.cli(filled));
  expect({ filled, err, ...end }).toMatchObject({ code, out: '' });
  expect(err).toMatch(said);
  expect(err).toMatch(/^(verifying groups: \d of \d\n)*error: .+ \([A-Z_]+\)\n next: .+\n$/s);
}

describe('an operation', () => {
  it.each([
    ['on an unknown node: show', ['node', 'show', 'n9'], 1, /\(NODE_NOT_FOUND\)\n next: .*railkv node list/],
    ['on an unknown node: drain', ['node', 'drain', 'n9'], 1, /\(NODE_NOT_FOUND\)/],
    ['on an unknown node: decommission', ['node', 'decommission', 'n9', '--yes'], 1, /\(NODE_NOT_FOUND\)/],
    ['on an unknown node: label', ['node', 'label', 'n9', 'zone=b'], 1, /\(NODE_NOT_FOUND\)/],
    [
      'on an unknown node: a copy for it',
      ['group', 'add-replica', 'GROUP', '--node', 'n9'],
      1,
      /\(NODE_NOT_FOUND\)/,
    ],
    [
      'on an unknown node: the lead',
      ['group', 'transfer-leader', 'GROUP', '--to', 'n9'],
      1,
      /\((NODE_NOT_FOUND|NOT_A_MEMBER)\)/,
    ],
    ['on an unknown node: scrub', ['scrub', '--node', 'n9'], 1, /n9/],
    [
      'on an unknown group: show',
      ['group', 'show', '99'],
      1,
      /no group 99.* \(NO_SUCH_GROUP\)\n next: .*group list/,
    ],
    [
      'on an unknown group: why',
      ['group', 'why', '99'],
      1,
      /no group 99.* \(NO_SUCH_GROUP\)\n next: .*group list/,
    ],
    [
      'on an unknown group: split',
      ['group', 'split', '99', '--train', 'G5'],
      1,
      /no group 99.* \(NO_SUCH_GROUP\)/,
    ],
    ['on an unknown group: the quorum', ['group', 'set-ack-quorum', '99', '2'], 1, /\(NO_SUCH_GROUP\)/],
    ['on what is no group', ['group', 'show', 'jinghu'], 2, /'jinghu' is not a valid group number \(USAGE\)/],
    [
      'on an unknown line',
      ['line', 'show', 'nowhere'],
      1,
      /no line nowhere: it has line-1.* \(LINE_NOT_FOUND\)\n next: .*timetable list/,
    ],
    [
      'on an unknown operator: show',
      ['operator', 'show', '99'],
      1,
      /\(OPERATOR_NOT_FOUND\)\n next: .*operator list/,
    ],
    ['on an unknown operator: cancel', ['operator', 'cancel', '99'], 1, /\(OPERATOR_NOT_FOUND\)/],
    ['on what is no operator', ['operator', 'show', 'n1'], 2, /'n1' is not a valid operator id \(USAGE\)/],
    ['on more operators than are listed', ['operator', 'list', '--limit', '0'], 2, /\(USAGE\)/],
    [
      'with a label that no node has',
      ['node', 'list', '--label', 'zone=x'],
      1,
      /zone=x \(LABEL_NOT_FOUND\)\n next: .*zone=a/,
    ],
    ['with a label that is none', ['node', 'label', 'n1', 'zone'], 2, /\(USAGE\)\n next: .*KEY=VALUE/],
    [
      'with an ack quorum of 0',
      ['group', 'set-ack-quorum', 'GROUP', '0', '--yes'],
      1,
      /\(ACK_QUORUM_INVALID\)\n next: .*group show/,
    ],
    [
      'with an ack quorum above the voters',
      ['group', 'set-ack-quorum', 'GROUP', '4'],
      1,
      /\(ACK_QUORUM_INVALID\)/,
    ],
    ['with an ack quorum that is no number', ['group', 'set-ack-quorum', 'GROUP', 'all'], 2, /\(USAGE\)/],
    [
      'that takes too many copies',
      ['group', 'remove-replica', 'GROUP', '--node', 'n1', '--ack-quorum', '3', '--yes'],
      1,
      /\(ACK_QUORUM_INVALID\)/,
    ],
    [
      'that takes a copy from where none is',
      ['group', 'move-replica', 'GROUP', '--from', 'n9', '--to', 'n1'],
      1,
      /\((NODE_NOT_FOUND|NOT_A_MEMBER|ALREADY_MEMBER)\)/,
    ],
    [
      'that leaves too few nodes for the copies',
      ['node', 'decommission', 'n1', '--yes'],
      1,
      /\(NOT_ENOUGH_NODES\)\n next: add a machine: railkv serve --join/,
    ],
    [
      'that cuts outside the range',
      ['group', 'split', 'GROUP', '--at', 'elsewhere/G5'],
      1,
      /\(SPLIT_KEY_INVALID\)\n next: .*group list/,
    ],
    [
      'that cuts at the end of the range',
      ['group', 'split', 'GROUP', '--at', 'line-2'],
      1,
      /\(SPLIT_KEY_INVALID\)/,
    ],
    ['that cuts group 0', ['group', 'split', '0', '--at', 'line-1/G5'], 1, /\(SPLIT_IMPOSSIBLE\)/],
    [
      'that cuts the plain keys at a train',
      ['group', 'split', '1', '--at', 'line-1/G5'],
      1,
      /\(SPLIT_KEY_INVALID\)/,
    ],
    ['that does not say where to cut', ['group', 'split', 'GROUP'], 2, /no split point was given \(USAGE\)/],
    [
      'by a cluster file that is not there',
      ['config', 'diff', '--config', 'nowhere.yaml'],
      2,
      /nowhere\.yaml/,
    ],
  ] as const)('%s is refused', async (_what, args, code, said) => {
    await refused(args, code, said);
    expect(await layout()).toBe(before);
  });

  it.each([
    ['cuts where the group begins already', ['group', 'split', 'GROUP', '--at', 'line-1']],
    ['puts a copy where one is', ['group', 'add-replica', 'GROUP', '--node', 'n1']],
  ] as const)('that %s has nothing to do', async (_what, args) => {
    const { code, out } = await cluster.cli(args.map((arg) => (arg === 'GROUP' ? group : arg)));
    expect({ code, out }).toMatchObject({ code: 0, out: expect.stringMatching(/^nothing to do/) as string });
    expect(await layout()).toBe(before);
  });
});

describe('railkv config diff', () => {
  it('finds nothing in the file that the cluster was made from', async () => {
    const same = await cluster.cli(['config', 'diff', '--config', cluster.nodes.configPath]);
    expect(same).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^ok .* matches cluster test-/) as string,
    });
  });

  it('lists the settings that differ, with the next step, and signals that they need attention', async () => {
    const file = join(cluster.directory, 'other.yaml');
    const text = readFileSync(cluster.nodes.configPath, 'utf8');
    writeFileSync(file, text.replace('ackQuorum: 2', 'ackQuorum: 3').replace('zone: b', 'zone: x'));
    const other = await cluster.cli(['config', 'diff', '--config', file]);
    expect(other.code).toBe(5);
    expect(other.out).toMatch(/cluster\.ackQuorum +3 +2 +write 2 into the file/);
    expect(other.out).toMatch(/node n2 labels +zone=x +zone=b +.*railkv node label --config \S+ n2 zone=x/);
    expect(other.err).toContain('2 differences; the cluster uses the values in the CLUSTER column');
  });
});

// These tests run concurrently, because one of them only waits for a timeout.
describe.concurrent('a node that wants to join', () => {
  const join2 = async (seed: string, data: string, ...more: string[]): Promise<string[]> => {
    const [peer, client] = await freePorts(2);
    const addresses = ['--peer', `127.0.0.1:${peer}`, '--client', `127.0.0.1:${client}`];
    return ['serve', '--join', seed, '--data', join(cluster.directory, data), ...addresses, ...more];
  };

  it('is refused under the id of a live node, and leaves no files', async () => {
    const args = await join2(cluster.nodes.seeds[0] ?? '', 'join-n1', '--id', 'n1');
    await refused(args, 1, /n1.*\(NODE_EXISTS\)\n next: choose another --id/);
    expect(await layout()).toBe(before);
  });

  it('is refused if its address is in use, before it contacts the cluster', async () => {
    const [taken = ''] = cluster.nodes.seeds;
    const args = await join2(taken, 'join-taken', '--http', taken);
    await refused(
      args,
      4,
      /port \d+, the http address .* is in use.*\(PORT_IN_USE\)\n next: .*with --http/,
      {},
    );
    expect(existsSync(join(cluster.directory, 'join-taken'))).toBe(false);
    expect(await layout()).toBe(before);
  });

  it('a cluster that does not exist gets an error', async () => {
    const [unused] = await freePorts(1);
    await refused(await join2(`127.0.0.1:${unused}`, 'join-nobody'), 4, /\(UNREACHABLE\)\n next: /);
  });

  it('with the identity of another cluster is refused, and its directory is left as it was', async () => {
    const data = join(cluster.directory, 'join-other');
    mkdirSync(data);
    const node: JoinedNode = {
      phase: 'made',
      joinId: 'j',
      nodeId: 'n9',
      clusterId: 'another-12345678',
      peer: '127.0.0.1:1',
      client: '127.0.0.1:2',
      http: '127.0.0.1:0',
      labels: {},
      logLevel: 'info',
      replicas: 3,
      ackQuorum: 2,
    };

    writeJoinedNode(data, node);
    mkdirSync(storeOf(data, node), { recursive: true });
    const held = readdirSync(data).map((name) => name);
    const args = ['serve', '--join', cluster.nodes.seeds[0] ?? '', '--data', data];
    await refused(args, 1, /another-12345678, and --join names cluster test-.*\(WRONG_CLUSTER\)\n next: /);
    expect(readdirSync(data)).toEqual(held);
    expect(await layout()).toBe(before);
  });
});

describe('railkv snapshot', () => {
  const at = (name: string): string => join(cluster.directory, name);
  /** Copies the saved snapshot, and corrupts the copy with `spoil`. */
  const spoilt = (name: string, spoil: (path: string) => void): string => {
    cpSync(at('saved'), at(name), { recursive: true });
    spoil(at(name));
    return at(name);
  };
  const groupFile = (path: string): string => join(path, `group-${group}.snapshot`);

  it('saves, verifies, and makes a new cluster that is equal', async () => {
    const saved = await cluster.cli(['snapshot', 'save', 'saved']);
    expect(saved).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^saved 3 groups of cluster test-/) as string,
    });
    const verified = await cluster.cli(['snapshot', 'verify', 'saved']);
    expect(verified).toMatchObject({ code: 0 });
    expect(verified.out).toContain(
      'ok 3 groups, all checksums match, and the key ranges have no gap and no overlap',
    );
    const config = cluster.nodes.configPath;
    const restored = await cluster.cli([
      'snapshot',
      'restore',
      'saved',
      '--config',
      config,
      '--data',
      at('new'),
    ]);
    expect(restored).toMatchObject({ code: 0 });
    expect(restored.out).toContain('audited: every replica matches the snapshot');
    expect(readdirSync(at('new')).filter((name) => /^n\d$/.test(name))).toEqual(['n1', 'n2', 'n3']);
  });

  it('refuses to save into a non-empty folder, or to restore over a node', async () => {
    await refused(
      ['snapshot', 'save', 'saved'],
      1,
      /saved is not empty \(ALREADY_EXISTS\)\n next: pass a new or empty folder/,
    );
    const config = cluster.nodes.configPath;
    await refused(
      ['snapshot', 'restore', 'saved', '--config', config],
      1,
      /\(ALREADY_EXISTS\)\n next: .*--data/,
    );
    expect(await layout()).toBe(before);
  });

  it.each([
    [
      'a file cut short',
      (path: string) => truncateSync(groupFile(path), 100),
      /is truncated: it has 100 of \d+ bytes, .* byte 100 \(SNAPSHOT_DAMAGED\)/,
    ],
    [
      'a byte that flipped',
      (path: string) => {
        const bytes = readFileSync(groupFile(path));
        bytes.writeUInt8(bytes.readUInt8(90) ^ 1, 90);
        writeFileSync(groupFile(path), bytes);
      },
      /group-\d+\.snapshot.*\(SNAPSHOT_DAMAGED\)/,
    ],
    [
      'a file of another group',
      (path: string) => copyFileSync(join(path, 'group-1.snapshot'), groupFile(path)),
      /\(SNAPSHOT_DAMAGED\)/,
    ],
    [
      'a manifest that was edited',
      (path: string) => {
        const manifest = join(path, 'manifest.json');
        writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('"ackQuorum": 2', '"ackQuorum": 1'));
      },
      /is corrupt or was edited: checksum mismatch \(SNAPSHOT_DAMAGED\)/,
    ],
    [
      'a manifest of a newer railkv',
      (path: string) => {
        const manifest = join(path, 'manifest.json');
        writeFileSync(
          manifest,
          readFileSync(manifest, 'utf8').replace(/"railkvSnapshot": \d+/, '"railkvSnapshot": 99'),
        );
      },
      new RegExp(
        `has format 99, but this railkv supports only formats up to ${MANIFEST_FORMAT} \\(NEWER_FORMAT\\)`,
      ),
    ],
  ] as const)('refuses %s, to verify it and to restore it, and makes nothing', async (what, spoil, said) => {
    const name = what.replaceAll(' ', '-');
    const path = spoilt(name, spoil);
    await refused(['snapshot', 'verify', path], 1, said);
    const data = at(`new-${name}`);
    await refused(
      ['snapshot', 'restore', path, '--config', cluster.nodes.configPath, '--data', data],
      1,
      said,
    );
    expect(readdirSync(cluster.directory)).not.toContain(`new-${name}`);
  });

  it('refuses a folder that is not a snapshot', async () => {
    await refused(
      ['snapshot', 'verify', 'logs'],
      1,
      /has no manifest\.json: .* \(SNAPSHOT_UNFINISHED\)\n next: /,
    );
  });
});
