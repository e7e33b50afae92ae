/** Tests `railkv leaders` on a simulated cluster, whose nodes n1, n2 and n3 are in the zones a, b and c. */

import { beforeEach, expect, it } from 'vitest';
import { trainKey } from '../../src/proto/keys.js';
import { changeGroup } from '../sim/change-group.js';
import { Cluster } from '../sim/cluster.js';
import { lineEntry } from '../sim/sample-commands.js';
import { runOn } from '../sim/site/cli.js';

let cluster: Cluster;

beforeEach(async () => {
  cluster = await Cluster.start({ seed: 1 });
  await cluster.registerLines(['coast', 'coastal'].map((line) => ({ ...lineEntry(), line })));
});

async function railkv(line: string): Promise<string> {
  const { out, err } = await runOn(cluster, line, { caller: 'operator' });
  return out + err;
}

/** @param nodes The leaders of the groups 0, 1 and so on. */
const ledBy = (...nodes: readonly string[]): Promise<void> =>
  cluster.until(
    () => nodes.every((node, group) => cluster.leaderOf(group)?.id === node),
    `the leaders are ${nodes.join()}`,
    60_000,
  );

it("keeps a line's zone through a split and a restart, and uses the cluster's once it is cleared", async () => {
  await railkv('leaders prefer c');
  await railkv('leaders prefer b --line coast');
  await ledBy('n3', 'n3', 'n2', 'n3');
  await changeGroup(cluster, 2, { splitGroup: { key: trainKey('coast', 'G5') } });
  for (const node of cluster.nodes) node.kill();
  for (const node of cluster.nodes) await cluster.finish(node.start());
  await ledBy('n3', 'n3', 'n2', 'n3', 'n2');
  expect(await railkv('leaders show')).toBe(
    'the cluster prefers zone c, which leads 3 of 3 groups\nline coast prefers zone b, which leads 2 of 2 groups\n',
  );
  await railkv('leaders clear --line coast');
  await ledBy('n3', 'n3', 'n3', 'n3', 'n3');
});

it('reports a zone that cannot lead, and returns the leaders afterwards', async () => {
  await railkv('leaders prefer c');
  await ledBy('n3', 'n3', 'n3', 'n3');
  cluster.node('n3').kill();
  await cluster.run(30_000);
  expect(await railkv('status')).toContain(
    'note: the cluster prefers zone c, which leads 0 of 4 groups: no node in that zone responds',
  );
  await cluster.finish(cluster.node('n3').start());
  await ledBy('n3', 'n3', 'n3', 'n3');
  expect(await railkv('status -o json')).not.toContain('leaders-outside-zone');
});

it('refuses a manual transfer out of the zone, and keeps one within it', async () => {
  await railkv('leaders prefer c');
  await ledBy('n3', 'n3', 'n3', 'n3');
  await expect(changeGroup(cluster, 0, { transferLeader: { nodeId: 'n1' } })).rejects.toThrow(
    'n1 is outside zone c',
  );
  await railkv('node label n1 zone=c');
  await changeGroup(cluster, 0, { transferLeader: { nodeId: 'n1' } });
  await cluster.run(40_000);
  expect(cluster.leaderOf(0)?.id).toBe('n1');
});

it('rejects an unknown or empty zone or line', async () => {
  expect(await railkv('leaders prefer z')).toContain('no node is in zone z: choose one of a, b, c');
  expect(await railkv('leaders prefer ')).toContain('the zone is missing or empty');
  expect(await railkv('leaders prefer a --line hills')).toContain('the cluster has no line hills');
  expect(await railkv('leaders prefer a --line ')).toContain('the line is empty');
  expect(await railkv('leaders show')).toContain('no zone is preferred');
});
