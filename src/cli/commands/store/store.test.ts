import { chmodSync, chownSync, cpSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { lacksRoot } from '../../../../test/prerequisites.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { writeJoinedNode } from '../../../ops/local-cluster/joined-node.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { runWith } from '../../testing/fakes.js';

const folder = temporaryFolder();
const config = join(folder, 'cluster.yaml');
const directory = (id: string) => join(folder, 'data', id);

beforeAll(() => {
  writeFileSync(
    config,
    `cluster: { name: test, replicas: 3 }
insecure: true
dataDirectory: data
nodes:
  - { id: n1, peer: '127.0.0.1:7101', client: '127.0.0.1:7201', http: '127.0.0.1:7301' }
  - { id: n2, peer: '127.0.0.1:7102', client: '127.0.0.1:7202', http: '127.0.0.1:7302' }
  - { id: n3, peer: '127.0.0.1:7103', client: '127.0.0.1:7203', http: '127.0.0.1:7303' }
`,
  );
});

describe('init, then store', () => {
  it('makes a directory for each node, once', async () => {
    const made = await runWith(['init', '--config', config, '-o', 'json']);
    expect(made.code).toBe(EXIT.ok);
    expect(JSON.parse(made.stdout)).toMatchObject({
      clusterId: expect.stringMatching(/^test-[0-9a-f]{8}$/) as string,
      directories: [{ node: 'n1', directory: directory('n1') }, { node: 'n2' }, { node: 'n3' }],
    });
    expect(await runWith(['init', '--config', config])).toMatchObject({ code: EXIT.refused });
  });

  it('audits them, and finds that their replicas agree', async () => {
    const ran = await runWith([
      'store',
      'audit',
      directory('n1'),
      directory('n2'),
      directory('n3'),
      '-o',
      'json',
    ]);
    expect(ran.code).toBe(EXIT.ok);
    expect(JSON.parse(ran.stdout)).toMatchObject({ problems: 0, nodes: [{}, {}, {}], disagreements: [] });
  });

  it('audits every node that data/n* matches, although the pattern also matches their cluster.json files', async () => {
    const data = join(folder, 'served');
    for (const id of ['n1', 'n2', 'n3']) cpSync(directory(id), join(data, id), { recursive: true });
    // The directory of n4 was deleted, and n2 crashed while it replaced its file.
    const files = ['n1.cluster.json', 'n2.cluster.json.new', 'n3.cluster.json', 'n4.cluster.json'];
    for (const name of files) writeFileSync(join(data, name), '{}');
    const matched = readdirSync(data)
      .sort()
      .map((name) => join(data, name));
    const ran = await runWith(['store', 'audit', ...matched, '-o', 'json']);
    expect(ran.code).toBe(EXIT.ok);
    expect(JSON.parse(ran.stdout)).toMatchObject({
      problems: 0,
      nodes: ['n1', 'n2', 'n3'].map((id) => ({ directory: join(data, id) })),
    });
  });

  it('does not pass an audit that was given no directory, or any other file', async () => {
    const known = join(folder, 'n1.cluster.json');
    writeFileSync(known, '{}');
    for (const paths of [[known], [directory('n1'), config]]) {
      const ran = await runWith(['store', 'audit', ...paths]);
      expect(ran.code).toBe(EXIT.refused);
      expect(ran.stderr).toContain(`${paths.at(-1)} is not a node's directory`);
    }
  });

  it.each(['audit', 'dump'])(
    '%s finds the store in the data directory of a node that joined',
    async (command) => {
      const data = join(folder, `joined-${command}`);
      cpSync(directory('n3'), join(data, 'n3'), { recursive: true });
      writeJoinedNode(data, {
        phase: 'made',
        joinId: 'join-1',
        nodeId: 'n3',
        clusterId: 'test',
        labels: {},
        logLevel: 'info',
        peer: '127.0.0.1:7103',
        client: '127.0.0.1:7203',
        http: '127.0.0.1:7303',
        replicas: 3,
        ackQuorum: 2,
      });
      expect(await runWith(['store', command, data])).toMatchObject({ code: EXIT.ok });
    },
  );

  it.skipIf(lacksRoot)("creates no root-owned files when root audits another user's node", async () => {
    const nobody = 65_534;
    const copy = join(folder, 'copy');
    cpSync(directory('n1'), copy, { recursive: true });
    const paths = () => [
      copy,
      ...readdirSync(copy, { recursive: true }).map((name) => join(copy, String(name))),
    ];
    chmodSync(folder, 0o755);
    for (const path of paths()) chownSync(path, nobody, nobody);
    expect((await runWith(['store', 'audit', copy])).code).toBe(EXIT.ok);
    process.seteuid?.(0);
    process.setegid?.(0);
    expect(paths().filter((path) => statSync(path).uid !== nobody)).toEqual([]);
  });

  it.each(['audit', 'dump'])(
    "%s explains what to pass when the path is not a node's directory",
    async (command) => {
      const nothing = await runWith(['store', command, join(folder, 'nothing')]);
      expect(nothing).toMatchObject({ code: EXIT.refused });
      expect(nothing.stderr).toContain("is not a node's directory: there is no such file (NOT_FOUND)");
      expect(nothing.stderr).toContain('next: name a node');
      const file = await runWith(['store', command, config]);
      expect(file.stderr).toContain("is not a node's directory: part of the path is not a folder");
    },
  );

  it('dumps them as one JSON object per line', async () => {
    const ran = await runWith(['store', 'dump', directory('n1'), '-o', 'json']);
    expect(ran.code).toBe(EXIT.ok);
    const rows = ran.stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { table: string; whole: boolean });
    expect(rows.length).toBeGreaterThan(1);
    expect(rows.every(({ whole }) => whole)).toBe(true);
    expect((await runWith(['store', 'dump', directory('n1'), '--log'])).stdout).toContain('log head head');
  });

  it('gives the next step if there is no store', async () => {
    const ran = await runWith(['store', 'audit', join(folder, 'nowhere')]);
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain("a node's own directory");
  });

  it('rejects an invalid cluster file, with the position of every error', async () => {
    const broken = join(folder, 'broken.yaml');
    writeFileSync(broken, 'cluster: { name: test, replcas: 3 }\ninsecure: false\n');
    const ran = await runWith(['init', '--config', broken]);
    expect(ran.code).toBe(EXIT.usage);
    expect(ran.stderr).toContain('broken.yaml:1:');
    expect(ran.stderr).toContain('broken.yaml:2:');
  });

  it('serves only a node that the file lists', async () => {
    const ran = await runWith(['serve', '--config', config, '--node', 'n9']);
    expect(ran.code).toBe(EXIT.usage);
    expect(ran.stderr).toContain('n1, n2, n3');
  });
});
