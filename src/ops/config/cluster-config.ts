/**
 * Parses the text of cluster.yaml into a frozen, typed configuration. The caller reads the file.
 *
 * The file only bootstraps a cluster. Once the cluster runs, its replicated state defines the members and quorums.
 */

import type { ConfiguredBrand } from '../../railway/config/brand-section.js';
import type { ConfiguredServices } from '../../railway/config/services-section.js';
import type { ConfiguredWeb } from '../../railway/config/web-section.js';
import { majorityOf } from '../../rules/quorums.js';
import { DEFAULT_LIMITS, type Limits } from '../../server/config/limits.js';
import type { StoreConfig } from '../../server/config/store-config.js';
import type { ConfiguredBackup } from './backup-section.js';
import { ConfigDocument } from './config-document.js';
import { crossChecks } from './cross-checks.js';
import { clusterSchema, type RawCluster } from './schema.js';

export interface ClusterConfig extends StoreConfig {
  /** The settings of `railkv services`. */
  readonly services: ConfiguredServices | undefined;
  /** The settings of `railkv web`. */
  readonly web: ConfiguredWeb | undefined;
  /** The railway's name, logo, colours and links. */
  readonly brand: ConfiguredBrand | undefined;
  /** The settings of `railkv backup`. */
  readonly backup: ConfiguredBackup | undefined;
}

/** @throws ConfigError With all errors that were found, in file order. */
export function parseClusterConfig(text: string, file: string): ClusterConfig {
  const document = new ConfigDocument(text, file);
  if (document.has(['deploy'])) document.refuse([{ path: ['deploy'], at: 'key', message: FOR_DEPLOY }]);
  return clusterConfigOf(document, document.data);
}

const FOR_DEPLOY =
  "is read only by railkv deploy: use the cluster file that it wrote for this machine, /etc/railkv/cluster.yaml, or the one in the operator's folder (docs/deploy.md)";

/**
 * @param data The content of `document`, to which the caller may have added keys.
 * @throws ConfigError
 */
export function clusterConfigOf(document: ConfigDocument, data: unknown): ClusterConfig {
  const raw = document.parse(clusterSchema, data);
  const ackQuorum = raw.cluster.ackQuorum ?? majorityOf(raw.cluster.replicas);
  const limits = Object.freeze({ ...DEFAULT_LIMITS, ...definedOf(raw.limits) });
  document.refuse(crossChecks(raw, ackQuorum, limits));
  return freeze(raw, ackQuorum, limits, document.file);
}

function freeze(raw: RawCluster, ackQuorum: number, limits: Limits, file: string): ClusterConfig {
  const stated = raw.nodes.some((node) => node.placement !== undefined);
  const byDefault = defaultPlacementCount(raw.nodes.length);
  const nodes = raw.nodes.map(({ id, peer, client, http, listen, zone, host, placement }, index) =>
    Object.freeze({
      id,
      peer,
      client,
      http,
      ...(listen === undefined ? {} : { listen }),
      labels: Object.freeze({
        ...(zone === undefined ? {} : { zone }),
        ...(host === undefined ? {} : { host }),
      }),
      placement: stated ? placement === true : index < byDefault,
    }),
  );
  return Object.freeze({
    file,
    cluster: Object.freeze({ ...raw.cluster, ackQuorum }),
    security: raw.security && Object.freeze(raw.security),
    dataDirectory: raw.dataDirectory,
    logLevel: raw.logLevel,
    nodes: Object.freeze(nodes),
    limits,
    services: raw.services && Object.freeze(raw.services),
    web: raw.web && Object.freeze(raw.web),
    brand: raw.brand && Object.freeze(raw.brand),
    backup: raw.backup && Object.freeze(raw.backup),
  });
}

/**
 * Returns how many nodes host group 0 if no node sets `placement`. They are taken from the start of the node list. The count is
 * the largest possible odd number up to five, except that both nodes of a two-node cluster are used, so that the placement data
 * survives one lost disk.
 */
function defaultPlacementCount(nodes: number): number {
  if (nodes <= 2) return nodes;
  return nodes < 5 ? 3 : 5;
}

function definedOf<T extends object>(object: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };
}
