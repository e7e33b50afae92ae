import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { clusterKnownAt, readKnownCluster } from './known-cluster.js';

const NODE = {
  nodeId: 'n1',
  peerAddress: 'a:1',
  clientAddress: 'a:2',
  labels: { zone: 'a' },
  placement: true,
};
const KNOWN = { clusterId: 'main', revision: 3, removed: '', nodes: [NODE] };

function storeWith(content: unknown): string {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'n1.cluster.json'), JSON.stringify(content));
  return join(folder, 'n1');
}

it('reads the membership', () => {
  expect(readKnownCluster(storeWith(KNOWN), 'main')).toEqual(KNOWN);
});

it.each([
  null,
  ...[{ clusterId: 1 }, { revision: 1.5 }, { removed: null }, { nodes: {} }, { nodes: [null] }].map(
    (change) => ({ ...KNOWN, ...change }),
  ),
  ...[
    { peerAddress: 1 },
    { labels: null },
    { labels: [] },
    { labels: 'a' },
    { labels: { zone: 1 } },
    { placement: 1 },
  ].map((change) => ({ ...KNOWN, nodes: [{ ...NODE, ...change }] })),
])('rejects a malformed file: %j', (content) => {
  const store = storeWith(content);
  expect(clusterKnownAt(store)).toBeUndefined();
  expect(() => readKnownCluster(store, 'main')).toThrow('remove it');
});
