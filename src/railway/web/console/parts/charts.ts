/**
 * The charts of the recent traffic. The server draws each as an SVG for browsers without script, and puts the points in an attribute
 * from which console.js draws an interactive chart.
 */
import { html } from 'hono/html';
import type { Rates } from '../../../../health/rates.js';
import { formatLatency, formatRate } from '../../../../text/format.js';
import type { Html, Page } from '../page.js';
import { HISTORY_MS, type TrafficPoint } from '../poller.js';
import { age } from './elements.js';

interface Series {
  /** The class that gives the series its colour. */
  readonly name: string;
  readonly label: string;
  readonly of: (rates: Rates['all']) => number | undefined;
}

interface Chart {
  readonly title: string;
  readonly unit: '/s' | 'ms';
  readonly series: readonly Series[];
}

export const CHARTS = {
  sales: {
    title: 'Sales',
    unit: '/s',
    series: [
      { name: 'sales', label: 'paid/s', of: (all) => all.ordersPerSecond },
      { name: 'held', label: 'held/s', of: (all) => all.heldPerSecond },
    ],
  },
  refusals: {
    title: 'Refusals',
    unit: '/s',
    series: [{ name: 'refusals', label: 'commands/s', of: (all) => all.refusedPerSecond }],
  },
  latency: {
    title: 'Command latency',
    unit: 'ms',
    series: [
      { name: 'p99', label: 'p99', of: (all) => all.commandP99 },
      { name: 'p50', label: 'p50', of: (all) => all.commandP50 },
    ],
  },
  queries: {
    title: 'Queries',
    unit: '/s',
    series: [{ name: 'queries', label: 'queries/s', of: (all) => all.queriesPerSecond }],
  },
} as const satisfies Readonly<Record<string, Chart>>;

/** The time axis grows from this length to HISTORY_MS, so that a console that has just started does not show a mostly empty chart. */
const WINDOW_MIN_MS = 30_000;
const [WIDTH, HEIGHT] = [450, 100];

export function chart({ poller, nowMs }: Page, { title, unit, series }: Chart): Html {
  const { history, traffic } = poller;
  const windowMs = Math.min(HISTORY_MS, Math.max(WINDOW_MIN_MS, nowMs - (history[0]?.atMs ?? nowMs)));
  const fromMs = nowMs - windowMs;
  const format = (value: number | undefined): string =>
    unit === 'ms' || value === undefined ? formatLatency(value) : formatRate(value);
  const values = series.map(({ of }) => history.map(({ rates }) => round(rates && of(rates))));
  const most = Math.max(0, ...values.flat().map((value) => value ?? 0));
  const outages = outagesIn(history);
  const x = (atMs: number): number => Math.round((WIDTH * (atMs - fromMs)) / windowMs);
  const y = (value: number): number => Math.round(HEIGHT - (0.95 * HEIGHT * value) / (most || 1));
  // A missing value interrupts the line. `h0` makes a single point visible.
  const pathOf = (points: readonly (number | null)[]): string =>
    points
      .map((value, at) => {
        if (value === null) return '';
        const point = `${x(history[at]!.atMs)} ${y(value)}`;
        return typeof points[at - 1] === 'number' ? `L${point}` : `M${point}h0`;
      })
      .join('');
  const data = {
    unit,
    from: seconds(fromMs),
    to: seconds(nowMs),
    times: history.map(({ atMs }) => seconds(atMs)),
    series: series.map(({ name, label }, at) => ({ name, label, values: values[at] })),
    outages: outages.map((outage) => outage.map(seconds)),
  };
  const span =
    windowMs < 120_000 ? `${Math.round(windowMs / 1_000)} s` : `${Math.round(windowMs / 60_000)} min`;
  const latest = series.map(
    ({ name, label, of }) =>
      html`<span><i class="mark ${name}"></i><b>${format(traffic.value && of(traffic.value.all))}</b> ${label}</span>`,
  );
  return html`<section class="card chart" data-key="${title}" data-chart="${JSON.stringify(data)}">
    <header><h2>${title}</h2>${age(traffic)}</header>
    <p class="latest">${latest}</p>
    <div class="plot" role="img" aria-label="${title} in the last ${span}: at most ${format(most)}">
      <div data-keep>
        <span class="scale">${format(most)}</span>
        <svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none">
          ${outages.map(([from, to]) => html`<rect class="outage" x="${x(from)}" width="${x(to) - x(from)}" height="${HEIGHT}"/>`)}
          ${series.map(({ name }, at) => html`<path class="${name}" d="${pathOf(values[at]!)}"/>`)}
        </svg>
        <span class="scale"><span>${span} ago</span><span>now</span></span>
      </div>
    </div>
  </section>`;
}

const seconds = (ms: number): number => Math.round(ms / 100) / 10;
const round = (value: number | undefined): number | null =>
  value === undefined ? null : Number(value.toPrecision(3));

/** Returns the periods in which some node did not respond. Each begins at the last sample before it. */
function outagesIn(history: readonly TrafficPoint[]): [fromMs: number, toMs: number][] {
  const outages: [number, number][] = [];
  for (const [at, { atMs, isDegraded }] of history.entries()) {
    if (!isDegraded) continue;
    const previous = history[at - 1];
    if (previous?.isDegraded) outages.at(-1)![1] = atMs;
    else outages.push([previous?.atMs ?? atMs, atMs]);
  }
  return outages;
}
