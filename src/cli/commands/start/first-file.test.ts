import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { readClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { clusterFileToStart } from './first-file.js';

it('--single creates one node with its own data once, and leaves a larger cluster alone', () => {
  const folder = temporaryFolder();
  const three = join(folder, 'cluster.yaml');
  copyFileSync('cluster.yaml', three);
  const printed: string[] = [];
  const single = (name: string) =>
    clusterFileToStart(
      { config: join(folder, name), single: true },
      three,
      (text) => void printed.push(text),
    );
  expect(() => single('cluster.yaml')).toThrow('lists 3');
  expect(single('one.yaml').config).toMatchObject({
    cluster: { replicas: 1, ackQuorum: 1 },
    nodes: [{ id: 'n1' }],
  });
  expect(single('one.yaml').places.data).not.toBe(readClusterFile(three).places.data);
  expect(printed).toHaveLength(1);
});
