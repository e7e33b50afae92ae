/** Lets the leader of a group work towards a state that takes one or more log entries. */
import { sleep } from '../../env/sleep.js';
import { RailkvError } from '../../proto/errors.js';
import type { NodeCore } from '../host/node/node-core.js';
import { type HostedReplica, hasPendingChange } from '../host/replica/hosted-replica.js';

const POLL_MS = 20;
const WAIT_MS_MAX = 30_000;

/**
 * Calls `step` whenever the leader has applied its latest configuration change, until it returns true. A step must tolerate
 * that its proposal is rejected, as during a transfer of the leadership or a joint configuration.
 * @param deadlineMs Wall-clock milliseconds since the epoch.
 * @throws RailkvError GROUP_NOT_FOUND, NOT_LEADER, NO_LEADER, or UNKNOWN at the deadline
 */
export async function atLeader(
  core: Pick<NodeCore, 'env' | 'host' | 'checks'>,
  group: number,
  deadlineMs: number,
  step: (replica: HostedReplica) => boolean,
): Promise<void> {
  const { clock } = core.env;
  const untilMs = clock.monotonicMs() + Math.min(WAIT_MS_MAX, deadlineMs - clock.wallMs());
  for (;;) {
    const replica = core.host.get(group);
    if (replica === undefined) throw core.checks.absent(group);
    if (!replica.isLeader) throw core.checks.notLeader(replica);
    if (replica.isCurrentLeader && !hasPendingChange(replica) && step(replica)) return;
    if (clock.monotonicMs() >= untilMs)
      throw new RailkvError(
        'UNKNOWN',
        `group ${group} has not committed the change in time: check it with railkv group show ${group}, and try again`,
        { retryAfterMs: 500 },
      );
    await sleep(clock, POLL_MS);
  }
}
