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
const FINISH_MS_MAX = 30_000;
const RETRY_MS = 1_000;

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

/** Whether the error is a final refusal, after which a retry would fail too. */
export const isRefusal = (error: unknown): error is RailkvError =>
  error instanceof RailkvError && error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED';

/** Repeats an idempotent step until it succeeds, is refused, or the operation's time is over. The SDK gives up sooner under overload. */
export async function finishStep<T>(
  clock: Pick<Clock, 'after'>,
  call: OperationCall,
  step: () => Promise<T>,
): Promise<T> {
  call.detach();
  for (let retries = FINISH_MS_MAX / RETRY_MS; ; retries -= 1) {
    try {
      return await step();
    } catch (error) {
      const hasTime = retries > 0 && call.timeoutMs > RETRY_MS;
      if (!hasTime || !(error instanceof RailkvError) || isRefusal(error)) throw error;
    }
    await new Promise<void>((resume) => clock.after(RETRY_MS, resume));
  }
}
