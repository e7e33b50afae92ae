/** A web gateway in front of a benchmark's cluster. The rate limit of an address is lifted, because all load comes from one address. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts, type NodeProcesses } from '../../test/cluster/node-processes.js';
import { ServerProcess } from '../../test/cluster/server-process.js';
import { profileFlags } from './builds.js';

export interface BenchGateway {
  readonly server: ServerProcess;
  readonly origin: string;
  /** The address of its metrics. */
  readonly http: string;
}

export async function startGateway(
  directory: string,
  dist: string,
  nodes: NodeProcesses,
  isReady: (origin: string) => Promise<boolean>,
): Promise<BenchGateway> {
  const [shop, http] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];
  const origin = `http://${shop}`;
  const config = join(directory, 'web.yaml');
  const section = 'web: { limits: { requestsPerAddress: 1000000 } }\n';
  writeFileSync(config, `${readFileSync(nodes.configPath, 'utf8')}\n${section}`);
  const flags = ['--config', config, '--only', 'shop', '--shop', shop, '--http', http];
  const args = [...profileFlags(), join(dist, 'src/cli/main.js'), 'web', ...flags];
  const server = new ServerProcess(
    'the gateway',
    args,
    nodes.logPath('gateway'),
    async () => (await fetch(`http://${http}/readyz`)).ok && (await isReady(origin)),
  );
  server.start();
  await server.untilReady();
  return { server, origin, http };
}
