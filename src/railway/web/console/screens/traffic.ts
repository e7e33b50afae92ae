/** The console's screen of the recent traffic, which shows the figures of `railkv top`. */
import { html } from 'hono/html';
import type { Rates } from '../../../../health/rates.js';
import { formatLatency, formatRate } from '../../../../text/format.js';
import type { Content, Html, Page, Screen } from '../page.js';
import { CHARTS, chart } from '../parts/charts.js';
import { card, count, table, whenRead } from '../parts/elements.js';
import { gatewayTable } from '../parts/gateway-table.js';
import { hotLists } from '../parts/hot-lists.js';

const HOT_SHOWN = 10;

export async function trafficScreen(page: Page): Promise<Screen> {
  const gateways = await page.lookups.gateways();
  const { traffic } = page.poller;
  return {
    title: 'Traffic',
    lead: 'Up to 15 minutes, measured on the nodes. A red band marks a time in which a node did not respond.',
    body: [
      html`<div class="columns two">${Object.values(CHARTS).map((each) => chart(page, each))}</div>`,
      card('By gateway', whenRead(gateways, gatewayTable), { reading: gateways }),
      hotLists(page, HOT_SHOWN),
      card(
        'By node',
        whenRead(traffic, (rates) => [byNode(rates), silentNodes(rates)]),
        { reading: traffic },
      ),
    ],
  };
}

const silentNodes = ({ silent }: Rates): Content =>
  silent.length > 0 && html`<p class="note">No response from ${silent.join(', ')}.</p>`;

function byNode({ nodes }: Rates): Html {
  return table('Traffic by node', nodes, ({ nodeId }) => nodeId, [
    { title: 'Node', cell: ({ nodeId }) => nodeId },
    { title: 'Held/s', kind: 'number', cell: (node) => formatRate(node.heldPerSecond) },
    { title: 'Paid/s', kind: 'number', cell: (node) => formatRate(node.ordersPerSecond) },
    { title: 'Refused/s', kind: 'number', cell: (node) => formatRate(node.refusedPerSecond) },
    { title: 'Queries/s', kind: 'number', cell: (node) => formatRate(node.queriesPerSecond) },
    { title: 'Command p50', kind: 'number', cell: (node) => formatLatency(node.commandP50) },
    { title: 'Command p99', kind: 'number', cell: (node) => formatLatency(node.commandP99) },
    { title: 'Query p99', kind: 'number', cell: (node) => formatLatency(node.queryP99) },
    { title: 'Entries to apply', kind: 'number', cell: (node) => count(node.behindMost) },
    { title: 'CPU', kind: 'number', cell: (node) => `${Math.round(node.cpu * 100)}%` },
  ]);
}
