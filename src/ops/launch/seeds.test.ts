import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { writeKnownCluster } from '../../server/main/known-cluster.js';
import { UsageError } from '../../text/usage-error.js';
import { findSeeds } from './seeds.js';

const nothing = { cluster: undefined, config: undefined, env: {} };

function file(text: string): string {
  const path = join(temporaryFolder(), 'cluster.yaml');
  writeFileSync(path, text);
  return path;
}

describe('seeds', () => {
  it('come from --cluster before anything else', () => {
    const env = { RAILKV_CLUSTER: 'elsewhere:1' };
    expect(findSeeds({ ...nothing, cluster: 'a:1, [::1]:2', config: 'missing.yaml', env })).toEqual([
      'a:1',
      '[::1]:2',
    ]);
  });

  it('come from the environment unless a file is named', () => {
    const env = { RAILKV_CLUSTER: 'elsewhere:1' };
    const config = file(
      'nodes: [{ id: n1, client: "127.0.0.1:7201" }, { id: n2, client: "127.0.0.1:7202" }]',
    );
    expect(findSeeds({ ...nothing, env })).toEqual(['elsewhere:1']);
    expect(findSeeds({ ...nothing, config, env })).toEqual(['127.0.0.1:7201', '127.0.0.1:7202']);
  });

  it.each([
    ['n1:1', ['n1:1', 'n2:1']],
    ['elsewhere:1', ['elsewhere:1']],
  ])('include joined nodes only if the data agrees with the listed address %s', (client, seeds) => {
    const config = file(`dataDirectory: .\nnodes: [{ id: n1, client: "${client}" }]`);
    const nodes = ['n1', 'n2'].map((nodeId) => ({
      nodeId,
      clientAddress: `${nodeId}:1`,
      peerAddress: '',
      labels: {},
      placement: true,
    }));
    writeKnownCluster(join(config, '../n1'), { clusterId: 'c', revision: 1, removed: '', nodes });
    expect(findSeeds({ ...nothing, config })).toEqual(seeds);
  });

  it.each(['', 'localhost', 'a:1,b', 'a b:1', 'a:port'])('refuse the address %j', (cluster) => {
    expect(() => findSeeds({ ...nothing, cluster })).toThrow(UsageError);
  });

  it('refuse a file that is missing, is not YAML, or names no node', () => {
    expect(() => findSeeds({ ...nothing, config: '/nowhere/cluster.yaml' })).toThrow(/there is no file/);
    expect(() => findSeeds({ ...nothing, config: file('nodes: [') })).toThrow(UsageError);
    expect(() => findSeeds({ ...nothing, config: file('cluster: {}') })).toThrow(/lists no node/);
  });
});
