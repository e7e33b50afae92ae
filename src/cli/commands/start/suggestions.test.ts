import { expect, it } from 'vitest';
import { clusterExport } from './suggestions.js';

const nodes = [{ client: '127.0.0.1:17201' }, { client: '127.0.0.1:17202' }];

it('suggests an export when other commands would not find this cluster', () => {
  expect(clusterExport('/srv/other.yaml', nodes)).toEqual([
    'export RAILKV_CLUSTER=127.0.0.1:17201,127.0.0.1:17202',
  ]);
  expect(clusterExport('./cluster.yaml', nodes)).toEqual([]);
  expect(clusterExport(undefined, nodes)).toEqual([]);
});
