/**
 * Compares a node's entry in the cluster file with the replicated labels and with the node's certificate. Each function returns a
 * warning for the log that includes the command to fix the mismatch.
 */

import type { ConfiguredNode } from '../config/store-config.js';
import type { NodeAddress } from '../host/node-config.js';
import { uncoveredHost } from './certificate-hosts.js';

/**
 * Checks that the node's labels in the cluster file match those that the cluster has recorded. The recorded labels stay in
 * effect, because labels decide where replicas are placed, and an outdated file must not change that.
 * @returns A warning, or undefined if the labels agree.
 */
export function labelProblem(
  own: ConfiguredNode,
  file: string,
  nodes: readonly NodeAddress[],
): string | undefined {
  const held = nodes.find(({ nodeId }) => nodeId === own.id)?.labels;
  const other = Object.entries(own.labels).filter(
    ([key, value]) => held !== undefined && held[key] !== value,
  );
  if (other.length === 0) return undefined;
  const configured = other.map(([key, value]) => `${key}=${value}`).join(' ');
  const real = other.map(([key]) => `${key}=${held?.[key] ?? ''}`).join(' ');
  return `${file} gives ${own.id} the labels ${configured}, but the cluster uses ${real}: correct the file, or change the cluster: railkv node label ${own.id} ${configured}`;
}

/**
 * Checks that the client listener's certificate names the node's client address. Clients verify the certificate against the
 * address that they dial, so they reject an old certificate after the node has moved to a new address.
 * @returns A warning, or undefined if the certificate is valid for that address.
 */
export function certificateProblem(
  { id, client }: Pick<ConfiguredNode, 'id' | 'client'>,
  certificate: string,
): string | undefined {
  const host = uncoveredHost(certificate, client);
  if (host === undefined) return undefined;
  return `the client listener's certificate is not valid for ${host}, so clients that dial ${client} reject it: railkv cert node ${id} --host ${host} --force`;
}
