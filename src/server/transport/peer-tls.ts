/**
 * Mutual TLS between nodes. Each side presents a certificate from the peer CA that names it as a node of this cluster, and that
 * name must match its Hello. Addresses are not checked, because a node may move.
 */

import { createSecureContext, type PeerCertificate } from 'node:tls';
import { type ChannelCredentials, credentials } from '@grpc/grpc-js';
import type { PresentedCertificate, TlsPolicy } from '../../edge/grpc/tls-terminator.js';
import type { TlsSource } from '../../edge/identity/tls-source.js';
import type { RailkvError } from '../../proto/errors.js';
import { describePrincipal, type Principal, principalOfNames } from '../../proto/principal.js';
import type { HelloRefusal } from '../peer-transport.js';
import { errorFromRefusal } from './handshake.js';

export interface PeerTls {
  readonly source: TlsSource;
  /** The name of this cluster. */
  readonly cluster: string;
}

const REMEDY = 'create one with railkv cert node, from the peer-ca of this cluster';

export function peerTlsPolicy({ source, cluster }: PeerTls, failed: TlsPolicy['failed']): TlsPolicy {
  return {
    source,
    minVersion: 'TLSv1.3',
    failed,
    check(shown) {
      if (shown === undefined)
        return refusal(
          `this port is for nodes of cluster ${cluster}, and no certificate was presented: ${REMEDY}`,
        );
      const { principal } = shown;
      if (principal?.kind === 'node' && principal.cluster === cluster) return undefined;
      return refusal(
        `the presented certificate ${whose(principal)}, and this port is for nodes of cluster ${cluster}: ${REMEDY}`,
      );
    },
    unaccepted: (why) =>
      refusal(
        `the presented certificate ${why}. This port is for nodes of cluster ${cluster}, not for clients or other clusters: ${REMEDY}`,
      ),
  };
}

const refusal = (message: string): RailkvError => errorFromRefusal({ reason: 'CERTIFICATE', message });

const whose = (principal: Principal | undefined): string =>
  principal === undefined ? 'names no railkv identity' : `belongs to ${describePrincipal(principal)}`;

/** Builds the credentials of the dialling side. The server's certificate must name the dialled node, whatever its address is. */
export function peerCredentials({ source, cluster }: PeerTls, node: string): ChannelCredentials {
  const { ca, cert, key } = source.current;
  const context = createSecureContext({ ca, cert, key, minVersion: 'TLSv1.3' });
  return credentials.createFromSecureContext(context, {
    checkServerIdentity: (_, certificate: PeerCertificate) => {
      const principal = principalOfNames(certificate.subjectaltname);
      if (principal?.kind === 'node' && principal.cluster === cluster && principal.node === node)
        return undefined;
      return new Error(
        `its certificate ${whose(principal)}, but node ${node} of cluster ${cluster} was dialled: check the peer addresses`,
      );
    },
  });
}

/** The TLS server name (SNI) for a peer. By default grpc-js uses the address, but an IP address is not a valid server name. */
export const peerServerName = (node: string): string => `${node}.node.railkv`;

/** @returns A rejection if the certificate does not name the node that the Hello claims to be, and otherwise undefined. */
export function checkShown(
  shown: PresentedCertificate | undefined,
  helloNode: string,
): HelloRefusal | undefined {
  const principal = shown?.principal;
  if (principal?.kind === 'node' && principal.node === helloNode) return undefined;
  return {
    reason: 'CERTIFICATE',
    message: `the peer claims to be node ${helloNode}, but its certificate ${whose(principal)}: give each node its own certificate (railkv cert node ${helloNode})`,
  };
}
