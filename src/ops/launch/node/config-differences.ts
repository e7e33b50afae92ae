/** Compares a cluster file with the replicated state, which takes precedence once the cluster exists. */

import type { Cluster, NodeInfo } from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { type Descriptor, formatLabels, labelsOf, stateOf } from '../../../health/nodes/node-state.js';
import { shellWord } from '../../../text/shell-word.js';
import { trustCommand } from '../../../text/trust-command.js';
import type { ClusterConfig } from '../../config/cluster-config.js';

export interface Difference {
  /** The setting that differs, such as `node n4` or `cluster.replicas`. */
  readonly where: string;
  /** The value in the file, or '-' if it has none. */
  readonly file: string;
  readonly cluster: string;
  /** Advice on whether to change the file or the cluster, and how. */
  readonly next: string;
}

export function differencesOf(
  config: ClusterConfig,
  cluster: Cluster,
  nodes: readonly NodeInfo[],
): Difference[] {
  const held = new Map(nodes.flatMap(({ node }) => (node ? [[node.nodeId ?? '', node] as const] : [])));
  const listed = new Set(config.nodes.map(({ id }) => id));
  const found: Difference[] = [];
  const compareNumber = (where: string, file: number, real: number): void => {
    if (file !== real)
      found.push({
        where,
        file: String(file),
        cluster: String(real),
        next:
          cluster.defaultReplicas > config.nodes.length
            ? 'leave it, because the file only bootstraps a cluster, and lists too few nodes for the current numbers'
            : `write ${real} into the file, which only bootstraps a cluster; or change the default for new groups: railkv replication set ${config.cluster.replicas} --ack-quorum ${config.cluster.ackQuorum}; add --all for the existing groups`,
      });
  };
  compareNumber('cluster.replicas', config.cluster.replicas, cluster.defaultReplicas);
  compareNumber('cluster.ackQuorum', config.cluster.ackQuorum, cluster.defaultAckQuorum);
  const { sales } = config.cluster;
  if (sales !== undefined && sales !== cluster.sales)
    found.push({
      where: 'cluster.sales',
      file: sales,
      cluster: cluster.sales,
      next: `write ${cluster.sales} into the file, because the setting applies only to a new cluster; or change this cluster: railkv sales ${sales}`,
    });
  const trusted = config.cluster.trustedAgencies && [...new Set(config.cluster.trustedAgencies)].sort();
  if (trusted !== undefined && trusted.join(' ') !== cluster.trustedAgencies?.join(' '))
    found.push({
      where: 'cluster.trustedAgencies',
      file: `[${trusted.join(', ')}]`,
      cluster: cluster.trustedAgencies ? `[${cluster.trustedAgencies.join(', ')}]` : '-',
      next: `correct the file, because the setting applies only to a new cluster; or change this cluster: ${trustCommand(trusted)}`,
    });
  for (const node of config.nodes) found.push(...ofNode(node, held.get(node.id)));
  for (const [id, node] of held)
    if (!listed.has(id) && stateOf(node) !== 'removed')
      found.push({
        where: `node ${id}`,
        file: '-',
        cluster: `${node.clientAddress ?? ''}, ${stateOf(node)}`,
        next: 'this node joined later: if it runs with railkv serve --data DIR, it needs no entry in the file',
      });
  return found;
}

function ofNode(
  { id, peer, client, labels, placement }: ClusterConfig['nodes'][number],
  node: Descriptor | undefined,
): Difference[] {
  const where = `node ${id}`;
  if (node === undefined)
    return [
      {
        where,
        file: client,
        cluster: '-',
        next: `listing a node does not add it to the cluster: railkv serve --join HOST:PORT --id ${shellWord(id)} ...`,
      },
    ];
  if (stateOf(node) === 'removed')
    return [
      { where, file: client, cluster: 'removed', next: 'remove it from the file: its id cannot be reused' },
    ];
  const found: Difference[] = [];
  const compare = (what: string, file: string, real: string, next: string): void => {
    if (file !== real) found.push({ where: `${where} ${what}`, file, cluster: real, next });
  };
  const correct = 'correct the file';
  compare('peer', peer, node.peerAddress ?? '', correct);
  compare('client', client, node.clientAddress ?? '', correct);
  const wanted = Object.entries(labels).sort(([a], [b]) => compareText(a, b));
  const real = labelsOf(node).filter(([key]) => key === 'zone' || key === 'host' || key in labels);
  compare(
    'labels',
    formatLabels(wanted),
    formatLabels(real),
    wanted.length === 0
      ? correct
      : `correct the file, or: railkv node label ${shellWord(id)} ${formatLabels(wanted)}`,
  );
  compare(
    'placement',
    String(placement),
    String(node.placement ?? false),
    'set it for the nodes that host group 0 (railkv group show 0)',
  );
  return found;
}
