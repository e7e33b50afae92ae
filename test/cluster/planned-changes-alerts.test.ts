/** A real Prometheus with the shipped rules watches a cluster with services and a gateway, while its processes restart and a node joins. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { eventually } from '../eventually.js';
import { lacksProgram } from '../prerequisites.js';
import { ALL_SERVICES, Cluster } from '../rig/cluster/cluster.js';
import { readDeployed } from '../web/prometheus.js';
import { freePorts } from './node-processes.js';
import { responds } from './railway-processes.js';
import { ServerProcess } from './server-process.js';

/** The rules wait only a third of their time, which shortens the test and makes it stricter. */
const SECONDS_PER_MINUTE = 20;

async function startPrometheus(directory: string) {
  const path = (name: string): string => join(directory, name);
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const rules = readDeployed('alerts.yaml').replaceAll(
    /for: (\d+)m/g,
    (_, minutes) => `for: ${minutes * SECONDS_PER_MINUTE}s`,
  );
  writeFileSync(path('alerts.yaml'), rules);
  const discovery = [{ files: [path('targets.json')], refresh_interval: '1s' }];
  const config = {
    global: { scrape_interval: '2s', evaluation_interval: '1s' },
    rule_files: [path('alerts.yaml')],
    scrape_configs: [{ job_name: 'railkv', file_sd_configs: discovery }],
  };
  writeFileSync(path('prometheus.yaml'), JSON.stringify(config));
  const args = [
    `--config.file=${path('prometheus.yaml')}`,
    `--storage.tsdb.path=${path('tsdb')}`,
    `--web.listen-address=${address}`,
  ];
  const server = new ServerProcess(
    'prometheus',
    args,
    path('prometheus.log'),
    responds(`http://${address}/-/ready`),
    { command: 'prometheus' },
  );
  server.start();
  onTestFinished(() => server.end());
  await server.untilReady();
  const query = async (expr: string): Promise<object[]> => {
    const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(expr)}`);
    return ((await response.json()) as { data: { result: object[] } }).data.result;
  };
  return {
    query,
    until: (expr: string) => eventually(expr, async () => (await query(expr)).length > 0, 500, 180_000),
    /** Gives each target a label of its own, as Kubernetes does. */
    watch(addresses: readonly string[]): void {
      const groups = addresses.map((pod) => ({ targets: [pod], labels: { namespace: 'test', pod } }));
      writeFileSync(path('targets.json'), JSON.stringify(groups));
    },
  };
}

describe.skipIf(lacksProgram('prometheus --version'))('a real Prometheus', () => {
  it('raises no critical alert for a rolling restart and a joining node, but does for a lost quorum', async () => {
    const directory = temporaryFolder();
    const cluster = await Cluster.start({ directory, days: 2, services: [ALL_SERVICES] });
    onTestFinished(() => cluster.end());
    const { nodes, services, processes: railway } = cluster;
    const consoleAt = `127.0.0.1:${(await freePorts(1))[0]}`;
    const gateway = await railway.gateway('gateway', ['--config', nodes.configPath, '--console', consoleAt]);
    gateway.server.start();
    onTestFinished(() => gateway.server.end());
    await gateway.server.untilReady();
    const prometheus = await startPrometheus(directory);
    const watchAll = (): void => prometheus.watch([gateway.http, ...nodes.nodes.map(({ http }) => http)]);
    const untilHealthy = () => eventually('a healthy status', () => cluster.cli.done('status'));
    /** Waits until Prometheus has a status that was read after this call. */
    const untilSeen = (expr: string) =>
      prometheus.until(
        `${expr} and on () timestamp(railkv_status_age_seconds) - railkv_status_age_seconds > ${Date.now() / 1_000}`,
      );
    watchAll();
    await untilSeen('railkv_passengers_can_buy == 1');

    for (const id of cluster.nodeIds) {
      await nodes.end(id, 'SIGTERM');
      // The first node stays down for longer than a critical rule waits, as it would for a reboot.
      if (id === 'n1')
        await prometheus.until(
          `min_over_time(railkv_problems{kind="node-silent"}[${SECONDS_PER_MINUTE + 5}s]) > 0`,
        );
      await cluster.startNodes(id);
      await untilHealthy();
    }
    for (const server of [...services, gateway.server]) {
      await server.end('SIGTERM');
      server.start();
      await server.untilReady();
    }
    await nodes.join('n4', { zone: 'd' });
    watchAll();
    await nodes.ready(['n4']);
    await untilHealthy();
    await untilSeen('sum(railkv_problems) == 0');
    expect(
      await prometheus.query('last_over_time(ALERTS{severity="critical", alertstate="firing"}[1h])'),
    ).toEqual([]);

    for (const id of ['n1', 'n2', 'n3']) await nodes.end(id, 'SIGKILL');
    await prometheus.until(
      'ALERTS{alertname="RailkvPassengersCannotBuy", cause="cluster", alertstate="firing"}',
    );
  });
});
