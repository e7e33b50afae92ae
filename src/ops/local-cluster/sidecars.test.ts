import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { fakeClient } from '../../cli/testing/fakes.js';
import { sampleCluster } from '../../cli/testing/samples.js';
import type { RailkvClient } from '../../client/index.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { RailkvError } from '../../proto/errors.js';
import type { ClusterFile } from './cluster-file.js';
import { markRestored } from './data-directory.js';
import { Sidecars } from './sidecars.js';

let directory: string;
beforeEach(() => {
  directory = temporaryFolder();
});

function aroundOf(config: object): Sidecars {
  return new Sidecars({
    file: {
      path: join(directory, 'cluster.yaml'),
      config: { nodes: [], ...config },
      places: { data: directory, logOf: (id: string) => join(directory, `${id}.log`) },
    } as unknown as ClusterFile,
    main: join(directory, 'no-program.js'),
    fareArguments: [],
    rules: '',
    freePort: () => Promise.resolve(0),
    wait: () => new Promise((resolve) => setTimeout(resolve, 10)),
    print: () => {},
  });
}
const cluster = { describe: () => Promise.resolve(sampleCluster) };

it('does not charge or notify the buyers of a restored cluster until its id is configured', async () => {
  const { clusterId } = sampleCluster;
  const start = async (services: object, isFirst = false): Promise<string> => {
    const around = aroundOf({ cluster: { sales: 'paid' }, file: 'new.yaml', services });
    const { problem } = await around.start(fakeClient({ cluster }), isFirst);
    await around.stop();
    return `${problem?.message}; ${problem?.next}`;
  };
  markRestored(directory, 'main-1', 'another');
  expect(await start({ bank: {} })).toContain('not served: services exited');
  rmSync(join(directory, 'services.log'));
  markRestored(directory, 'main-1', clusterId);
  expect(await start({ bank: {} })).toContain(
    `restored from a snapshot of main-1; if it replaces that cluster, add clusterId: ${clusterId}`,
  );
  expect(existsSync(join(directory, 'services.log'))).toBe(false);
  expect(await start({ bank: {}, clusterId })).toContain('not served: services exited');
  await start({ bank: {} }, true); // recreated in the same directory
  expect(await start({ bank: {} })).toContain('not served: services exited');
});

it('reports the error with which the services exited, and its next step', async () => {
  const error = 'error: fares.csv:2: no fare\nfares.csv:3: no class (USAGE)\n next: correct the file\n';
  const program = `process.stderr.write(${JSON.stringify(`a warning\n${error}`)}); process.exitCode = 2;`;
  writeFileSync(join(directory, 'no-program.js'), program);
  const around = aroundOf({ cluster: { sales: 'paid' }, services: { bank: {} } });
  const { problem } = await around.start(fakeClient({ cluster }), false);
  await around.stop();
  expect(problem).toMatchObject({ kind: 'no-order-service', next: 'correct the file' });
  expect(problem?.message).toMatch(/not served: fares.csv:2: no fare\nfares.csv:3: no class \(USAGE\)$/);
});

it('turns on notifications for a new cluster, unless its file states a sales mode', async () => {
  const set: unknown[] = [];
  for (const sales of [undefined, 'open', 'paid'] as const) {
    const around = aroundOf({ cluster: { ...(sales && { sales }) }, services: { bank: {} } });
    const client = fakeClient({
      cluster,
      operations: {
        setSettings: (wish) => {
          set.push([sales, wish]);
          return Promise.reject(new Error('the test needs no answer'));
        },
      },
    });
    await around.start(client, true).catch(() => {});
    await around.stop();
  }
  expect(set).toEqual([[undefined, { sales: 2 }]]);
});

it('starts although the cluster is too busy to respond, and reports that the services may be unavailable', async () => {
  const describe = () => Promise.reject(new RailkvError('DEADLINE_EXCEEDED', 'nothing was done in time'));
  const around = new Sidecars({
    file: {} as ClusterFile,
    main: 'main.js',
    fareArguments: [],
    rules: 'rules.yaml',
    freePort: async () => 1,
    wait: async () => {},
    print: () => {},
  });
  const { lines } = await around.start({ cluster: { describe } } as unknown as RailkvClient, true);
  expect(lines).toEqual([expect.stringMatching(/may be unavailable: nothing was done in time/)]);
  await around.stop();
});
