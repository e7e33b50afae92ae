/** Retries the steps that an operation must complete once it has begun to write. */
import type { Clock } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import { RailkvError } from '../../../proto/errors.js';
import { isRefusal } from './is-refusal.js';
import { FINISH_MS_MAX, type OperationCall } from './operation-call.js';

const RETRY_MS = 1_000;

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
    await sleep(clock, RETRY_MS);
  }
}
