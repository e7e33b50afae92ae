import { expect, it } from 'vitest';
import { sampleCluster } from '../../../cli/testing/samples.js';
import type { Cluster } from '../../../client/index.js';
import { parseClusterConfig } from '../../config/cluster-config.js';
import { differencesOf } from './config-differences.js';

it('reports the sales mode only if the file sets a different one, by either of its names', () => {
  const inFile = (sales: string, cluster: Cluster['sales']): string[] => {
    const text = `cluster: { name: mine, replicas: 1, ackQuorum: 1${sales} }
insecure: true
dataDirectory: data
nodes: [{ id: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2, http: 127.0.0.1:3 }]`;
    const real = { ...sampleCluster, defaultReplicas: 1, defaultAckQuorum: 1, sales: cluster };
    return differencesOf(parseClusterConfig(text, 'cluster.yaml'), real, []).map(({ where }) => where);
  };
  expect(inFile('', 'notify')).not.toContain('cluster.sales');
  expect(inFile(', sales: notify', 'notify')).not.toContain('cluster.sales');
  expect(inFile(', sales: notify', 'paid')).toContain('cluster.sales');
  expect(inFile(', sales: paid', 'notify')).toContain('cluster.sales');
});

it('does not advise numbers that would make the file of a grown cluster invalid', () => {
  const text = `cluster: { name: mine, replicas: 1 }
insecure: true
dataDirectory: data
nodes: [{ id: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2, http: 127.0.0.1:3 }]`;
  const [replicas, ackQuorum] = differencesOf(parseClusterConfig(text, 'cluster.yaml'), sampleCluster, []);
  for (const difference of [replicas, ackQuorum]) expect(difference?.next).toMatch(/^leave it/);
});
