/**
 * Distinguishes an authentication failure from an unreachable node. If every node rejects the caller, its credentials are wrong.
 * If only some do, those nodes have different CAs or token keys from the others.
 */
import { RailkvError, type Reason } from '../client/index.js';

const AUTH_REASONS: readonly Reason[] = [
  'UNAUTHENTICATED',
  'TOKEN_EXPIRED',
  'TLS_REQUIRED',
  'PERMISSION_DENIED',
];

export const isCallerRefused = (error: unknown): error is RailkvError =>
  error instanceof RailkvError && AUTH_REASONS.includes(error.reason);

/**
 * @param failures The error of each node, or undefined for a node that responded.
 * @throws RailkvError The first authentication error, if no node responded successfully. Other nodes may be down as well.
 */
export function throwWhereAllRefuse(failures: readonly (RailkvError | undefined)[]): void {
  const refusal = failures.find(isCallerRefused);
  if (refusal !== undefined && failures.every((failure) => failure !== undefined)) throw refusal;
}
