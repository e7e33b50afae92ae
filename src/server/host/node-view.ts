/** What the parts of a node look up about the rest of it. It only reads: a part that changes another one names that one in its own
 *  interface. */
import type { Env } from '../../env/env.js';
import type { GroupId } from '../../raft/ids.js';
import type { PlacementView } from '../../shard/placement-view.js';
import type { NodeConfig } from './node-config.js';
import type { PeerLiveness } from './peers/peer-liveness.js';
import type { HostedReplica } from './replica/hosted-replica.js';

export interface NodeView {
  readonly config: NodeConfig;
  readonly env: Env;
  /** The replicas that run here. */
  readonly host: {
    get(group: GroupId): HostedReplica | undefined;
    replicas(): Iterable<HostedReplica>;
  };
  /** Groups whose replica here has stopped for good, and why. */
  readonly damaged: ReadonlyMap<GroupId, string>;
  /** Which nodes are heard, which of them respond, and whose clocks agree with ours. */
  readonly liveness: Omit<PeerLiveness, 'expect' | 'greet' | 'heard' | 'ended' | 'sweep' | 'lasting'>;
  /** What placement says, as far as this node has heard of it. */
  readonly view: PlacementView;
  readonly stopping: boolean;
}
