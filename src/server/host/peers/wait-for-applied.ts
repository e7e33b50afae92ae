/** Waits until a replica has applied a log index that a client has seen on another replica. Session reads depend on this. */
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { LogIndex } from '../../../raft/ids.js';
import type { HostedReplica } from '../replica/hosted-replica.js';

/**
 * @param waitMs the longest time to wait
 * @throws RailkvError READ_TOO_OLD if the index has not been applied in that time
 */
export function waitForApplied(
  replica: Pick<HostedReplica, 'group' | 'applied' | 'whenApplied'>,
  index: LogIndex,
  waitMs: number,
  clock: Pick<Clock, 'after'>,
): Promise<void> {
  if (replica.applied.index >= index) return Promise.resolve();
  return new Promise((resolve, reject) => {
    const timer = clock.after(waitMs, () => {
      giveUp();
      reject(
        new RailkvError(
          'READ_TOO_OLD',
          `group ${replica.group} is applied up to ${replica.applied.index} on this node, but the read needs ${index}: use another replica, or retry later`,
        ),
      );
    });
    const giveUp = replica.whenApplied(index, () => {
      timer.cancel();
      resolve();
    });
  });
}
