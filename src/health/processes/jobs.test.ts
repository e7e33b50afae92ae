import { describe, expect, it } from 'vitest';
import { each, fakeClient } from '../../cli/testing/fakes.js';
import { sampleCluster, sampleNode } from '../../cli/testing/samples.js';
import type { KvPair } from '../../client/index.js';
import type { Deployed } from '../../rules/cluster/jobs.js';
import { HOUR_MS } from '../../rules/dates.js';
import { type ClusterView, viewCluster } from '../cluster-view.js';
import { findJobs, jobProblems, missingProcesses, startNode, unstartedBackup } from './jobs.js';

const NOW_MS = 1_000 * HOUR_MS;
const ago = (hours: number): number => NOW_MS - hours * HOUR_MS;

/** @param lists The list that each node has. */
function viewOf(lists: Readonly<Record<string, Partial<Deployed>>>): Promise<ClusterView> {
  const nodeStatus = async (id: string) =>
    sampleNode(id, [], {
      wallClockMs: NOW_MS,
      ...(lists[id] && { deployed: { changedMs: 1, jobs: [], services: [], ...lists[id] } }),
    });
  return viewCluster(fakeClient({ cluster: { describe: async () => sampleCluster, nodeStatus } }), {});
}

describe('the jobs and processes of a deployment', () => {
  const success = (hours: number, everyHours = 24): string =>
    JSON.stringify({ atMs: ago(hours), everyMs: everyHours * HOUR_MS });

  it.each([
    ['a new job', 25, undefined, undefined],
    ['a job that has never succeeded', 27, undefined, 'has not succeeded since its deployment 1d 3h ago'],
    ['a recent success', 500, success(25), undefined],
    ['an old success', 500, success(27), 'last succeeded 1d 3h ago'],
    ['a weekly job', 500, success(100, 168), undefined],
    ['a success that came with a restore', 1, success(100), undefined],
    ['an invalid record', 27, 'text', 'has not succeeded'],
  ])('judges %s', async (_, deployedHours, record, diagnostic) => {
    const view = await viewOf({
      n2: { jobs: [{ name: 'snapshot', machine: 's2', sinceMs: ago(deployedHours) }] },
    });
    const pairs =
      record === undefined
        ? []
        : [{ key: 'railkv-jobs/snapshot', value: new TextEncoder().encode(record) } as KvPair];
    const jobs = await findJobs(fakeClient({ kv: { scan: () => each(pairs) } }), view, {});
    expect(jobProblems(view.nodes, jobs).map(({ message }) => message)).toEqual(
      diagnostic === undefined ? [] : [expect.stringContaining(diagnostic)],
    );
  });

  it('misses only the service processes of the latest list', async () => {
    const at = (machine: string) => ({ address: `${machine}:7401`, machine, unit: 'railkv-services' });
    const { nodes } = await viewOf({
      n1: { services: [at('s0')] },
      n2: { changedMs: 2, services: [at('s1'), at('s2')] },
    });
    expect(
      missingProcesses(nodes, [{ address: 's1:7401', status: undefined, silence: undefined }]),
    ).toMatchObject([{ kind: 'service-missing', subject: 's2:7401' }]);
  });

  it('reports a deployed backup until the nodes know its lag', async () => {
    const { nodes } = await viewOf({ n1: { jobs: [{ name: 'backup', machine: 'b1', sinceMs: NOW_MS }] } });
    expect(unstartedBackup(nodes)).toMatchObject([{ kind: 'job-overdue', subject: 'backup' }]);
    const backup = { cause: '', retentionOverdue: false };
    expect(
      unstartedBackup(nodes.map((node) => ({ ...node, status: node.status && { ...node.status, backup } }))),
    ).toEqual([]);
  });

  it('advises the data directory for a joined node, which the cluster file may not list', async () => {
    const nodes = (await viewOf({})).nodes.map((each) => ({
      ...each,
      node: { ...each.node, nodeId: 'n4', joined: true as const },
    }));
    expect(startNode('n4', nodes)).toMatch(/railkv serve --data DIR$/);
  });

  it('advises kubectl in a release of the Helm chart', async () => {
    const jobs = [{ name: 'backup', machine: 'rail-backup', sinceMs: NOW_MS }];
    const { nodes } = await viewOf({ n1: { release: 'rail', jobs } });
    expect(unstartedBackup(nodes)[0]?.next).toContain(
      'kubectl logs --selector app.kubernetes.io/instance=rail,app.kubernetes.io/component=backup',
    );
    expect(startNode('n3', nodes)).toContain('kubectl describe pods');
  });

  it('advises systemctl only in a deployed cluster', async () => {
    expect(startNode('n3', (await viewOf({ n1: {} })).nodes)).toContain('systemctl start railkv@n3');
    expect(startNode('n3', (await viewOf({})).nodes)).toBe('railkv serve --node n3');
  });
});
