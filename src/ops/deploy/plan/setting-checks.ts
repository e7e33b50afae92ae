/**
 * Finds the changes of a cluster file that the file alone cannot make, by comparing it with those that the machines got last. The running
 * cluster then decides whether it has such a change.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import type { Cluster } from '../../../client/index.js';
import { SALES_MODES } from '../../../proto/placement-names.js';
import { LEVEL_OF } from '../../../proto/versions.js';
import { acceptNamingCommand, namingFingerprint, namingOf } from '../../../rules/orders/buyer-naming.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { trustCommand } from '../../../text/trust-command.js';
import { UsageError } from '../../../text/usage-error.js';
import type { Deployment } from './deployment.js';

const shape = z.object({
  cluster: z.object({
    // The folder of an earlier deployment can have `told`, which was the name of `notify`.
    sales: z
      .enum(SALES_MODES)
      .or(z.literal('told').transform(() => 'notify' as const))
      .optional(),
    trustedAgencies: z.array(z.string()).default([]),
  }),
  web: z
    .object({
      nameKey: z.string().optional(),
      oidc: z
        .object({ issuer: z.string(), clientId: z.string(), subjectClaim: z.string().optional() })
        .optional(),
    })
    .optional(),
});
type Distributed = z.infer<typeof shape>;

export type RunningCluster = Pick<Cluster, 'sales' | 'trustedAgencies' | 'buyerNaming' | 'level'>;

/** The deployment that a run replaces. */
export interface Predecessor {
  /** The cluster files that the machines got last. */
  readonly files: readonly string[];
  /** Returns undefined if the cluster does not respond. It is called only for a change that concerns the cluster. */
  readonly cluster: () => Promise<RunningCluster | undefined>;
  /** Whether the operator can overrule a refusal with an option of `railkv deploy`, which the chart has none of. */
  readonly hasOptions: boolean;
}

export const isClusterFile = (name: string): boolean => /^cluster.*\.yaml$/.test(name);

const namesIn = (folder: string): string[] => (existsSync(folder) ? readdirSync(folder) : []);

export function clusterFilesIn(output: string): string[] {
  return namesIn(join(output, 'machines')).flatMap((machine) => {
    const folder = join(output, 'machines', machine, 'etc');
    return namesIn(folder)
      .filter(isClusterFile)
      .map((name) => readFileSync(join(folder, name), 'utf8'));
  });
}

/** Leaves out a corrupt file, because the next deployment replaces it. */
const distributedOf = ({ files }: Predecessor): Distributed[] =>
  files.flatMap((text) => {
    try {
      return shape.parse(parse(text));
    } catch {
      return [];
    }
  });

/** A name key in a file is compared by its fingerprint instead. */
const namingIn = ({ oidc, nameKey }: NonNullable<Distributed['web']> = {}): Record<string, string> =>
  oidc ? namingOf(oidc, nameKey?.startsWith('env:') ? nameKey : 'a file') : {};

/** Returns the changed settings that may give buyers other names, each with its earlier value. */
export function changedNaming(
  { config }: Deployment,
  earlier: Predecessor,
): [setting: string, before: string][] {
  const now = namingIn(config.web);
  const before = distributedOf(earlier).flatMap(({ web }) => Object.entries(namingIn(web)));
  return [...new Map(before.filter(([setting, value]) => value && (now[setting] || value) !== value))];
}

/**
 * Compares the file's naming of buyers with the cluster's record.
 * @param nameKey Undefined if it comes from a variable. Only a gateway can compare it then.
 * @returns undefined if the cluster cannot decide
 */
export async function judgeNaming(
  { config }: Deployment,
  nameKey: string | undefined,
  earlier: Predecessor,
): Promise<{ isAccepted: boolean; command: string } | undefined> {
  const { level = 0, buyerNaming: known } = (await earlier.cluster()) ?? {};
  const key = nameKey ?? (known === undefined ? undefined : { known });
  if (config.web?.oidc === undefined || key === undefined || level < LEVEL_OF.buyerNaming) return undefined;
  const fingerprint = namingFingerprint(config.web.oidc, key);
  return { isAccepted: fingerprint === known, command: acceptNamingCommand(fingerprint) };
}

export interface SalesStatements {
  /** Whether the operator states that `railkv sales` has made the file's change. That counts only if the cluster does not respond. */
  readonly isSalesChanged?: boolean;
  /** Whether the caller sets the sales mode itself, or the file states none. */
  readonly ignoresMode?: boolean;
}

/**
 * Refuses a new sales mode, or the removal of a trusted agency, that the running cluster does not have, because it would ignore the file.
 * @returns a note on the agencies that the file adds in vain
 * @throws CommandFailed UNUSABLE
 * @throws UsageError if the statement is needless, so that the option cannot stay in a script
 */
export async function checkSales(
  { config }: Deployment,
  earlier: Predecessor,
  { isSalesChanged = false, ignoresMode = false }: SalesStatements,
): Promise<string[]> {
  const { sales, trustedAgencies = [] } = config.cluster;
  const before = distributedOf(earlier).map(({ cluster }) => cluster);
  const listed = new Set(before.flatMap((each) => each.trustedAgencies));
  const removed = [...listed].filter((name) => !trustedAgencies.includes(name));
  const added = before.length === 0 ? [] : trustedAgencies.filter((name) => !listed.has(name));
  const hasOtherMode = !ignoresMode && before.some((each) => each.sales !== sales);
  if (removed.length === 0 && !hasOtherMode && isSalesChanged)
    throw new UsageError(
      'the cluster file has no change that needs --sales-changed, and nothing was written',
      'run the command without --sales-changed',
    );
  if (removed.length + added.length === 0 && !hasOtherMode) return [];
  const cluster = await earlier.cluster();
  const trusted = cluster && (cluster.trustedAgencies ?? []);
  const kept = removed.filter((name) => trusted?.includes(name) ?? true);
  const keepsMode = cluster
    ? hasOtherMode && (sales === undefined ? cluster.sales === 'paid' : cluster.sales !== sales)
    : hasOtherMode && before.some((each) => (each.sales ?? 'open') !== (sales ?? 'open'));
  // The command keeps the agencies that an operator has trusted without the file.
  const wanted = [
    ...new Set([
      ...(trusted ?? []).filter((name) => !removed.includes(name)),
      ...(trusted ? added : trustedAgencies),
    ]),
  ];
  const changes = [
    kept.length > 0 && { effect: `go on trusting ${kept.join(', ')}`, command: trustCommand(wanted) },
    keepsMode && { effect: 'keep its sales mode', command: `railkv sales ${sales ?? 'notify'}` },
  ].filter((change) => change !== false);
  if (changes.length > 0 && !(isSalesChanged && cluster === undefined)) {
    const unconfirmed = earlier.hasOptions
      ? ' with --sales-changed, because the cluster has not responded'
      : ' once the cluster responds';
    throw new CommandFailed(
      'UNUSABLE',
      `the cluster would ${changes.map(({ effect }) => effect).join(' and ')}, because cluster.sales and cluster.trustedAgencies apply only to a new cluster; nothing was written`,
      {
        next: `change the running cluster with ${changes.map(({ command }) => command).join(' and ')}, and then repeat this command${cluster ? '' : unconfirmed}`,
      },
    );
  }
  const untrusted = added.filter((name) => !trusted?.includes(name));
  return untrusted.length === 0
    ? []
    : [
        `cluster.trustedAgencies applies only to a new cluster, so to trust ${untrusted.join(', ')}, run ${trustCommand(wanted)}`,
      ];
}
