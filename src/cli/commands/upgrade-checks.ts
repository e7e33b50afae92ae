/** Finds the breaks of this release that concern a cluster of the previous release, for `railkv doctor`. */

import { existsSync, statSync } from 'node:fs';
import type { RailkvClient } from '../../client/index.js';
import { describe } from '../../env/describe.js';
import { PRIVATE_UMASK } from '../../env/private-files.js';
import { backupOf } from '../../health/backup.js';
import { clusterLevel } from '../../health/cluster-view.js';
import type { Examination } from '../../health/doctor/examination.js';
import { deployedOf } from '../../health/jobs.js';
import { needsServices } from '../../health/sales.js';
import { BREAKS, type BreakId } from '../../health/upgrade/breaks.js';
import { authoritiesIn } from '../../ops/deploy/pki/find-authority.js';
import { type ClusterFile, readClusterFile } from '../../ops/local-cluster/cluster-file.js';
import { DEFAULT_CONFIG } from '../../ops/local-cluster/data-directory.js';
import { reachableHostOf } from '../../ops/local-cluster/platform.js';
import { FLOOR_LEVEL, VERSIONS } from '../../proto/versions.js';
import { lacksSecret, PASSENGER_KEY } from '../../rules/orders/passenger-key-record.js';
import { plural } from '../../text/format.js';
import { inputsOfInstallation, undecodableFiles } from './undecodable-files.js';

export interface UpgradeFacts extends Examination {
  readonly client: RailkvClient;
  readonly call: { readonly timeoutMs?: number };
  /** Returns the cluster file, or undefined if the command has none, as on a machine that only has the nodes' addresses. */
  readonly file: () => ClusterFile | undefined;
  /** The path of that file. */
  readonly path: string | undefined;
}

/** Returns the fact that makes a break concern this cluster, as a clause, or undefined if it does not concern it. */
type Check = (facts: UpgradeFacts) => string | undefined | Promise<string | undefined>;

const linesWithFares = ({ view }: UpgradeFacts): string[] =>
  view.lines?.flatMap(({ line, fares }) => (fares === undefined ? [] : line)) ?? [];
const usesTls = ({ view }: UpgradeFacts): boolean => view.nodes.some(({ status }) => status?.credentials);

const withdrawnIn = ({ view }: UpgradeFacts): string | undefined =>
  [...view.nodes, ...view.services].some(({ status }) => status?.withdrawn?.holders)
    ? 'it has withdrawn holders'
    : undefined;

const takesPayments = ({ view }: UpgradeFacts): string | undefined =>
  needsServices(view) ? 'it takes payments' : undefined;

const causeOf = (fault: string, { view }: UpgradeFacts): string | undefined =>
  view.services.flatMap(({ status }) => status?.faults ?? []).find(({ kind }) => kind === fault)?.cause;

const CHECKS: Record<BreakId, Check> = {
  // The status of a node does not include that version.
  'node-26': () => 'its machines may have an older Node.js',
  'lines-with-fares': (facts) => {
    const { length } = linesWithFares(facts);
    return length > 0 ? `it has fares for ${plural(length, 'line')}` : undefined;
  },
  'trusted-agencies': (facts) => {
    const { cluster, nodes } = facts.view;
    const isPaid = cluster.sales === 'paid';
    if (nodes.every(({ status }) => status?.level === VERSIONS.level)) return undefined;
    if (isPaid ? cluster.trustedAgencies !== undefined : linesWithFares(facts).length === 0) return undefined;
    const seen = new Set(nodes.flatMap(({ status }) => status?.unpaidAgencies ?? []));
    const bought = seen.size > 0 ? `, and these have done so: ${[...seen].sort().join(', ')}` : '';
    return `it lets every agency buy without a payment${bought}`;
  },
  'paying-buyers-notified': (facts) =>
    facts.view.cluster.sales === 'open' && linesWithFares(facts).length > 0
      ? 'it has fares, and its sales mode is open'
      : undefined,
  'stray-fares': (facts) => causeOf('fares-unmatched', facts),
  'doubtful-fares': (facts) =>
    linesWithFares(facts).length > 0
      ? 'it has fares, whose files release 0.9 checks less strictly'
      : undefined,
  // A cluster does not see the sizes of the files that were read.
  'file-limits': () => undefined,
  'report-archive': ({ view, lines }) => {
    const jobs = deployedOf(view.nodes)?.jobs;
    if (jobs === undefined) return lines.length > 0 ? 'it has lines, whose runs you may archive' : undefined;
    return jobs.some(({ name }) => name === 'archive') ? 'it archives its runs' : undefined;
  },
  'sample-fares': (facts) => {
    const lines = linesWithFares(facts).filter((line) => line === 'jinghu' || line === 'huning');
    const fares = facts.file()?.config.services?.fares;
    return lines.length > 0 && (fares === undefined || fares.includes('examples/sample-fares'))
      ? `the sample fares may be those of ${lines.join(' and ')}`
      : undefined;
  },
  'free-passengers': ({ view }) => {
    const kinds = new Set(view.services.flatMap(({ status }) => status?.freeAlone ?? []));
    return kinds.size > 0 ? `its rules let ${[...kinds].join(', ')} travel free and alone` : undefined;
  },
  'passenger-secret': async ({ client, call, view, file }) => {
    const record = (await client.kv.get(PASSENGER_KEY, { ...call, read: 'linearizable' }))?.value;
    if (record !== undefined) return lacksSecret(record) ? 'its passenger key has no secret' : undefined;
    return view.services.length > 0 && file()?.config.services?.passengerKeyFrom === undefined
      ? 'it has no passenger key yet, and no cluster file here names a secret'
      : undefined;
  },
  'private-files': ({ file }) => {
    const { config, places } = file() ?? {};
    const folders =
      places && config ? [places.logs, ...config.nodes.map(({ id }) => places.directoryOf(id))] : [];
    const open = folders.filter(
      (path) => ((statSync(path, { throwIfNoEntry: false })?.mode ?? 0) & PRIVATE_UMASK) !== 0,
    );
    return open.length > 0 ? `other users can open ${open.join(', ')}` : undefined;
  },
  'trial-name': ({ view }) =>
    view.cluster.services.includes('services:7401')
      ? 'it has the addresses of the container trial'
      : undefined,
  'macos-loopback': ({ view }) =>
    process.platform === 'darwin' &&
    view.nodes.some(
      ({ node, status }) =>
        existsSync(status?.dataDirectory ?? '') &&
        reachableHostOf({ client: node.clientAddress }) !== undefined,
    )
      ? 'a node on this machine serves other machines'
      : undefined,
  'stop-after-restore': ({ view, lines }) =>
    lines.length > 0 && !needsServices(view) ? 'it has lines, and takes no payments' : undefined,
  'archive-copy': ({ view, lines }) => {
    const jobs = deployedOf(view.nodes)?.jobs;
    if (jobs === undefined)
      return lines.length > 0 ? 'it has lines, which a job of your own may archive' : undefined;
    const job = jobs.find(({ name }) => name === 'archive');
    return job && `its archive job runs on ${job.machine}`;
  },
  'former-backups': ({ view }) => backupOf(view) && 'it has a continuous backup',
  // A cluster that exists keeps deploying.
  'deploy-backup': () => undefined,
  'chart-size': ({ view: { nodes, services } }) =>
    nodes.length > 24 || services.length > 32
      ? `it has ${plural(nodes.length, 'node')} and ${plural(services.length, 'service')}, and may run on Kubernetes`
      : undefined,
  'token-milliseconds': (facts) => {
    if (!usesTls(facts)) return undefined;
    const security = facts.file()?.config.security;
    return security && security.tokens === undefined
      ? undefined
      : 'it may accept tokens that your own system issues';
  },
  'tls-record': (facts) => {
    const config = usesTls(facts) ? facts.file()?.config : undefined;
    return config && !config.security ? `it uses TLS, but ${config.file} has no security section` : undefined;
  },
  // Only programs are concerned, and a cluster does not see the names that the SDK has dropped.
  'unknown-settings': () => undefined,
  'withdrawals-stay': withdrawnIn,
  'withdraw-directory': (facts) => {
    const folders = usesTls(facts) ? authoritiesIn() : [];
    return folders.length > 1 ? `${folders.join(' and ')} each have CAs` : undefined;
  },
  'withdrawn-webhooks': (facts) => (facts.view.services.length > 0 ? withdrawnIn(facts) : undefined),
  'agencies-after-restore': ({ view }) =>
    view.cluster.trustedAgencies?.length ? 'it trusts agencies' : undefined,
  'resume-single-copy': ({ view, lines }) =>
    lines.length > 0 && view.cluster.defaultAckQuorum > 1
      ? 'it has lines, and an ack quorum above 1'
      : undefined,
  'reconcile-archive': takesPayments,
  'retry-after-restore': takesPayments,
  // Only a later edit of the cluster file is refused.
  'deploy-settings': () => undefined,
  'stray-transfers': (facts) => causeOf('transfers-unmatched', facts),
  // A cluster does not record which calls its programs make.
  'latest-reads': ({ view }) =>
    view.nodes.length > 1 ? 'its groups can lose their quorum while a node still responds' : undefined,
  'all-passengers': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose tickets a gRPC program may refund' : undefined,
  'relative-changes': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose runs a script may amend' : undefined,
  'additions-need-ids': () => 'a gRPC or HTTP program may add to its plain keys',
  'contradictory-plans': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose runs a program of your own may publish' : undefined,
  // A cluster does not see how programs choose their ids.
  'own-ids': () => 'a program of your own may reuse a request id, or repeat a generated one',
  'present-replays': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose purchases a program of your own may repeat' : undefined,
  'run-results': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose runs a program of your own may change' : undefined,
  'shared-seats': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose feed may list a train in portions' : undefined,
  'own-runs': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose runs have no recorded source' : undefined,
  'named-encodings': async ({ path, lines }) => {
    if (path === undefined)
      return lines.length > 0 ? 'it has lines, and no cluster file here names their files' : undefined;
    const found = await undecodableFiles(inputsOfInstallation(path));
    return found.length > 0
      ? `this release cannot decode ${found.map((each) => each.path).join(', ')}`
      : undefined;
  },
  'retry-option': takesPayments,
  floor: ({ view }) => {
    const level = clusterLevel(view.nodes) ?? FLOOR_LEVEL;
    return level < FLOOR_LEVEL ? `it is at level ${level}` : undefined;
  },
  aliases: () => 'a program or a script of your own may use an old name',
  'internal-calls': () => 'a program of your own may make such a call',
  'notify-mode': ({ view }) => (view.cluster.sales === 'notify' ? 'its sales mode is notify' : undefined),
  'running-train': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose trains may run at midnight' : undefined,
  'dated-cancellations': ({ lines }) =>
    lines.length > 0 ? 'it has lines, whose departed runs a script may cancel' : undefined,
  'railway-zone': takesPayments,
  'unopened-room': ({ view }) =>
    view.cluster.sales === 'paid' ? 'its sales mode allows waiting rooms' : undefined,
};

export interface UpgradeStep {
  readonly id: BreakId;
  readonly title: string;
  readonly because: string;
  readonly step: string;
}

/** Returns nothing once the cluster has this release's level, because the upgrade is then complete. */
export async function findUpgradeSteps(
  examination: Examination,
  client: RailkvClient,
  call: UpgradeFacts['call'],
  configPath: string | undefined,
): Promise<UpgradeStep[]> {
  if (examination.view.nodes.some(({ status }) => (status?.clusterLevel ?? 0) >= VERSIONS.level)) return [];
  const hasFile = configPath !== undefined || existsSync(DEFAULT_CONFIG);
  const file = (): ClusterFile | undefined => (hasFile ? readClusterFile(configPath) : undefined);
  const path = hasFile ? (configPath ?? DEFAULT_CONFIG) : undefined;
  const steps: UpgradeStep[] = [];
  for (const id of Object.keys(BREAKS) as BreakId[]) {
    let because: string | undefined;
    try {
      because = await CHECKS[id]({ ...examination, client, call, file, path });
    } catch (error) {
      // A break that cannot be ruled out is listed, because silence would read as "nothing to do".
      because = `it could not be ruled out: ${describe(error)}`;
    }
    if (because !== undefined) steps.push({ id, title: BREAKS[id].title, because, step: BREAKS[id].step });
  }
  return steps;
}
