/** How callers prove who they are, by the certificate and key files of whoever listens. */
import type { ClientSecurity } from '../../edge/grpc/call-listener.js';
import { clientGate, SecureIdentity } from '../../edge/grpc/secure-identity.js';
import type { Env } from '../../env/env.js';
import type { CredentialFiles } from './credential-files.js';

/** @param cluster its name */
export function clientSecurity(
  credentials: Pick<CredentialFiles, 'client' | 'tokenKeys'>,
  cluster: string,
  env: Pick<Env, 'clock' | 'log'>,
): ClientSecurity {
  return {
    policy: clientGate(credentials.client, cluster, (from, why) =>
      env.log.info({ from, why }, 'refused a connection to the client listener'),
    ),
    identity: new SecureIdentity({
      cluster,
      tokenKeys: () => credentials.tokenKeys(),
      nowMs: env.clock.wallMs,
    }),
  };
}
