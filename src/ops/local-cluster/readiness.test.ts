import { expect, it } from 'vitest';
import type { ClusterView } from '../../health/cluster-view.js';
import { whatIsMissing } from './readiness.js';

it('is not ready while a started node is no member, although the cluster is healthy', () => {
  const view = {
    nodes: [{ node: { nodeId: 'n2' }, status: {} }],
    groups: [0, 1].map((group) => ({ group, leader: 'n2' })),
  } as unknown as ClusterView;
  expect(whatIsMissing(view, new Set(['n1', 'n2']))).toBe('waiting for n1 to answer');
  expect(whatIsMissing(view, new Set(['n2']))).toBeUndefined();
});
