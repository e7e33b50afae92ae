/** The error metadata with which the SDK states why a connection failed, so that `railkv status` can choose a remedy. */
import type { RailkvError } from './errors.js';

/** The words with which the message of an error names each fault. */
const TEXTS = {
  connection_lost: 'the connection was lost',
  certificate_expired: 'its certificate has expired',
  certificate_mismatch: 'its certificate is not valid for this address',
} as const;

export type ConnectionFault = keyof typeof TEXTS;

export const faultMetadata = (...faults: (ConnectionFault | undefined)[]): Record<string, string> =>
  faults.some(Boolean) ? { connection_faults: faults.filter(Boolean).join() } : {};

/** Reads the message only if the error states no faults, because an error that quotes another does not have its metadata. */
const has =
  (fault: ConnectionFault) =>
  (error: Pick<RailkvError, 'message' | 'metadata'> | undefined): boolean =>
    error !== undefined &&
    (error.metadata['connection_faults']?.split(',').includes(fault) ?? error.message.includes(TEXTS[fault]));

/** Whether a process accepted the connection and then closed it, as a full listener does. A stopped node refuses it instead. */
export const wasRejectedByListener = has('connection_lost');

/** Whether a call failed because the certificate of the process, or a CA in its chain, has expired. */
export const hasExpiredCertificate = has('certificate_expired');

/** Such a node runs and takes part in Raft, but it cannot report the fault itself, because no client can connect to it. */
export const hasWrongCertificate = has('certificate_mismatch');
