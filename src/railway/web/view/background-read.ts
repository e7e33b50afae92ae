/** Handles the failure of a read that the view repeats later, and whose last result it keeps meanwhile. */
import { RailkvError } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import type { Logger } from '../../../env/env.js';

/** An outage is logged only for debugging, because it is reported elsewhere and would fill the log. */
export function orUndefined<Result>(read: Promise<Result>, log: Logger): Promise<Result | undefined> {
  return read.catch((error: unknown) => {
    log[error instanceof RailkvError ? 'debug' : 'error'](
      { error: describe(error) },
      'refreshing the view failed',
    );
    return undefined;
  });
}
