/** Lists what an operator should know about a valid deployment: weak points, and steps that `railkv deploy` cannot take. */
import { DAY_MS } from '../../../rules/dates.js';
import { ARCHIVE_COPY_DIRECTORY, PLACES } from '../machine-manifest.js';
import { machineOf } from './deployment.js';
import { type MachineContents, signsOwnHttps } from './machine-contents.js';
import type { FolderSources } from './machine-folder.js';

/** @param isForeignRestore Whether this run restores a cluster that the output folder did not deploy. */
export function notesOf(
  machines: readonly MachineContents[],
  { deployment, record, authority, nowMs }: FolderSources,
  isForeignRestore: boolean,
): string[] {
  const { cluster, nodes, services: section } = deployment.config;
  const { services, gateways, snapshots, archive, backup, noBackup } = deployment.processes;
  const { replicas, ackQuorum } = record.bootstrap;
  const daysLeft = Math.floor((authority.expiresMs() - nowMs) / DAY_MS);
  return [
    ...machines
      .filter(({ variables }) => variables.size > 0)
      .map(
        ({ name, variables }) =>
          `${name} needs ${[...variables].join(', ')} in ${PLACES.config}/secrets.env, with mode 0600`,
      ),
    services.length > 0 &&
      (section?.payments?.provider ?? 'sandbox') === 'sandbox' &&
      'the sandbox bank takes no real money: docs/payment-providers.md',
    services.length === 1 &&
      'orders stop while the only service process is down: list a second one in deploy.services',
    signsOwnHttps(deployment) &&
      "browsers do not trust the gateway's certificate, because the cluster's CA signed it: set web.cert and web.key, or web.trustedProxies",
    backup === undefined &&
      !noBackup &&
      (snapshots === undefined
        ? 'no machine backs the cluster up: add deploy.backup or deploy.snapshots'
        : 'a restore would lose the sales since the last snapshot: add deploy.backup'),
    archive === undefined &&
      'no machine archives departed runs, so the store grows without limit: add deploy.archive',
    archive?.singleCopy === false &&
      `the archive job retires no run until another disk is mounted at ${ARCHIVE_COPY_DIRECTORY} on ${archive.host}`,
    !gateways.some(({ console }) => console !== undefined) &&
      "no gateway serves the console, from which the alert rules get the cluster's problems: add console to one of deploy.gateways",
    nodes.some((node) => machineOf(node) === snapshots?.host) &&
      `the snapshots would be lost with the node on ${snapshots?.host}: copy them to another machine`,
    (cluster.replicas !== replicas || cluster.ackQuorum !== ackQuorum) &&
      'cluster.replicas and ackQuorum apply only when a cluster is created: railkv config diff shows how to change them',
    isForeignRestore &&
      'if this cluster replaces the saved one, list that id in services.formerly, so that its payments can be refunded',
    daysLeft < 365 &&
      `a CA expires in ${daysLeft} days, and all certificates with it: docs/security.md has the steps to replace it`,
  ].filter((note) => note !== false);
}
