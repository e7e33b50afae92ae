/**
 * Runs the console, the alert rules and the dashboard against a real secure cluster, in which the console has only the role `reader`.
 * The tests share one cluster, and one of its three nodes is killed before them.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { stringify } from 'yaml';
import type { RunKey } from '../../src/client/index.js';
import { problemsIn, problemsOn, SCREENS, textOf } from './fake-console.js';
import { ALERTS, lacksPromtool, namesIn, promtool, QUERIES } from './prometheus.js';
import { cluster, tokenOf } from './shared-cluster.js';

const PATIENTLY = { timeout: 120_000, interval: 250 };
const BUYER = 'buyer-zhang-wei';
const PASSENGER = 'passenger-li-na';

let token: string;
let run: RunKey;
/** The URLs of the metrics of the processes that survive, by job. */
let targets: (readonly [job: string, url: string])[];

async function page(path: string, init: RequestInit = {}): Promise<string> {
  const headers = { authorization: `Bearer ${token}`, 'sec-fetch-site': 'same-origin' };
  const response = await fetch(`${cluster.console}${path}`, { ...init, headers });
  const text = await response.text();
  return response.ok ? text : `status ${response.status}: ${text}`;
}

beforeAll(async () => {
  if (cluster.killed.length === 0) cluster.kill('n2');
  token = tokenOf('watcher', 'reader');
  const nodes =
    readFileSync(join(cluster.directory, 'cluster.yaml'), 'utf8').match(/^nodes: (.*)$/m)?.[1] ?? '';
  const alive = (JSON.parse(nodes) as { id: string; http: string }[]).filter(
    ({ id }) => !cluster.killed.includes(id),
  );
  targets = [
    ...alive.map(({ http }) => ['railkv-node', `http://${http}/metrics`] as const),
    ['railkv-services', cluster.servicesMetrics],
    ['railkv-web', cluster.metrics],
  ];

  const operator = await cluster.connect();
  // These calls give every metric a series: a sale, a refusal, an order at a price, a search, a refused request and a room.
  const [journey] = await operator.tickets.sampleJourneys({ limit: 1 });
  const search = { from: journey!.from.code, to: journey!.to.code, date: journey!.date };
  const [offer] = (await operator.tickets.search(search)).offers;
  run = offer!.run;
  const purchase = {
    offer: offer!,
    class: 'second',
    passengers: [PASSENGER],
    buyer: BUYER,
    timeoutMs: 60_000,
  };
  await operator.tickets.buy({ ...purchase, noPrice: true });
  await expect(operator.tickets.buy({ ...purchase, noPrice: true })).rejects.toMatchObject({
    reason: 'PASSENGER_HOLDS_TRAIN',
  });
  await operator.orders.place({ ...purchase, passengers: ['another'] });
  await fetch(`${cluster.shop}/v1/offers?${new URLSearchParams(search)}`);
  await fetch(`${cluster.console}/doctor`, { method: 'POST', headers: { origin: 'http://other.example' } });
  await operator.rooms.create({
    id: 'spring',
    date: run.date,
    opensMs: Date.now() + 3_600_000,
    endsMs: Date.now() + 7_200_000,
  });
  await vi.waitFor(() => operator.rooms.get('spring'), PATIENTLY);
});

describe('the console of a secure cluster with a node that was killed', () => {
  it('lists the same problems as railkv status', async () => {
    const listed = async () => [
      problemsOn(await page('/problems')),
      problemsIn((await cluster.run('status', '-o', 'json')).out),
    ];
    const problems = [`node-silent ${cluster.killed[0]}`];
    await expect.poll(listed, PATIENTLY).toEqual([problems, problems]);
    expect(await (await fetch(cluster.metrics)).text()).toContain('railkv_problems{kind="node-silent"} 1');
  });

  it('can read everything that it shows, and shows no buyer', async () => {
    const seats = `/runs/seats?${new URLSearchParams({ ...run })}`;
    const unread =
      /^status \d|could not be read|Waiting for the cluster|cannot read the cluster|driver does not respond|no order service/;
    expect(textOf(await page('/doctor', { method: 'POST' }))).toContain(
      'ok holds expired at their deadlines',
    );
    for (const path of SCREENS.map((each) => (each.startsWith('/runs/seats') ? seats : each))) {
      await expect.poll(async () => textOf(await page(path)), PATIENTLY).not.toMatch(unread);
      expect(await page(path)).not.toMatch(new RegExp(`${BUYER}|${PASSENGER}|may not`));
    }
    expect(textOf(await page(seats))).toContain('1 sold, 1 held');
    expect(textOf(await page('/traffic'))).toMatch(/this process [\d.]+ s \d+ /);
    expect(textOf(await page('/rooms'))).toContain('Room spring not open yet');
    expect(await page('/')).toContain('/auth/sign-out"');
  });

  it.each(['line=x%00y&train=G1', `line=jinghu&train=${'G'.repeat(5_000)}`, 'line=%F0%9F%9A%86&train=..'])(
    'explains that an odd address names no run (%#)',
    async (query) => {
      const explained = async () => textOf(await page(`/runs/seats?${query}&date=2026-12-01`));
      await expect.poll(explained, PATIENTLY).not.toContain('Waiting for the cluster');
      expect(await explained()).toMatch(
        /^status (404: .* This does not exist|400: .* The request is invalid): .*; check the address$/,
      );
    },
  );
});

interface Series {
  readonly name: string;
  /** As in the exposition format, without the braces. It includes the labels that Prometheus adds. */
  readonly labels: string;
  readonly value: number;
}

async function scrape(): Promise<Series[]> {
  const all = targets.map(async ([job, url]) => {
    const text = `up 1\n${await (await fetch(url)).text()}`;
    const added = `job="${job}",instance="${new URL(url).host}"`;
    return [...text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)].map(([, name = '', labels, value]) => ({
      name,
      labels: labels ? `${labels},${added}` : added,
      value: Number(value),
    }));
  });
  return (await Promise.all(all)).flat();
}

describe('the alert rules and the dashboard', () => {
  it('use only metrics and labels that the processes export', async () => {
    const operator = await cluster.connect();
    await operator.operations.expectBackup(true); // Otherwise the nodes export no lag.
    const series = await scrape();
    await operator.operations.expectBackup(false);
    await operator.close();
    const uses = [
      ...ALERTS.map(({ expr, annotations }) => ({
        expr,
        shown: annotations.summary.match(/(?<=\$labels\.)\w+/g),
      })),
      ...QUERIES.map(({ expr, legendFormat }) => ({ expr, shown: legendFormat.match(/(?<=\{\{)\w+/g) })),
    ];
    for (const { expr, shown } of uses) {
      const { metrics, labels } = namesIn(expr);
      expect(metrics, expr).not.toEqual([]);
      const exported = series.filter(({ name }) => metrics.includes(name));
      expect(new Set(exported.map(({ name }) => name)), expr).toEqual(new Set(metrics));
      // Prometheus adds `cluster` and `namespace` if it is configured so.
      const known = [
        'cluster',
        'namespace',
        ...exported.flatMap((each) => each.labels.match(/\w+(?==")/g) ?? []),
      ];
      expect(known, expr).toEqual(expect.arrayContaining([...labels, ...(shown ?? [])]));
    }
    const placed = series.filter(
      ({ name, labels }) =>
        name === 'railkv_services_call_seconds_bucket' && labels.includes('method="Orders/Place"'),
    );
    expect(placed).not.toEqual([]);
  });

  it.skipIf(lacksPromtool)(
    'have a number for every query of the dashboard, when promtool evaluates it',
    async () => {
      const used = new Set(QUERIES.flatMap(({ expr }) => namesIn(expr).metrics));
      // Each series grows by its scraped value every minute, which gives counters a rate and keeps the shape of histograms.
      const input = (await scrape())
        .filter(({ name, value }) => used.has(name) && Number.isFinite(value))
        .map(({ name, labels, value }) => ({
          series: `${name}{${labels}}`,
          values: `0+${value.toFixed(6)}x5`,
        }));
      const checks = QUERIES.map(({ expr }) => ({
        expr: `count((${expr}) > -Inf) > bool 0`,
        eval_time: '5m',
        exp_samples: [{ labels: '{}', value: 1 }],
      }));
      const file = join(cluster.directory, 'dashboard.test.yaml');
      writeFileSync(
        file,
        stringify({ tests: [{ interval: '1m', input_series: input, promql_expr_test: checks }] }),
      );
      expect(promtool(['test', 'rules', file])).toContain('SUCCESS');
    },
  );

  it.skipIf(lacksPromtool)('rely on new metrics that promtool accepts', async () => {
    const texts = await Promise.all(
      [targets[0]![1], cluster.metrics].map(async (url) => (await fetch(url)).text()),
    );
    const lines =
      texts.join('\n').match(/^(# \w+ )?railkv_(command_seconds|problems|notes|status_age).*$/gm) ?? [];
    expect(lines.filter((line) => line.startsWith('# TYPE'))).toHaveLength(4);
    expect(promtool(['check', 'metrics'], `${lines.join('\n')}\n`)).toBe('');
  });
});
