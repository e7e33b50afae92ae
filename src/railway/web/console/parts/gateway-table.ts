/** The table of the gateways: how old the view is from which each answers searches, and which classes of requests it refuses. */
import { html } from 'hono/html';
import { formatBytes, formatRate } from '../../../../text/format.js';
import type { GatewayLoad } from '../gateway-load.js';
import type { Content } from '../page.js';
import { count, empty, pill, table } from './elements.js';

/** The alert RailkvViewOld has the same threshold. */
const OLD_MS = 15_000;

function viewAge({ view, failure }: GatewayLoad): Content {
  if (failure !== undefined) return html`${pill({ text: 'no response', tone: 'bad' })} ${failure}`;
  if (view === undefined) return 'not reported';
  return pill({ text: `${(view.ageMs / 1_000).toFixed(1)} s`, tone: view.ageMs > OLD_MS ? 'bad' : 'good' });
}

function refusals({ refused }: GatewayLoad): Content {
  if (refused.size === 0) return '-';
  const classes = [...refused]
    .filter(([, { total }]) => total > 0)
    .map(
      ([name, { total, perSecond }]) =>
        `${name} ${count(total)}${perSecond ? ` (now ${formatRate(perSecond)}/s)` : ''}`,
    );
  return classes.join(', ') || 'none';
}

export function gatewayTable(gateways: readonly GatewayLoad[]): Content {
  if (gateways.length === 0)
    return empty('This process serves no shop. List the metrics addresses of the gateways in web.gateways.');
  return table('Views and refusals by gateway', gateways, ({ name }) => name, [
    { title: 'Gateway', cell: ({ name }) => name },
    { title: 'Age of the view', kind: 'text', cell: viewAge },
    { title: 'Dates', kind: 'number', cell: ({ view }) => (view ? count(view.dates) : '-') },
    { title: 'Size', kind: 'number', cell: ({ view }) => (view ? formatBytes(view.bytes) : '-') },
    { title: 'Refused since its start', kind: 'text', cell: refusals },
  ]);
}
