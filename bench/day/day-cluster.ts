/** Three nodes, the services, the sandbox bank and one gateway, with a national timetable on sale at trial fares. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { RailkvClient } from '../../src/client/index.js';
import type { NodeProcesses } from '../../test/cluster/node-processes.js';
import { BenchCluster } from '../cluster/bench-cluster.js';
import { startGateway } from '../cluster/gateway.js';
import { startServices } from '../cluster/paid-cluster.js';
import { dismissLoadOf } from '../load/drive.js';
import { isComplete, type OfferList } from '../web/searches.js';
import { searchPathOf, type Timetable } from './timetable.js';

/** The kind of each process in `DayCluster.pids`. */
export const PROCESS_KINDS = ['nodes', 'nodes', 'nodes', 'bank', 'services', 'gateway'] as const;

export interface DayCluster {
  readonly processes: NodeProcesses;
  readonly client: RailkvClient;
  /** The origin of the gateway. */
  readonly origin: string;
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

export async function startDayCluster(
  directory: string,
  dist: string,
  timetable: Timetable,
  linesPerGroup: number | undefined,
): Promise<DayCluster> {
  const nodes = await BenchCluster.start(directory, dist, 0, 2);
  const { processes } = nodes;
  const sharing = linesPerGroup === undefined ? [] : ['--lines-per-group', String(linesPerGroup)];
  const flags = [
    ...timetable.dateFlags,
    ...sharing,
    '--cluster',
    processes.seeds.join(','),
    '--timeout',
    '60s',
  ];
  const args = [join(dist, 'src/cli/main.js'), 'timetable', 'import', timetable.feed, ...flags];
  const [code] = await once(
    spawn(process.execPath, args, { cwd: directory, stdio: ['ignore', 2, 2] }),
    'exit',
  );
  if (code !== 0) throw new Error(`the import of ${timetable.feed} exited with ${code}`);
  const { client, services } = await startServices(directory, dist, nodes, timetable.feed);
  const [path] = timetable.journeys(1).map(searchPathOf);
  const { server, origin } = await startGateway(directory, dist, processes, async (at) =>
    isComplete((await (await fetch(`${at}${path}`)).json()) as OfferList),
  );
  const others = [...services, server];
  const pids = [...nodes.pids, ...others.map(({ pid }) => pid)];
  const stop = async (): Promise<void> => {
    dismissLoadOf(pids);
    await Promise.all([client.close(), ...others.map((each) => each.end('SIGTERM'))]);
    await nodes.stop();
  };
  return { processes, client, origin, pids, stop };
}
