/**
 * Serves snapshots of this node's replicas. The receiver is either another replica of the group, which is new or too far behind,
 * or the `railkv snapshot` command.
 */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { NodeView } from '../node-view.js';
import type { BackgroundPace } from './background-pace.js';
import type { Checkpoints } from './checkpoints.js';

/** A backup's export is slowed only for this long, because the SDK ends the call after ten minutes. */
const SLOWED_MS_MAX = 180_000;

export class SnapshotExports {
  constructor(
    private readonly node: Pick<NodeView, 'host' | 'env'>,
    private readonly checkpoints: Checkpoints,
    private readonly pace: BackgroundPace,
  ) {}

  /**
   * Streams the state as of the latest checkpoint. A new checkpoint is written first if the latest one is too old for the
   * request.
   * @param isUrgent Exempts a backup's export from the pauses of a busy node.
   * @throws RailkvError GROUP_NOT_FOUND, REPLICA_DAMAGED, READ_TOO_OLD, REPLICA_REMOVED
   */
  async *serve(
    request: pb.PullSnapshotRequest,
    isUrgent = false,
  ): AsyncIterable<pb.SnapshotChunk.$Properties> {
    const { group, minIndex } = request;
    /** The receiving replica, or 0 if the receiver is not a member of the group. */
    const to = request.replicaId;
    const replica = this.node.host.get(group);
    if (replica === undefined || replica.closed)
      throw new RailkvError('GROUP_NOT_FOUND', `group ${group} has no running replica on this node`);
    if (replica.divergence !== undefined && to > 0)
      throw new RailkvError('REPLICA_DAMAGED', `${replica.divergence}: this replica cannot serve a snapshot`);
    if (replica.applied.index < minIndex)
      throw new RailkvError(
        'READ_TOO_OLD',
        `the replica of group ${group} on this node has applied only up to index ${replica.applied.index}`,
      );
    if (to > 0 && replica.isRemoved(to))
      throw new RailkvError('REPLICA_REMOVED', `replica ${to} was removed from group ${group}`);
    // The snapshot must list the receiver as a member, because the receiver takes its configuration from it.
    const fits = (): boolean => {
      const { applied, members } = replica.state.meta;
      return applied.index >= minIndex && (to === 0 || members.some((member) => member.replica === to));
    };
    for (let turn = 0; !fits() && turn < 2 && !replica.closed; turn += 1)
      await this.checkpoints.ensure(replica); // the first call may join a checkpoint that began too early
    if (!fits())
      throw new RailkvError(
        'READ_TOO_OLD',
        `this node has no snapshot of group ${group} that is recent enough for replica ${to} yet`,
      );
    if (replica.closed)
      throw new RailkvError('GROUP_NOT_FOUND', `the replica of group ${group} on this node has stopped`);
    const pin = await replica.state.pinSnapshot();
    const releaseLog = this.checkpoints.keepLogAfter(group, pin.metadata.index);
    const { clock } = this.node.env;
    const slowedUntilMs = isUrgent ? -Infinity : clock.monotonicMs() + SLOWED_MS_MAX;
    let whole = false;
    try {
      for await (const chunk of pin.chunks()) {
        yield chunk;
        if (to > 0 || clock.monotonicMs() < slowedUntilMs)
          await this.pace.pauseAfter(chunk, to > 0 ? 'replica' : 'bulk');
      }
      whole = true;
    } finally {
      releaseLog();
      await pin.release().finally(() => {
        if (to > 0 && replica.isLeader) replica.raft.reportSnapshot(to, whole);
      });
    }
  }
}
