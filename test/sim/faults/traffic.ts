/** Unusual traffic: frames that wait in a node's send queues, and linearizable reads at followers. */
import { type Begin, NOTHING_TO_UNDO, pickLeader, pickUp } from './fault.js';

/** Slows the writes to one peer or to all, so that frames are merged, and Raft messages are dropped while heartbeats pass. */
export const sendQueue: Begin = (context) => {
  const { cluster, random, tell } = context;
  const node = random.chance(0.7) ? pickLeader(context) : pickUp(context);
  const others = cluster.nodes.filter((each) => each !== node);
  if (node === undefined || others.length === 0) return undefined;
  const peers = (random.chance(0.5) ? others : [random.pick(others)]).map(({ id }) => id);
  const congestion = {
    writeMs: random.pick([20, 90, 300]),
    queueBytesMax: random.pick([300, 4_000, 2 ** 25]),
  };
  const { congested } = cluster.network;
  for (const peer of peers) congested.set(`${node.id}>${peer}`, congestion);
  tell(
    `${node.id} to ${peers.join(' ')}: ${congestion.writeMs} ms a write, ${congestion.queueBytesMax} bytes`,
  );
  return () => {
    for (const peer of peers) congested.delete(`${node.id}>${peer}`);
  };
};

export const followerReads: Begin = ({ cluster: { network }, tell }) => {
  network.weather = { ...network.weather, readsAtFollowers: true };
  tell('every linearizable read');
  return NOTHING_TO_UNDO;
};
