/** The console's screen of the nodes and the service processes. */
import { html } from 'hono/html';
import type { NodeStatus } from '../../../../client/index.js';
import { certificateDaysLeft, type NodeView } from '../../../../health/cluster-view.js';
import { formatLabels, labelsOf } from '../../../../health/nodes/node-state.js';
import { ifAvailable } from '../../../../health/placement.js';
import type { ServiceView } from '../../../../health/processes/services.js';
import { formatBytes, formatElapsed, plural } from '../../../../text/format.js';
import type { Content, Html, Page, Screen } from '../page.js';
import { bar, card, count, empty, paged, pill, table } from '../parts/elements.js';
import { nodePills } from '../parts/replica-map.js';

export function nodesScreen(page: Page): Screen {
  const { nodes, services } = page.status.view;
  const { items, pager } = paged(
    page,
    nodes.toSorted((a, b) => Number(a.status !== undefined) - Number(b.status !== undefined)),
  );
  const reading = page.poller.status;
  return {
    title: 'Nodes',
    lead: 'Nodes that do not respond come first.',
    body: [
      card('Nodes', [nodeTable(page, items), pager], { reading }),
      card(
        'Service processes',
        services.length === 0 ? empty('No service process is connected.') : serviceTable(services),
        { reading },
      ),
    ],
  };
}

const ifUp =
  (cell: (status: NodeStatus) => Content) =>
  ({ status }: NodeView): Content =>
    status === undefined ? '-' : cell(status);

function nodeTable({ status: cluster, link }: Page, nodes: readonly NodeView[]): Html {
  const disk = ({ nodeId, diskFreeBytes, lowOnDisk }: NodeStatus): Content => {
    const total = ifAvailable(cluster.placement)?.nodes.get(nodeId)?.diskTotalBytes ?? 0;
    return [
      formatBytes(diskFreeBytes),
      total > 0 && bar(total, [[lowOnDisk ? 'lost' : 'share', total - diskFreeBytes]]),
    ];
  };
  const certificate = (status: NodeStatus): string => {
    const days = certificateDaysLeft(status);
    return days === undefined ? 'no TLS' : days < 0 ? 'expired' : plural(days, 'day');
  };
  return table('Nodes', nodes, ({ node }) => node.nodeId, [
    {
      title: 'Node',
      cell: ({ node }) =>
        html`<a href="${link('/groups', { node: node.nodeId })}">${node.nodeId}</a><small>${node.clientAddress}</small>`,
    },
    { title: 'State', cell: (view) => nodePills(cluster, view) },
    { title: 'Leads', kind: 'number', cell: ifUp(({ groupsLed }) => count(groupsLed)) },
    { title: 'Replicas', kind: 'number', cell: ifUp(({ groupsHosted }) => count(groupsHosted)) },
    { title: 'Memory', kind: 'number', cell: ifUp(({ rssBytes }) => formatBytes(rssBytes)) },
    { title: 'Disk free', kind: 'number', cell: ifUp(disk) },
    { title: 'Up for', kind: 'number', cell: ifUp(({ uptimeMs }) => formatElapsed(uptimeMs)) },
    { title: 'Version', cell: ifUp(({ version }) => version) },
    { title: 'Certificate', cell: ifUp(certificate) },
    { title: 'Labels', kind: 'text', cell: ({ node }) => formatLabels(labelsOf(node)) },
  ]);
}

function serviceTable(services: readonly ServiceView[]): Html {
  const state = ({ status }: ServiceView): Html => {
    if (status === undefined) return pill({ text: 'unreachable', tone: 'bad' });
    const faults = status.faults.length;
    return pill(faults > 0 ? { text: plural(faults, 'fault'), tone: 'warn' } : { text: 'up', tone: 'good' });
  };
  return table('Service processes', services, ({ address }) => address, [
    { title: 'Address', cell: ({ address }) => address },
    { title: 'State', cell: state },
    { title: 'Services', kind: 'text', cell: ({ status }) => status?.services.join(', ') ?? '-' },
  ]);
}
