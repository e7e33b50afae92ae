import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { LEVEL_HOLD_KEY } from '../../rules/cluster/level-hold.js';
import { type FakeApis, runWith } from '../testing/fakes.js';
import { sampleCluster, sampleNode, sampleTimetable } from '../testing/samples.js';

/** A cluster at level 32 whose nodes support `level`. */
function clusterOf(level: number, keys: Set<string>, clusterLevel = 32): FakeApis {
  return {
    cluster: {
      describe: () => Promise.resolve(sampleCluster),
      routes: () => Promise.resolve([]),
      nodeStatus: (node) => Promise.resolve(sampleNode(node, [], { level, clusterLevel })),
    },
    tickets: sampleTimetable(),
    operations: {
      nodes: () => Promise.resolve({ nodes: [], settings: {} } as never),
      operators: () => Promise.resolve({ operators: [], more: false } as never),
    },
    kv: {
      get: (key) => Promise.resolve(keys.has(key) ? ({} as never) : undefined),
      put: (key) => Promise.resolve({ revision: keys.add(key).size } as never),
      delete: (key) => Promise.resolve({ found: keys.delete(key) } as never),
    },
  };
}

const jsonOf = async (apis: FakeApis, ...args: string[]): Promise<unknown> =>
  JSON.parse((await runWith([...args, '-o', 'json'], apis)).stdout);

describe('railkv level', () => {
  it('holds and releases the level, and both are safe to repeat', async () => {
    const keys = new Set<string>();
    const apis = clusterOf(32, keys);
    const held = await runWith(['level', 'hold'], apis);
    expect(held.stdout).toContain('done the cluster level is held at 32');
    expect(held.stderr).not.toContain('warning');
    expect([...keys]).toEqual([LEVEL_HOLD_KEY]);
    expect(await jsonOf(apis, 'level', 'hold')).toEqual({ levelHeld: true, level: 32, changed: false });
    expect(await jsonOf(apis, 'level', 'release')).toEqual({ levelHeld: false, changed: true });
    expect([...keys]).toEqual([]);
    expect(await jsonOf(apis, 'level', 'release')).toEqual({ levelHeld: false, changed: false });
  });

  it('promises no way back to a level below the floor', async () => {
    const { stderr } = await runWith(['level', 'hold'], clusterOf(31, new Set(), 31));
    expect(stderr).toContain('raises the level to 32 despite the hold');
  });

  it('says that a hold after the rise keeps no way back', async () => {
    const { stderr } = await runWith(['level', 'hold'], clusterOf(33, new Set(), 33));
    expect(stderr).toContain('cannot return to the previous release');
  });

  it('warns that a hold after the last upgrade may be too late', async () => {
    const { stderr } = await runWith(['level', 'hold'], clusterOf(33, new Set()));
    expect(stderr).toContain('every node already supports level 33');
  });
});

describe('railkv status', () => {
  it('notes a held level, and exits with 0', async () => {
    const apis = clusterOf(33, new Set([LEVEL_HOLD_KEY]));
    const { code, stdout } = await runWith(['status'], apis);
    expect(code).toBe(EXIT.ok);
    expect(stdout).toContain('note: the cluster level is held at 32, although every node supports level 33');
    const json = { level: 32, levelHeld: true, problems: [], notes: [{ kind: 'level-held' }] };
    expect(await jsonOf(apis, 'status')).toMatchObject(json);
  });

  it.each([
    ['0.0.1', true],
    [sampleNode('n1', []).version, false],
  ])('advises upgrading a service of version %s before the release: %s', async (version, isOlder) => {
    const apis = clusterOf(33, new Set([LEVEL_HOLD_KEY]));
    const cluster = {
      ...apis.cluster,
      describe: async () => ({ ...sampleCluster, services: ['a:1'] }),
      serviceStatus: async () => ({ services: ['notifications'], faults: [], version }),
    };
    const { stdout } = await runWith(['status'], { ...apis, cluster });
    expect(stdout).toContain(`notifications (version ${version})`);
    expect(stdout.includes('upgrade the services at a:1 first')).toBe(isOlder);
  });

  it('distinguishes a level that is not held from a hold that cannot be read', async () => {
    const apis = clusterOf(32, new Set());
    expect(await jsonOf(apis, 'status')).toMatchObject({ levelHeld: false, notes: [] });
    const kv = { get: () => Promise.reject(new RailkvError('NO_LEADER', 'no replica responded')) };
    expect(await jsonOf({ ...apis, kv }, 'status')).toMatchObject({ levelHeld: null, notes: [] });
  });
});
