/** Requests that change the wanted state of all groups, or that are made while group 0 has no leader. */
import { ChangeDrawer } from '../members.js';
import { type Begin, NOTHING_TO_UNDO, untilIt } from './fault.js';
import { twoChanges } from './members.js';

/** Sets the replicas and the ack quorum of all groups. If the numbers are refused, new ones are drawn. */
export const setReplication: Begin = (context) => {
  const { cluster, operator, random, sparesDisks, tell, keeper } = context;
  const asked = new ChangeDrawer(cluster, random, sparesDisks).replication();
  if (asked === undefined) return undefined;
  void operator.setReplication(asked).then((accepted) => {
    if (accepted) tell(`${asked.replicas} replicas, ack quorum ${asked.ackQuorum}`);
    else if (!keeper.over)
      cluster.time.at(cluster.time.nowMs + 500, () =>
        untilIt(context, () => setReplication(context) !== undefined),
      );
  });
  return NOTHING_TO_UNDO;
};

/** Group 0 loses all its Raft messages while the other groups keep working, and two administrators change one of those. */
export const withoutPlacement: Begin = (context) => {
  const { cluster, random, forMs, keeper, tell, prepared } = context;
  const { network, time } = cluster;
  network.mutedGroup = 0;
  tell(`for ${forMs} ms`);
  time.at(time.nowMs + random.between(0, forMs >> 1), () => {
    if (!keeper.over) twoChanges({ ...context, tell: prepared });
  });
  return () => {
    network.mutedGroup = undefined;
  };
};
