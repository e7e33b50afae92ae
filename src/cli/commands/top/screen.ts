/** The screen of `railkv top`: rates of all nodes, their recent history, and the busiest callers, lines and trains. */
import type { HotName } from '../../../client/index.js';
import type { NodeRates, Rates } from '../../../health/rates.js';
import { formatBytes, formatLatency, formatRate } from '../../../text/format.js';
import type { Colours } from '../../output/colour.js';
import { renderTable } from '../../output/table.js';

const BARS = '▁▂▃▄▅▆▇█';
const HISTORY = 40;
const HOT_SHOWN = 5;

/** The rates, and the number of groups in the cluster if it is known. */
type Shown = Rates & { readonly groups: number | undefined };

export function renderTop(
  rates: Shown,
  history: readonly Rates[],
  clusterId: string,
  when: string,
  colours: Colours,
  width?: number,
): string {
  const { all } = rates;
  const trend = (of: (each: Rates) => number): string => sparkline(history.slice(-HISTORY).map(of));
  const figures: [string, string, string][] = [
    ['held/s', formatRate(all.heldPerSecond), trend((each) => each.all.heldPerSecond)],
    ['paid/s', formatRate(all.ordersPerSecond), trend((each) => each.all.ordersPerSecond)],
    ['refused/s', formatRate(all.refusedPerSecond), trend((each) => each.all.refusedPerSecond)],
    ['queries/s', formatRate(all.queriesPerSecond), trend((each) => each.all.queriesPerSecond)],
    ['p99', formatLatency(all.commandP99), trend((each) => each.all.commandP99 ?? 0)],
  ];
  return [
    `${colours.bold('railkv top')}  cluster ${colours.bold(clusterId)}  ${when}\n\n`,
    ...figures.map(
      ([name, value, bars]) => `  ${name.padEnd(10)}${value.padStart(9)}  ${colours.cyan(bars)}\n`,
    ),
    `\n${renderNodes(rates, colours, width)}`,
    ...rates.silent.map((node) => `${colours.red(`${node} does not respond`)}\n`),
    `\n${renderHot(rates, colours, width)}`,
  ].join('');
}

function renderNodes({ nodes, all, groups }: Shown, colours: Colours, width: number | undefined): string {
  const right = (title: string, spare?: number) => ({
    title,
    align: 'right' as const,
    ...(spare !== undefined && { spare }),
  });
  const row = (name: string, each: Omit<NodeRates, 'nodeId'>, of: number | undefined): string[] => [
    name,
    `${each.groupsLed} of ${of ?? '?'}`,
    formatRate(each.ordersPerSecond),
    formatRate(each.refusedPerSecond),
    formatRate(each.queriesPerSecond),
    formatLatency(each.commandP50),
    formatLatency(each.commandP99),
    formatLatency(each.queryP99),
    String(each.behindMost),
    `${Math.round(each.cpu * 100)} %`,
    formatBytes(each.rssBytes),
  ];
  return renderTable(
    [
      'NODE',
      right('LEADS'),
      right('SALES/S'),
      right('REFUSED/S'),
      right('QUERIES/S'),
      right('P50', 2),
      right('P99'),
      right('QUERY P99', 1),
      right('BEHIND'),
      right('CPU'),
      right('MEMORY', 3),
    ],
    [...nodes.map((node) => row(node.nodeId, node, node.groupsHosted)), row(colours.dim('all'), all, groups)],
    colours,
    width,
  );
}

/** Renders the busiest lines, trains, callers and refusal reasons side by side. */
function renderHot(rates: Rates, colours: Colours, width: number | undefined): string {
  const lists = [rates.lines, rates.trains, rates.callers, rates.refusals].map((list) =>
    list.slice(0, HOT_SHOWN),
  );
  const nameWidth = width === undefined || width >= 100 ? NAME_WIDTH : NARROW_NAME_WIDTH;
  const rows = Math.max(1, ...lists.map((list) => list.length));
  return renderTable(
    ['HOT LINES', 'HOT TRAINS', 'CALLERS', 'REFUSALS'].flatMap((title) => [
      { title },
      { title: '/S', align: 'right' as const },
    ]),
    Array.from({ length: rows }, (_, at) => lists.flatMap((list) => cells(list[at], nameWidth))),
    colours,
    width,
  );
}

const NAME_WIDTH = 28;
const NARROW_NAME_WIDTH = 24;

/**
 * Returns the name and rate cells. A long name is shortened in the middle, so that the date at the end of `line/train/date` stays
 * visible.
 */
function cells(hot: HotName | undefined, width: number): [string, string] {
  if (hot === undefined) return ['', ''];
  const half = width / 2;
  const name =
    hot.name.length <= width
      ? hot.name
      : `${hot.name.slice(0, half - 1)}…${hot.name.slice(hot.name.length - half)}`;
  return [name, formatRate(hot.perSecond)];
}

function sparkline(values: readonly number[]): string {
  const most = Math.max(...values, 0);
  if (most === 0) return values.map(() => BARS[0]).join('');
  return values
    .map((value) => BARS[Math.min(BARS.length - 1, Math.floor((value / most) * BARS.length))])
    .join('');
}
