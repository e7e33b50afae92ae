/** Asks one service process which services it runs and which faults it has. */
import { MONITORING } from '../../proto/services.js';
import { withdrawnFromWire } from '../../proto/withdrawal-summary.js';
import type { ClientContext } from '../context.js';
import type { Deadline } from '../retry/deadline.js';
import { credentialReportFrom } from './status-results.js';
import type { ServiceStatus } from './status-types.js';

export async function serviceStatus(
  { transport, metadata }: ClientContext,
  address: string,
  deadline: Deadline,
): Promise<ServiceStatus> {
  const { services, faults, certificateUntilMs, credentials, faresHash, withdrawn, version } =
    await transport.unary(address, MONITORING.serviceStatus, {}, deadline.attempt(metadata));
  return {
    services,
    ...(version !== '' && { version }),
    ...(certificateUntilMs > 0 && { certificateUntilMs }),
    ...withdrawnFromWire(withdrawn),
    ...(credentials && { credentials: credentialReportFrom(credentials) }),
    ...(faresHash !== '' && { faresHash }),
    faults: faults.map(({ kind, cause, next, node }) => ({
      ...(node && { node }),
      kind,
      cause,
      next,
    })),
  };
}
