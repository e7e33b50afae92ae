/** Compares a cluster file with those that the machines got last, for the settings that an edit of the file cannot simply change. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { SALES_MODES } from '../../../proto/placement-names.js';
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
      .default('open'),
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

const namesIn = (folder: string): string[] => (existsSync(folder) ? readdirSync(folder) : []);

/** Leaves out a corrupt file, because the next deployment replaces it. */
function distributedIn(output: string): Distributed[] {
  return namesIn(join(output, 'machines')).flatMap((machine) => {
    const folder = join(output, 'machines', machine, 'etc');
    return namesIn(folder)
      .filter((name) => /^cluster.*\.yaml$/.test(name))
      .flatMap((name) => {
        try {
          return shape.parse(parse(readFileSync(join(folder, name), 'utf8')));
        } catch {
          return [];
        }
      });
  });
}

/** The settings from which a buyer's name is derived. A name key in a file is compared by its fingerprint instead. */
const namingOf = ({
  oidc,
  nameKey,
}: NonNullable<Distributed['web']> = {}): Record<string, string> | undefined =>
  oidc && {
    'web.oidc.issuer': oidc.issuer.replace(/\/$/, ''),
    'web.oidc.subjectClaim': oidc.subjectClaim ?? 'sub',
    // Some providers give each client its own values of `sub`.
    ...((oidc.subjectClaim ?? 'sub') === 'sub' && { 'web.oidc.clientId': oidc.clientId }),
    'web.nameKey': nameKey?.startsWith('env:') ? nameKey : 'a file',
  };

/** Returns the changed settings that may give buyers other names, each with its earlier value. */
export function changedNaming({ config }: Deployment, output: string): [setting: string, before: string][] {
  const now = namingOf(config.web) ?? {};
  const before = distributedIn(output).flatMap(({ web }) => Object.entries(namingOf(web) ?? {}));
  return [...new Map(before.filter(([setting, value]) => (now[setting] ?? value) !== value))];
}

/**
 * Refuses a new sales mode, or the removal of a trusted agency, because the running cluster would ignore it.
 * @param isChanged Whether the operator states that `railkv sales` has made the change.
 * @throws CommandFailed UNUSABLE
 * @throws UsageError if the statement is needless, so that the option cannot stay in a script
 */
export function checkSales({ config }: Deployment, output: string, isChanged: boolean): void {
  const { sales = 'open', trustedAgencies = [] } = config.cluster;
  const before = distributedIn(output).map(({ cluster }) => cluster);
  const removed = new Set(
    before.flatMap((each) => each.trustedAgencies).filter((name) => !trustedAgencies.includes(name)),
  );
  const changes = [
    removed.size > 0 && {
      effect: `go on trusting ${[...removed].join(', ')}`,
      command: trustCommand(trustedAgencies),
    },
    before.some((each) => each.sales !== sales) && {
      effect: 'keep its sales mode',
      command: `railkv sales ${sales}`,
    },
  ].filter((change) => change !== false);
  if (changes.length > 0 && !isChanged)
    throw new CommandFailed(
      'UNUSABLE',
      `the cluster would ${changes.map(({ effect }) => effect).join(' and ')}, because cluster.sales and cluster.trustedAgencies apply only to a new cluster; nothing was written`,
      {
        next: `change the running cluster with ${changes.map(({ command }) => command).join(' and ')}, and then repeat this command with --sales-changed`,
      },
    );
  if (changes.length === 0 && isChanged)
    throw new UsageError(
      'the cluster file has no change that needs --sales-changed, and nothing was written',
      'run the command without --sales-changed',
    );
}
