/** Lists the jobs and service processes of a deployment for its nodes, through which `railkv status` learns to expect them. */
import { isDeepStrictEqual } from 'node:util';
import type { Deployed } from '../../../rules/cluster/jobs.js';
import { type Deployment, suffixOf } from './deployment.js';

/** @param earlier The cluster's previous list. A job keeps the time of its first deployment. */
export function deployedProcesses(
  { processes }: Deployment,
  earlier: Deployed | undefined,
  nowMs: number,
): Deployed {
  const { timetable, snapshots: snapshot, archive, backup } = processes;
  const jobs = Object.entries({ timetable, snapshot, archive, backup }).flatMap(([name, job]) => {
    const sinceMs = earlier?.jobs.find((each) => each.name === name)?.sinceMs ?? nowMs;
    return job === undefined ? [] : { name, machine: job.host, sinceMs };
  });
  const services = processes.services.map(({ host, client }, at, all) => ({
    address: client,
    machine: host,
    unit: `railkv-services${suffixOf(all, at)}`,
  }));
  const list = { changedMs: earlier?.changedMs ?? 0, jobs, services };
  return isDeepStrictEqual(list, earlier)
    ? list
    : { ...list, changedMs: Math.max(nowMs, list.changedMs + 1) };
}
