/**
 * The two records from which `railkv status` judges a deployment's jobs and service processes.
 *
 * The list of the expected processes is a file beside each node's cluster file. It does not come from the processes themselves, so
 * one that has never started is missed too, and a restored copy of the cluster does not inherit it. A job's last success is a plain
 * key. That key is not under `railkv/`, because the role `railway` may not write there.
 */
import { z } from 'zod';
import { parseJson } from '../../env/json.js';

export const DEPLOYED_FILE = 'deployed.json';

export const deployedSchema = z.object({
  changedMs: z.int().min(0),
  /** The Helm release, if the chart runs the processes. */
  release: z.string().exactOptional(),
  jobs: z.array(z.object({ name: z.string(), machine: z.string(), sinceMs: z.int().min(0) })),
  services: z.array(z.object({ address: z.string(), machine: z.string(), unit: z.string() })),
});
export type Deployed = z.output<typeof deployedSchema>;

/** The default time between two runs of each periodic job. The continuous backup reports its lag instead. */
export const JOB_EVERY_MS = { timetable: 3_600_000, snapshot: 86_400_000, archive: 86_400_000 } as const;
export type PeriodicJob = keyof typeof JOB_EVERY_MS;

const successSchema = z.object({ atMs: z.int().min(0).max(8e15), everyMs: z.number() });
export type JobSuccess = z.output<typeof successSchema>;

/** Returns undefined for a value that another program wrote. */
export function parseSuccess(value: Uint8Array): JobSuccess | undefined {
  return successSchema.safeParse(parseJson(value)).data;
}
