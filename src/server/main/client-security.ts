/** Builds the TLS policy and the caller authentication of a client listener from its certificate and key files. */
import type { ClientSecurity } from '../../edge/grpc/call-listener.js';
import { clientTlsPolicy, SecureIdentity } from '../../edge/grpc/secure-identity.js';
import type { PeerTime } from '../../edge/identity/peer-time.js';
import type { Env } from '../../env/env.js';
import type { CredentialFiles } from './credential-files.js';

/**
 * @param cluster The cluster's name.
 * @param peerTime Only a node has it, because a service does not compare clocks.
 */
export function clientSecurity(
  credentials: Pick<CredentialFiles, 'client' | 'tokenKeys' | 'withdrawals'>,
  cluster: string,
  env: Pick<Env, 'clock' | 'log'>,
  peerTime?: PeerTime,
): ClientSecurity {
  return {
    policy: clientTlsPolicy(
      credentials.client,
      cluster,
      (from, why) => env.log.info({ from, why }, 'refused a connection to the client listener'),
      peerTime?.dissentingMs,
    ),
    identity: new SecureIdentity({
      cluster,
      tokenKeys: () => credentials.tokenKeys(),
      withdrawals: () => credentials.withdrawals(),
      nowMs: env.clock.wallMs,
      log: env.log,
      dissentingMs: peerTime?.dissentingMs,
    }),
  };
}
