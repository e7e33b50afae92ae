/** Finds the breaks of this release that concern a cluster of the previous release, for `railkv doctor`. */

import { existsSync } from 'node:fs';
import { describe } from '../../env/describe.js';
import { field } from '../../env/json.js';
import { clusterLevel } from '../../health/cluster-view.js';
import type { Examination } from '../../health/doctor/examination.js';
import { isMissing } from '../../health/processes/services.js';
import { BREAKS, type BreakId } from '../../health/upgrade/breaks.js';
import { DEFAULT_CONFIG } from '../../ops/local-cluster/data-directory.js';
import { FLOOR_LEVEL, VERSIONS } from '../../proto/versions.js';
import { plural } from '../../text/format.js';
import { senderProblem } from '../../text/mail-sender.js';
import { readYamlFile } from '../../text/yaml-source.js';

interface UpgradeFacts extends Examination {
  /** The cluster file, or undefined if the command has none, as on a machine that only has the nodes' addresses. */
  readonly path: string | undefined;
}

/** Returns the fact that makes a break concern this cluster, as a clause, or undefined if it does not concern it. */
type Check = (facts: UpgradeFacts) => string | undefined;

/** A break of which a cluster has no evidence has no check, because a note that every cluster gets would hide the others. */
const CHECKS: Partial<Record<BreakId, Check>> = {
  floor: ({ view }) => {
    const level = clusterLevel(view.nodes) ?? FLOOR_LEVEL;
    return level < FLOOR_LEVEL ? `it is at level ${level}` : undefined;
  },
  'mail-sender': ({ path }) => {
    const from = field(field(field(path && readYamlFile(path, { merge: true }), 'services'), 'mail'), 'from');
    return typeof from === 'string' && senderProblem(from) !== undefined
      ? `${path} has the sender ${from}, with which every e-mail fails`
      : undefined;
  },
  'former-names': ({ path }) => {
    const settings = path && readYamlFile(path, { merge: true });
    const found = ['checkpointsAtOnce', 'answers']
      .filter((key) => field(field(settings, 'limits'), key) !== undefined)
      .map((key) => `limits.${key}`);
    if (field(field(settings, 'cluster'), 'sales') === 'told') found.push('sales: told');
    return found.length > 0 ? `${path} has ${found.join(' and ')}` : undefined;
  },
  'free-lines': ({ view: { cluster, lines = [] } }) => {
    const free = lines.filter(({ fares, withdrawn }) => fares === undefined && !withdrawn);
    if (cluster.sales === 'paid' || free[0] === undefined || lines.every(({ fares }) => fares === undefined))
      return undefined;
    return `it has fares, but none for ${plural(free.length, 'line')}, such as ${free[0].line}`;
  },
  chargebacks: ({ path }) => {
    const services = field(path && readYamlFile(path, { merge: true }), 'services');
    const isConcerned =
      field(field(services, 'payments'), 'stripe') !== undefined &&
      field(services, 'chargebacks') === undefined;
    return isConcerned ? `${path} has Stripe, and no services.chargebacks` : undefined;
  },
  'default-notify': ({ view: { cluster, services }, path, isOpenChosen }) => {
    if (cluster.sales !== 'open' || isOpenChosen || isMissing(services, 'notifications')) return undefined;
    const stated = field(field(path && readYamlFile(path, { merge: true }), 'cluster'), 'sales');
    return stated === 'open' ? undefined : 'it has the sales mode open and a notification service';
  },
};

export interface UpgradeStep {
  readonly id: BreakId;
  readonly title: string;
  readonly because: string;
  readonly step: string;
}

/** Returns nothing once the cluster has this release's level, because the upgrade is then complete. */
export function findUpgradeSteps(examination: Examination, configPath: string | undefined): UpgradeStep[] {
  if (examination.view.nodes.some(({ status }) => (status?.clusterLevel ?? 0) >= VERSIONS.level)) return [];
  const path = configPath ?? (existsSync(DEFAULT_CONFIG) ? DEFAULT_CONFIG : undefined);
  const steps: UpgradeStep[] = [];
  for (const id of Object.keys(BREAKS) as BreakId[]) {
    let because: string | undefined;
    try {
      because = CHECKS[id]?.({ ...examination, path });
    } catch (error) {
      // A break that cannot be ruled out is listed, because silence would read as "nothing to do".
      because = `it could not be ruled out: ${describe(error)}`;
    }
    if (because !== undefined) steps.push({ id, title: BREAKS[id].title, because, step: BREAKS[id].step });
  }
  return steps;
}
