/** Formats a benchmark's results as table rows, and compares two variants. */
import { median } from '../statistics.js';
import type { Measured } from './bench-cluster.js';

export const HEADING =
  'case                                  per second   p50 ms   p99 ms  cmd/entry  entry/sync  us of CPU a request: nodes, buyers   memory MB';

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);
const whole = (numbers: readonly number[]): string => numbers.map((each) => each.toFixed(0)).join(' ');

export function line(name: string, measured: Measured): string {
  const { perSecond, p50Ms, p99Ms, commandsPerEntry, entriesPerSync, serverUs, clientUs, memoryMb } =
    measured;
  const failures = Object.entries(measured.failures).map(([reason, count]) => `${reason} ${count}`);
  if (measured.shed > 0) failures.push(`shed ${measured.shed}`);
  return [
    name.padEnd(36),
    perSecond.toFixed(0).padStart(12),
    p50Ms.toFixed(1).padStart(8),
    p99Ms.toFixed(1).padStart(8),
    commandsPerEntry.toFixed(1).padStart(10),
    entriesPerSync.toFixed(1).padStart(11),
    `  ${whole(serverUs)}, ${sum(clientUs).toFixed(0)}`.padEnd(38),
    whole(memoryMb),
    failures.length > 0 ? `  ! ${failures.join(', ')}` : '',
  ].join(' ');
}

/** Compares two variants by the ratio of their medians, because a single round is too noisy. */
export function ratio(name: string, before: readonly Measured[], after: readonly Measured[]): string {
  const of = (pick: (one: Measured) => number): string =>
    (median(after.map(pick)) / median(before.map(pick))).toFixed(2);
  return `${name}: throughput x${of((one) => one.perSecond)}, CPU a request x${of((one) => sum(one.serverUs))} at the nodes and x${of((one) => sum(one.clientUs))} at the buyers, p50 x${of((one) => one.p50Ms)}, p99 x${of((one) => one.p99Ms)}`;
}
