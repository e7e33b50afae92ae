/** Link faults: dropping one type of message, links that delay everything or go silent, and broken connections. */
import { MESSAGE_TYPES } from '../../../src/raft/message.js';
import type { HostedReplica } from '../../../src/server/host/replica/hosted-replica.js';
import { CLIENTS } from '../network.js';
import type { SimNode } from '../sim-node.js';
import {
  type Begin,
  type FaultContext,
  NOTHING_TO_UNDO,
  nodeIds,
  pickLeader,
  places,
  shuffled,
  type Undo,
} from './fault.js';

/** `prop` is left out, because proposals are made at the leader and never cross the network. */
const TYPES = MESSAGE_TYPES.filter((type) => type !== 'prop');

export const filter: Begin = (context) => {
  const { random } = context;
  const { network } = context.cluster;
  const [from, to] = shuffled(random, nodeIds(context));
  if (from === undefined || to === undefined) return undefined;
  const type = random.pick(TYPES);
  network.filter(from, to, type);
  context.tell(`no ${type} from ${from} to ${to}`);
  return () => network.filter(from, to, undefined);
};

export const clog: Begin = (context) => {
  const { network } = context.cluster;
  const [from, to] = shuffled(context.random, places(context));
  if (from === undefined || to === undefined) return undefined;
  network.clog(from, to);
  context.tell(`${from} to ${to}`);
  return () => network.unclog(from, to);
};

/** Clogs links one after another, so that they hold back their messages, and then releases them in a different order. */
export const swizzle: Begin = (context) => {
  const { random, forMs, cluster } = context;
  const { network, time } = cluster;
  const all = nodeIds(context).flatMap((from) =>
    places(context).flatMap((to) => (from === to ? [] : [[from, to] as const])),
  );
  if (all.length === 0) return undefined;
  const links = shuffled(random, all).slice(0, random.between(1, all.length));
  const each = forMs / (2 * links.length);
  let over = false;
  links.forEach(([from, to], at) => {
    time.at(time.nowMs + at * each, () => {
      if (!over) network.clog(from, to);
    });
  });
  shuffled(random, links).forEach(([from, to], at) => {
    time.at(time.nowMs + forMs / 2 + at * each, () => network.unclog(from, to));
  });
  context.tell(`${links.length} links`);
  return () => {
    over = true;
    for (const [from, to] of links) network.unclog(from, to);
  };
};

/** Resets connections, which loses all data in flight on them. */
export const reset: Begin = (context) => {
  const { random } = context;
  const { network } = context.cluster;
  const ids = nodeIds(context);
  const broken = ids.flatMap((a) =>
    ids.flatMap((b) => (a === b || random.chance(0.5) ? [] : [[a, b] as const])),
  );
  if (broken.length === 0) return undefined;
  for (const [from, to] of broken) network.reset(from, to);
  context.tell(broken.map(([from, to]) => `${from}>${to}`).join(' '));
  return NOTHING_TO_UNDO;
};

const DEAF = ['cannot hear', 'can do neither'] as const;
const WAYS = [...DEAF, 'cannot speak'] as const;

/** Silently stops the messages from `node` to `others`, from `others` to `node`, or both. */
function fallSilent(
  context: FaultContext,
  node: string,
  others: readonly string[],
  way: (typeof WAYS)[number],
): Undo | undefined {
  if (others.length === 0) return undefined;
  const { network } = context.cluster;
  const links = others.flatMap((other) => [
    ...(way === 'cannot hear' ? [] : [[node, other] as const]),
    ...(way === 'cannot speak' ? [] : [[other, node] as const]),
  ]);
  for (const [from, to] of links) network.silence(from, to);
  context.tell(`${node} ${way}: ${others.join(' ')}`);
  return () => {
    for (const [from, to] of links) network.unsilence(from, to);
  };
}

/**
 * Picks the leader of a group that is quiesced or, with `soon`, about to quiesce. Such a leader is least likely to notice a
 * fault.
 */
function pickSleeper({ cluster, random }: FaultContext, soon = false): SimNode | undefined {
  const sleepers = cluster
    .live()
    .filter((node) =>
      node
        .replicas()
        .some((replica) => replica.isLeader && (replica.asleep || (soon && isFallingAsleep(node, replica)))),
    );
  return sleepers.length === 0 ? undefined : random.pick(sleepers);
}

/**
 * Whether a leader that receives nothing from now on would quiesce after the silence is noticed but before it steps down. That
 * can happen because its next quorum check still counts the responses that it received earlier.
 */
function isFallingAsleep({ config }: SimNode, { group, idleTicks, raft }: HostedReplica): boolean {
  const { electionTicks, quiesceAfterTicks } = config.limits;
  const { electionElapsed } = raft.status();
  const sleepsIn = quiesceAfterTicks - idleTicks;
  return (
    group > 0 &&
    electionElapsed > 0 &&
    sleepsIn > electionTicks &&
    sleepsIn < 2 * electionTicks - electionElapsed
  );
}

/**
 * The time after which a leader that receives nothing has certainly stepped down. Only a silence that lasts longer than this
 * waits for a leader that is about to quiesce.
 */
const STEPS_DOWN_MS = 2_500;
/** The probability that an attempt settles for any leader, because some groups never quiesce. */
const ANYWAY = 0.02;

/** Holds back all client requests so that groups quiesce, and then stops the messages to a leader at the worst moment. */
const silenceAtRest: Begin = (context) => {
  const { random, cluster } = context;
  const { network, time } = cluster;
  const ids = nodeIds(context);
  for (const id of ids) network.clog(CLIENTS, id);
  const leader = pickSleeper(context, true) ?? (random.chance(ANYWAY) ? pickLeader(context) : undefined);
  if (leader === undefined) return undefined;
  time.at(time.nowMs + STEPS_DOWN_MS, () => {
    for (const id of ids) network.unclog(CLIENTS, id);
  });
  const others = ids.filter((id) => id !== leader.id);
  return fallSilent(context, leader.id, others, random.pick(DEAF));
};

export const silence: Begin = (context) => {
  const { random, forMs } = context;
  if (forMs > STEPS_DOWN_MS) return silenceAtRest(context);
  const leader = pickSleeper(context) ?? pickLeader(context);
  const node = (random.chance(0.7) ? leader?.id : undefined) ?? random.pick(nodeIds(context));
  const others = shuffled(
    random,
    nodeIds(context).filter((id) => id !== node),
  );
  return fallSilent(context, node, random.chance(0.2) ? others.slice(0, 1) : others, random.pick(WAYS));
};
