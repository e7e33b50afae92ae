import { chownSync, mkdtempSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { runWith } from '../../src/cli/testing/fakes.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { LevelDisk } from '../../src/store/level/level-disk.js';
import { NodeStore } from '../../src/store/node-store.js';
import { lacksRoot } from '../prerequisites.js';

let folder: string;
const directory = (id: string): string => join(folder, 'data', id);

beforeAll(async () => {
  folder = temporaryFolder();
  const config = join(folder, 'cluster.yaml');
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
  expect((await runWith(['init', '--config', config])).code).toBe(EXIT.ok);
});
afterEach(() => {
  if (process.getuid?.() !== 0) return;
  process.seteuid?.(0);
  process.setegid?.(0);
});

const recover = (lost: string, ...left: readonly string[]) =>
  runWith(['recover', 'placement', '--lost', lost, '--data', ...left.map(directory), '--yes']);

function give(id: string, user: number): void {
  const inside = readdirSync(directory(id), { recursive: true }).map((name) =>
    join(directory(id), String(name)),
  );
  for (const path of [directory(id), ...inside]) chownSync(path, user, user);
}

const incarnationOf = async (id: string): Promise<number> =>
  (await NodeStore.identityOf(new LevelDisk(directory(id)))).incarnation;

describe('recover placement', () => {
  it('recovers the placement driver from the surviving directory', async () => {
    const ran = await recover('n2,n3', 'n1');
    expect(ran.code, ran.stderr).toBe(EXIT.ok);
    expect(ran.stdout).toContain('the placement driver was recovered from');
  });

  it.skipIf(lacksRoot)('refuses root directories of different users, and opens none', async () => {
    give('n3', 65_534);
    const before = await incarnationOf('n1');
    const ran = await recover('n2', 'n1', 'n3');
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain(
      `${directory('n1')} and ${directory('n3')} belong to different users (OWNERS_DIFFER)`,
    );
    expect(await incarnationOf('n1')).toBe(before);
    expect(statSync(directory('n3')).uid).toBe(65_534);
  });
});

describe('recover directories', () => {
  const TAKEN = '2020-01-01T00:00:00Z';

  it.each([
    ['a time without an offset', ['--taken', '2020-01-01T00:00'], EXIT.usage, 'not a time with a UTC offset'],
    ['a time in the future', ['--taken', '2999-01-01T00:00Z'], EXIT.usage, 'is in the future'],
    ['a node that is both given and lost', ['--taken', TAKEN, '--lost', 'n2'], EXIT.refused, 'declared lost'],
    ['a cluster that has never run', ['--taken', TAKEN], EXIT.refused, 'a sound replica of group 0'],
  ])('refuses %s, and leaves its folder empty', async (_what, args, code, message) => {
    const out = mkdtempSync(join(folder, 'out-'));
    const ran = await runWith(['recover', 'directories', '--data', directory('n2'), '--out', out, ...args]);
    expect(ran.stderr).toContain(message);
    expect(ran.code).toBe(code);
    expect(readdirSync(out)).toEqual([]);
  });

  it('refuses a folder that is not empty', async () => {
    const args = ['--data', directory('n2'), '--taken', TAKEN, '--out', folder];
    const ran = await runWith(['recover', 'directories', ...args]);
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain('is not empty');
  });
});
