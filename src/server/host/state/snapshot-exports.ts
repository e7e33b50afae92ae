/** Rows of a replica here as they go out whole: to another replica of its group that has none or is too far behind, and to
 *  `railkv snapshot`. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { NodeView } from '../node-view.js';
import type { Checkpoints } from './checkpoints.js';

export class SnapshotExports {
  constructor(
    private readonly node: Pick<NodeView, 'host'>,
    private readonly checkpoints: Checkpoints,
  ) {}

  /** As of the newest checkpoint, made now when an older one would not do.
   *  @throws RailkvError GROUP_NOT_FOUND, REPLICA_DAMAGED, READ_TOO_OLD, REPLICA_REMOVED */
  async *serve(request: pb.PullSnapshotRequest.$Properties): AsyncIterable<pb.SnapshotChunk.$Properties> {
    const group = request.group ?? 0;
    const minIndex = request.minIndex ?? 0;
    /** 0: for nobody of the group. */
    const to = request.replicaId ?? 0;
    const replica = this.node.host.get(group);
    if (replica === undefined || replica.closed)
      throw new RailkvError('GROUP_NOT_FOUND', `group ${group} has no running replica on this node`);
    if (replica.divergence !== undefined && to > 0)
      throw new RailkvError('REPLICA_DAMAGED', `${replica.divergence}: no snapshot is taken of it`);
    if (replica.applied.index < minIndex)
      throw new RailkvError('READ_TOO_OLD', `group ${group} is applied up to ${replica.applied.index} here`);
    if (to > 0 && replica.isRemoved(to))
      throw new RailkvError('REPLICA_REMOVED', `replica ${to} was removed from group ${group}`);
    // The receiver has to be a member of what it gets, or it would not know itself.
    const fits = (): boolean => {
      const { applied, members } = replica.state.meta;
      return applied.index >= minIndex && (to === 0 || members.some((member) => member.replica === to));
    };
    for (let turn = 0; !fits() && turn < 2 && !replica.closed; turn += 1)
      await this.checkpoints.ensure(replica); // the first may have begun too early
    if (!fits())
      throw new RailkvError('READ_TOO_OLD', `group ${group} does not know replica ${to} on this node yet`);
    if (replica.closed) throw new RailkvError('GROUP_NOT_FOUND', `group ${group} has stopped here`);
    const pin = await replica.state.pinSnapshot();
    const letGo = this.checkpoints.keepLogAfter(group, pin.metadata.index);
    let whole = false;
    try {
      yield* pin.chunks();
      whole = true;
    } finally {
      letGo();
      await pin.release();
      if (to > 0 && replica.isLeader) replica.raft.reportSnapshot(to, whole);
    }
  }
}
