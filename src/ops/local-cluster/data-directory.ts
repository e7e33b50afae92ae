/** The data and log directories of the nodes in a cluster file, and the marker files that a first start or a restore writes there. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

export const DEFAULT_CONFIG = 'cluster.yaml';

export interface ClusterPaths {
  /** Contains one directory for each node. */
  readonly data: string;
  readonly logs: string;
  directoryOf(node: string): string;
  logOf(node: string): string;
}

/** @param configPath The path of the cluster file, against which a relative data directory is resolved. */
export function clusterPathsOf(configPath: string, dataDirectory: string): ClusterPaths {
  const data = resolve(dirname(resolve(configPath)), dataDirectory);
  const logs = join(dirname(data), 'logs');
  return {
    data,
    logs,
    directoryOf: (node) => join(data, node),
    logOf: (node) => join(logs, `${node}.log`),
  };
}

/** This marker file exists until the first start has published the sample timetable. It contains the timetable's first date. */
const SAMPLE_PENDING = '.sample-pending';

export const markSamplePending = (data: string, firstDate: string): void =>
  writeFileSync(join(data, SAMPLE_PENDING), `${firstDate}\n`, { flush: true });
export const unmarkSamplePending = (data: string): void =>
  rmSync(join(data, SAMPLE_PENDING), { force: true });

/** This marker file exists in a restored data directory. It contains the ids of the original cluster and of the restored one. */
const RESTORED = '.restored';
export const markRestored = (data: string, from: string, copy: string): void =>
  writeFileSync(join(data, RESTORED), `${from}\n${copy}\n`, { flush: true });
export const unmarkRestored = (data: string): void => rmSync(join(data, RESTORED), { force: true });

/** @returns The id of the original cluster, or undefined if `cluster` was not restored from a snapshot. */
export function restoredFrom(data: string, cluster: string): string | undefined {
  const path = join(data, RESTORED);
  if (!existsSync(path)) return undefined;
  const [from, copy = cluster] = readFileSync(path, 'utf8').trim().split('\n');
  return copy === cluster ? from : undefined;
}

/** @returns The first date of the sample timetable, or undefined if none is waiting to be published. */
export function pendingSample(data: string): string | undefined {
  const path = join(data, SAMPLE_PENDING);
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
}
