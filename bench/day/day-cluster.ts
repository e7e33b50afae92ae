/** Three nodes, the services, the sandbox bank and one gateway, with a national timetable on sale at trial fares. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { RailkvClient } from '../../src/client/index.js';
import type { NodeProcesses } from '../../test/cluster/node-processes.js';
import type { ServerProcess } from '../../test/cluster/server-process.js';
import { startAll } from '../../test/cluster/server-process.js';
import { BenchCluster } from '../cluster/bench-cluster.js';
import type { Setup } from '../cluster/builds.js';
import { startGateway, startServices } from '../cluster/paid-cluster.js';
import { dismissLoadOf } from '../load/drive.js';
import { killDescendants } from '../load/process-usage.js';
import { isComplete, type OfferList } from '../web/searches.js';
import { searchPathOf, type Timetable } from './timetable.js';

/** The kind of each process in `DayCluster.pids`. */
export const PROCESS_KINDS = ['nodes', 'nodes', 'nodes', 'bank', 'services', 'gateway'] as const;

export type ByKind = Readonly<Record<string, number>>;

/** Sums values in the order of `DayCluster.pids` by the kind of their process. */
export function byKind(values: readonly number[]): ByKind {
  const sums = { gateway: 0, nodes: 0, services: 0, bank: 0 };
  for (const [at, kind] of PROCESS_KINDS.entries()) sums[kind] += values[at] ?? 0;
  return sums;
}

export type Restarted = 'nodes' | 'services' | 'gateway';

export interface DayCluster {
  readonly processes: NodeProcesses;
  readonly client: RailkvClient;
  /** The origin of the gateway. */
  readonly origin: string;
  readonly pids: readonly number[];
  /** Kills these processes, starts them together, and waits until they are ready. */
  restart(kinds: readonly Restarted[]): Promise<void>;
  stop(): Promise<void>;
}

export async function startDayCluster(
  directory: string,
  dist: string,
  timetable: Timetable,
  { linesPerGroup, executable }: Setup,
): Promise<DayCluster> {
  const nodes = await BenchCluster.start(directory, dist, 0, 2, { executable });
  const { processes } = nodes;
  const sharing = linesPerGroup === undefined ? [] : ['--lines-per-group', String(linesPerGroup)];
  const flags = [
    ...timetable.dateFlags,
    '--layout',
    timetable.layout,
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
  const [path] = timetable.journeys(1).map(searchPathOf);
  const [{ client, services }, { server, origin }] = await Promise.all([
    startServices(directory, dist, nodes, timetable.feed),
    startGateway(directory, dist, nodes, async (at) =>
      isComplete((await (await fetch(`${at}${path}`)).json()) as OfferList),
    ),
  ]);
  const others = [...services, server];
  const all = (): ServerProcess[] => [...processes.running.values(), ...others];
  const pids = (): number[] => all().map(({ pid }) => pid);
  const restart = async (kinds: readonly string[]): Promise<void> => {
    const chosen = all().filter((_, at) => kinds.includes(PROCESS_KINDS[at]!));
    // A server that runs as the child of its command would stop gracefully if only that command were killed.
    killDescendants(chosen.map(({ pid }) => pid));
    await Promise.all(chosen.map((each) => each.end('SIGKILL')));
    await startAll(chosen);
  };
  const stop = async (): Promise<void> => {
    dismissLoadOf(pids());
    await Promise.all([client.close(), ...others.map((each) => each.end('SIGTERM'))]);
    await nodes.stop();
  };
  return {
    processes,
    client,
    origin,
    get pids() {
      return pids();
    },
    restart,
    stop,
  };
}
