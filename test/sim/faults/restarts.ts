/** Restarts after which the new process meets something of the old one: its messages, its times, its unsynced writes or its address. */
import { Replay } from '../replay.js';
import type { SimNode } from '../sim-node.js';
import { type Begin, type FaultContext, NOTHING_TO_UNDO, pickUp, type Undo, untilIt } from './fault.js';

const RESTARTS_MAX = 3;
const DOWN_MS_MAX = 500;
const LAG_MS_MAX = 4_000;

/** Keeps entries from a node for a while, because a wrongly confirmed read is stale only at a replica that lags. */
function withholdEntries({ cluster, random }: FaultContext, node: SimNode): void {
  const { network, time, nodes } = cluster;
  for (const { id } of nodes) network.filter(id, node.id, 'app');
  time.at(time.nowMs + random.between(DOWN_MS_MAX, LAG_MS_MAX), () => {
    for (const { id } of nodes) network.filter(id, node.id, undefined);
  });
}

/** Restarts a few nodes during the fault. They are down only briefly, so that their peers still respond to the old processes. */
function restartSome(context: FaultContext): Undo {
  const { cluster, keeper, random, forMs, tell } = context;
  const restart = (): boolean => {
    const node = pickUp(context);
    if (node === undefined) return false;
    tell(node.id);
    node.kill();
    keeper.startIn(node, random.between(1, DOWN_MS_MAX));
    if (random.chance(0.7)) withholdEntries(context, node);
    return true;
  };
  for (let left = random.between(1, RESTARTS_MAX); left > 0; left -= 1)
    cluster.time.at(cluster.time.nowMs + random.between(forMs >> 2, forMs), () => untilIt(context, restart));
  return NOTHING_TO_UNDO;
}

export const replay: Begin = (context) => {
  context.cluster.network.replay ??= new Replay();
  return restartSome(context);
};

export const clockRestart: Begin = (context) => {
  context.cluster.restartsClocks = true;
  return restartSome(context);
};

/** Kills a process during a write while its machine stays up, and cuts the power soon after the next process has begun to start. */
export const processCrash: Begin = (context) => {
  const { cluster, keeper, random, tell } = context;
  const first = pickUp(context);
  if (first === undefined) return undefined;
  const target = random.chance(0.2) ? undefined : random.pick(['log', 'state', 'slots', 'peers']);
  let struck = false;
  const cutPower = (node: SimNode): void => {
    if (keeper.over || !node.up) return;
    tell(`${node.id} loses power`);
    node.kill();
    keeper.startIn(node, random.between(1, DOWN_MS_MAX));
  };
  const crashed = (node: SimNode, where: string): void => {
    struck = true;
    tell(`${node.id} ${where}`);
    const afterMs = Math.ceil(random.next() ** 4 * 3_000);
    keeper.startIn(node, random.between(1, DOWN_MS_MAX), () =>
      cluster.time.at(cluster.time.nowMs + afterMs, () => cutPower(node)),
    );
  };
  const disarm = first.store.arm('during', random.between(1, 3), { target });
  first.keepsPower = true;
  first.onBoundary = (where) => crashed(first, where);
  return () =>
    untilIt(context, () => {
      disarm();
      if (struck) return true;
      const victim = first.up ? first : pickUp(context);
      if (victim === undefined) return false;
      victim.keepsPower = true;
      victim.kill('a crash of the process');
      crashed(victim, 'between two writes');
      return true;
    });
};

/** Restarts a node at another peer address, which its peers must learn from it or from group 0. */
export const newAddress: Begin = (context) => {
  const node = pickUp(context);
  if (node === undefined) return undefined;
  const peerAddress = `${node.id}.moved:7100`;
  context.tell(`${node.id} to ${peerAddress}`);
  node.kill();
  const nodes = node.config.nodes.map((each) => (each.nodeId === node.id ? { ...each, peerAddress } : each));
  node.config = { ...node.config, nodes };
  context.keeper.startIn(node, context.forMs);
  return NOTHING_TO_UNDO;
};
