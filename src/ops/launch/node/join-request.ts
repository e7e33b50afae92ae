/** The options of `serve` for a node that is not listed in a cluster file, because it joins or has joined a running cluster. */

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { RailkvClient, SecurityOptions } from '../../../client/index.js';
import { isLoopback, parseAddress } from '../../../edge/address.js';
import { principalOfNames } from '../../../proto/principal.js';
import { addressProblem } from '../../../server/config/field-schemas.js';
import { LOG_LEVELS } from '../../../server/config/store-config.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import { whyUnreadable } from '../../../text/why-unreadable.js';
import type { JoinedNode } from '../../local-cluster/joined-node.js';
import type { Launcher } from '../launcher.js';
import { findSecurity } from '../security.js';
import { splitSeeds } from '../seeds.js';
import type { NodeSettings } from './join-cluster.js';

export { LOG_LEVELS };

export interface JoinValues {
  readonly data?: string;
  readonly join?: string;
  readonly peer?: string;
  readonly client?: string;
  readonly http?: string;
  readonly id?: string;
  readonly label?: readonly string[];
  readonly logLevel?: (typeof LOG_LEVELS)[number];
  readonly certs?: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly token?: string;
}

/** Options that require --data. A node that is listed in a cluster file takes these settings from the file. */
export const JOIN_ONLY = ['peer', 'client', 'http', 'id', 'label', 'logLevel', 'certs'] as const;

export interface JoinRequest {
  readonly data: string;
  readonly settings: NodeSettings;
  /** The addresses given with --join. */
  readonly seeds: readonly string[] | undefined;
  /** Returns the credentials that authenticate the join request. */
  securityOf(host: Launcher): SecurityOptions;
}

const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;
const CONNECT_MS = 15_000;

/** Returns a function that connects to the cluster to join, or undefined without --join. */
export const connectorOf = (
  { seeds, securityOf }: JoinRequest,
  host: Launcher,
): ((timeoutMs?: number) => Promise<RailkvClient>) | undefined =>
  seeds &&
  ((timeoutMs = CONNECT_MS) =>
    host.connect({
      seeds,
      caller: host.defaultCaller(),
      readTimeoutMs: timeoutMs,
      ...securityOf(host),
    }));

/** Validates the join options. @throws UsageError for an invalid address, id or label, or for missing certificates */
export function readJoin(values: JoinValues): JoinRequest {
  const seeds = values.join === undefined ? undefined : splitSeeds(values.join, '--join');
  for (const name of ['peer', 'client', 'http'] as const) {
    const address = values[name];
    const plain = values.certs === undefined;
    const problem =
      address === undefined
        ? undefined
        : (addressProblem(address) ?? (plain ? reachProblem(address) : undefined));
    if (problem !== undefined) throw new UsageError(`--${name} ${problem}`, 'write it as 127.0.0.1:7204');
  }
  if (values.id !== undefined && !NODE_ID.test(values.id))
    throw new UsageError(
      `--id '${values.id}' is not a valid node id`,
      'use at most 63 letters, digits, ".", "_" and "-", such as n4',
    );
  const certs = values.certs === undefined ? undefined : certsOf(resolve(values.certs), values.id);
  return {
    data: resolve(values.data ?? ''),
    settings: {
      id: values.id,
      peer: values.peer,
      client: values.client,
      http: values.http,
      labels: values.label && Object.fromEntries(values.label.map(labelOf)),
      certs,
      logLevel: values.logLevel,
    },
    seeds,
    securityOf: (host) => credentialsOf(values, certs, host),
  };
}

/** Finds the credentials for the join request. They must have the operator role, because only an operator may add a node. */
function credentialsOf(
  { ca, cert, key, token, join: seeds }: JoinValues,
  certs: JoinedNode['certs'],
  host: Launcher,
) {
  const authority = ca ?? (certs && join(certs.directory, 'client-ca.crt'));
  const { env } = host.terminal;
  return findSecurity({ ca: authority, cert, key, token, cluster: seeds, config: undefined, env });
}

/** Reads the cluster name from the node's peer certificate. @throws UsageError if that is missing or was not issued for node `id` */
function certsOf(directory: string, id: string | undefined): NonNullable<JoinedNode['certs']> {
  if (id === undefined)
    throw new UsageError(
      '--certs needs --id, because each certificate is issued for one node id',
      'pass the id that the certificates were created for, such as --id n4',
    );
  const path = join(directory, `${id}.peer.crt`);
  const nextStep = `create them: railkv cert node ${shellWord(id)} --host HOST --dir DIR, where DIR holds the CAs`;
  let names: string | undefined;
  try {
    names = new X509Certificate(readFileSync(path)).subjectAltName;
  } catch (error) {
    throw new UsageError(`cannot read the certificate ${path}: ${whyUnreadable(error)}`, nextStep);
  }
  const principal = principalOfNames(names);
  if (principal?.kind !== 'node' || principal.node !== id)
    throw new UsageError(`${path} is not a certificate of node ${id}`, nextStep);
  return { directory, clusterName: principal.cluster };
}

/** A node without certificates uses no TLS, so it may listen only on a loopback address. */
const reachProblem = (address: string): string | undefined =>
  isLoopback(parseAddress(address)?.host ?? '')
    ? undefined
    : `${address} is not a loopback address, and a node that joins without --certs does not use TLS: use 127.0.0.1, [::1] or localhost, or give it certificates`;

const LABEL = /^([A-Za-z][A-Za-z0-9._-]{0,62})=([A-Za-z0-9][A-Za-z0-9._-]{0,62})$/;

/** @throws UsageError */
export function labelOf(text: string): readonly [string, string] {
  const [, key, value] = LABEL.exec(text) ?? [];
  if (key !== undefined && value !== undefined) return [key, value];
  throw new UsageError(
    `'${text}' is not a valid label`,
    'write it as KEY=VALUE, such as zone=b: letters, digits, ".", "_" and "-", at most 63 each',
  );
}
