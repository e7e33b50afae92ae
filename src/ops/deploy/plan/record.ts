/** Reads and writes deployment.json, in which `railkv deploy` records the decisions that a later run must not make again. */
import { join } from 'node:path';
import { z } from 'zod';
import { DEPLOYMENT_FORMAT } from '../../../proto/versions.js';
import { deployedSchema } from '../../../rules/cluster/jobs.js';
import { readIfThere, writeDurably } from '../../../server/main/durable-file.js';
import { UsageError } from '../../../text/usage-error.js';

/** @param former The id of a cluster that is not the present one. Its record is kept, so that `--adopt` can return to it. */
const fileOf = (former?: string): string =>
  former === undefined ? 'deployment.json' : `deployment.${former}.json`;

const shape = z.object({
  format: z.literal(DEPLOYMENT_FORMAT),
  name: z.string(),
  clusterId: z.string(),
  /** The ids of the clusters that restores have replaced. */
  formerly: z.array(z.string()),
  isAdopted: z.boolean(),
  /** The settings with which the data directories were created. The file cannot change them afterwards. */
  bootstrap: z.object({ replicas: z.int(), ackQuorum: z.int(), sales: z.string() }),
  /** Every node that the cluster file has ever listed, so that no id gets a second first start. */
  nodes: z.array(z.object({ id: z.string(), joins: z.boolean(), firstStartUntilMs: z.number() })),
  /** The names of the generated secrets, so that a lost one is noticed and not replaced. */
  secrets: z.array(z.string()),
  /** The settings, such as `web.nameKey`, that have named a key of the operator's own. No key is ever generated for them. */
  ownSecrets: z.array(z.string()).default([]),
  /** The fingerprints of the secrets that were distributed last. Absent in a record of release 0.7. */
  fingerprints: z.record(z.string(), z.array(z.string())).optional(),
  /** Absent in a record of release 0.4. */
  deployed: deployedSchema.optional(),
});

export type DeploymentRecord = z.infer<typeof shape>;

/** @throws UsageError if the file is invalid */
export function readRecord(authority: string, former?: string): DeploymentRecord | undefined {
  const path = join(authority, fileOf(former));
  const text = readIfThere(path);
  try {
    return text === undefined ? undefined : shape.parse(JSON.parse(text));
  } catch {
    throw new UsageError(
      `${path} is corrupt, or was written by a newer railkv`,
      'restore it from your backup, or use the newer railkv',
    );
  }
}

export function writeRecord(authority: string, record: DeploymentRecord, former?: string): void {
  writeDurably(join(authority, fileOf(former)), `${JSON.stringify(shape.parse(record), undefined, 2)}\n`);
}
