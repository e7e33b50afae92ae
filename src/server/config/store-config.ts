/** The part of cluster.yaml that a node uses. `ops/config/` parses and validates the whole file. */
import type { SalesMode } from '../../proto/placement-names.js';
import type { Limits } from './limits.js';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;

export interface ConfiguredNode {
  readonly id: string;
  /** Each of the three addresses has the form host:port. */
  readonly peer: string;
  readonly client: string;
  readonly http: string;
  /** The IP address on which the ports of `peer` and `client` are bound, if it is not the advertised one. */
  readonly listen?: string;
  /** The failure domains (zone and host) over which the replicas of a group are spread. */
  readonly labels: Readonly<Record<string, string>>;
  /** Whether the node hosts a replica of group 0. */
  readonly placement: boolean;
}

/** The paths as written in the file. `{node}` is a placeholder for the id of the node that reads them. */
export interface ConfiguredTls {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface ConfiguredSecurity {
  readonly peer: ConfiguredTls;
  readonly client: ConfiguredTls;
  /** The file with the public keys that verify tokens. If it is absent, no token is accepted. */
  readonly tokens?: string | undefined;
}

export interface StoreConfig {
  /** The file's name, for error messages. */
  readonly file: string;
  readonly cluster: {
    readonly name: string;
    readonly replicas: number;
    readonly ackQuorum: number;
    readonly sales?: SalesMode | undefined;
    readonly trustedAgencies?: readonly string[] | undefined;
  };
  /** Undefined for a plaintext cluster, which may use only loopback addresses. */
  readonly security: ConfiguredSecurity | undefined;
  /** The path as written, relative to the directory of the cluster file. */
  readonly dataDirectory: string;
  readonly logLevel: (typeof LOG_LEVELS)[number];
  readonly nodes: readonly ConfiguredNode[];
  readonly limits: Limits;
}

export function findNode(config: StoreConfig, id: string): ConfiguredNode | undefined {
  return config.nodes.find((node) => node.id === id);
}
