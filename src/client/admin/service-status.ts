/** Asks one service process which services it runs and which faults it has. */
import { RailkvError } from '../../proto/errors.js';
import { type Method, MONITORING, NOTIFICATIONS, ORDERS, PAYMENTS } from '../../proto/services.js';
import { withdrawnFromWire } from '../../proto/withdrawal-summary.js';
import type { ClientContext } from '../context.js';
import type { Deadline } from '../retry/deadline.js';
import { credentialReportFrom } from './status-results.js';
import type { ServiceStatus } from './status-types.js';

/**
 * Returns the status of one service process. If the process is too old to have the status call, this function sends it one probe
 * request per service instead. A probe reads and changes no data. Its response is NOT_IMPLEMENTED only if the process does not
 * run that service.
 */
export async function serviceStatus(
  { transport, metadata }: ClientContext,
  address: string,
  deadline: Deadline,
): Promise<ServiceStatus> {
  try {
    const { services, faults, certificateUntilMs, credentials, faresHash, freeAlone, withdrawn } =
      await transport.unary(address, MONITORING.serviceStatus, {}, deadline.attempt(metadata));
    return {
      services,
      ...(certificateUntilMs > 0 && { certificateUntilMs }),
      ...withdrawnFromWire(withdrawn),
      ...(credentials && { credentials: credentialReportFrom(credentials) }),
      ...(faresHash !== '' && { faresHash, freeAlone }),
      faults: faults.map(({ kind, cause, next, node }) => ({
        ...(node && { node }),
        kind,
        cause,
        next,
      })),
    };
  } catch (error) {
    if (!(error instanceof RailkvError) || error.reason !== 'NOT_IMPLEMENTED') throw error;
  }
  const probe = async <Q, DQ extends Q, R, DR extends R>(
    name: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
  ): Promise<string[]> => {
    try {
      await transport.unary(address, method, request, deadline.attempt(metadata));
    } catch (error) {
      if (!(error instanceof RailkvError) || NO_RESPONSE.has(error.reason)) throw error;
      if (error.reason === 'NOT_IMPLEMENTED') return [];
    }
    return [name];
  };
  const found = await Promise.all([
    probe('orders', ORDERS.fares, {}),
    probe('payments', PAYMENTS.look, { reference: NO_ORDER }),
    probe('notifications', NOTIFICATIONS.listMessages, { reference: NO_ORDER }),
  ]);
  return { services: found.flat(), faults: undefined };
}

/** A malformed order reference, which a service rejects without any further work. */
const NO_ORDER = '-';
const NO_RESPONSE: ReadonlySet<string> = new Set(['UNREACHABLE', 'DEADLINE_EXCEEDED']);
