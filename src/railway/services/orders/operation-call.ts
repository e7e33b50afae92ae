/**
 * The time limit of an operation that takes several writes. Until its first write, the operation has the caller's deadline, so a
 * request that has been given up costs nothing more. From then on it has the service's own limit, because a caller could otherwise
 * stop it halfway, for example with seats that are held but count towards no limit.
 */
import type { CallOptions } from '../../../client/index.js';
import { COMMAND_TIMEOUT_MS } from '../../../client/options.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';

/** This outlasts an election and the restart of a node. */
export const FINISH_MS_MAX = 30_000;

/** `timeoutMs` is the time that is left whenever it is read. A copy keeps the time that was left when it was made. */
export interface OperationCall extends CallOptions {
  readonly timeoutMs: number;
  /** Replaces the caller's deadline with the service's limit. Only the first call has an effect. */
  readonly detach: () => void;
}

export function operationCall(clock: Pick<Clock, 'monotonicMs'>, call: CallOptions): OperationCall {
  let endMs = clock.monotonicMs() + (call.timeoutMs ?? COMMAND_TIMEOUT_MS);
  let isDetached = false;
  return {
    ...call,
    get timeoutMs(): number {
      return Math.max(1, endMs - clock.monotonicMs());
    },
    detach(): void {
      if (!isDetached) endMs = Math.max(endMs, clock.monotonicMs() + FINISH_MS_MAX);
      isDetached = true;
    },
  };
}

/** @throws RailkvError DEADLINE_EXCEEDED if the operation has only the 1 ms left that `timeoutMs` never falls below. */
export function checkDeadline({ timeoutMs }: OperationCall): void {
  if (timeoutMs <= 1)
    throw new RailkvError('DEADLINE_EXCEEDED', 'the deadline passed before the seats were held');
}
