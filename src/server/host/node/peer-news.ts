/** What other nodes ask of this one and tell it, and their end: each part goes to whom it concerns here. */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import type { pb } from '../../../proto/index.js';
import type { Message } from '../../../raft/message.js';
import { lostIn, recoveriesToWire } from '../../../shard/recoveries.js';
import type { HelloRefusal, PeerHandlers } from '../../peer-transport.js';
import { isPlacement } from '../new-group.js';
import { decodeMessage } from '../replica/raft-codec.js';
import { replaceLeadersOn, wakeGroupsOf, wakeUnder } from '../replica/waking.js';
import type { NodeCore } from './node-core.js';

export function peerHandlers(core: NodeCore): PeerHandlers {
  const { config, store, neighbours } = core;
  const [life, ...pastLives] = store.identity.lives;
  /** What each peer last refused this node for. */
  const refusals = new Map<string, string>();
  return {
    hello: (toNode) => ({
      clusterId: config.clusterId,
      nodeId: config.nodeId,
      incarnation: store.incarnation,
      life: life ?? 0,
      pastLives,
      ...core.versions.said(),
      recoveries: recoveriesToWire(neighbours.recoveries.map((each) => ({ ...each, lostNodes: [] }))),
      toNodeId: toNode,
      peerAddress: neighbours.ownAddress,
    }),
    checkHello: (hello) => neighbours.checkHello(hello),
    refused: (byNode, refusal) => {
      const isNews = refusals.get(byNode) !== refusal.message;
      refusals.set(byNode, refusal.message);
      wasRefused(core, byNode, refusal, isNews);
    },
    ended: (node) => peerEnded(core, node),
    frame: (fromNode, incarnation, frame) => takeFrame(core, fromNode, incarnation, frame),
    pullSnapshot: (request) => core.exports.serve(request),
    pullPlacement: async (request) => core.view.delta(request.sinceRevision ?? 0),
  };
}

/** A peer has seen a later life of this node, or its groups went on without it: going on could break promises that this disk has
 *  forgotten. @param isNews it is asked again every few seconds: said when the answer changes */
function wasRefused(
  { env, neighbours }: NodeCore,
  byNode: string,
  { reason, message }: HelloRefusal,
  isNews: boolean,
): void {
  // Of one that was only asked who it is: it has no say here.
  const known = neighbours.peers.includes(byNode);
  if (isNews) env.log.warn({ byNode, known, reason, why: message }, 'a peer refuses this node');
  if (!known) return;
  if (reason === 'OLD_COPY' || reason === 'NODE_LOST')
    endProcess(env, `node ${byNode} refuses this node: ${message}`);
  if (reason === 'TOO_OLD') endProcess(env, message);
  if (reason === 'REMOVED') neighbours.wasRemoved(message);
}

/** @param incarnation of the process that sent it */
function takeFrame(
  core: NodeCore,
  fromNode: string,
  incarnation: number,
  frame: pb.PeerFrame.$Properties,
): void {
  const { liveness, host, agent, digests, membership } = core;
  if (!speaksWith(core, fromNode) || !liveness.admits(fromNode, incarnation)) return;
  const { heartbeat, messages, amIMember, removed } = frame;
  const isKnown = liveness.incarnation(fromNode) > 0;
  const news = liveness.heard(
    fromNode,
    incarnation,
    heartbeat == null
      ? undefined
      : {
          wallMs: heartbeat.wallClockMs ?? 0,
          damagedGroups: heartbeat.damagedGroups ?? [],
          sentMs: heartbeat.sentMs ?? 0,
          quick: heartbeat.quick ?? false,
          echoMs:
            heartbeat.heardIncarnation === core.store.incarnation ? (heartbeat.heardMs ?? 0) : undefined,
        },
  );
  // What its last process led, this one does not.
  if (news === 'newIncarnation' && isKnown) replaceLeadersOn(host.replicas(), fromNode, liveness);
  if (news !== undefined) wakeGroupsOf(host.replicas(), fromNode);
  if (heartbeat) {
    agent.heard(heartbeat.placementRevision ?? 0, fromNode);
    for (const group of heartbeat.damagedGroups ?? []) wakeUnder(host.get(group), fromNode);
  }
  const sentMs = liveness.sentAfterMs(fromNode);
  for (const message of messages ?? []) takeMessage(core, fromNode, sentMs, message);
  if (frame.digests && frame.digests.length > 0) digests.received(fromNode, frame.digests);
  if (amIMember && amIMember.length > 0) membership.asked(fromNode, amIMember);
  if (removed && removed.length > 0) membership.told(removed);
  if (frame.nodeReport || frame.figures?.length || frame.reports?.length) core.hearing.take(fromNode, frame);
  if (frame.orders && frame.orders.length > 0) core.orders.take(frame.orders);
}

/** Not with one that was removed, or lost for good. */
const speaksWith = ({ view }: NodeCore, node: string): boolean =>
  view.node(node)?.state !== 'removed' && lostIn(view.recoveries, node) === undefined;

/** The process of a peer has ended, by the word of its system. */
function peerEnded({ env, host, liveness }: NodeCore, node: string): void {
  if (!liveness.ended(node)) return;
  env.log.warn({ peer: node }, 'the process of a peer has ended');
  replaceLeadersOn(host.replicas(), node, liveness);
  wakeGroupsOf(host.replicas(), node);
}

/** One that makes no sense is dropped: Raft lives with loss. */
function takeMessage(
  core: NodeCore,
  fromNode: string,
  sentMs: number,
  wire: pb.GroupMessage.$Properties,
): void {
  const group = wire.group ?? 0;
  const { env, host, membership } = core;
  let message: Message;
  try {
    message = decodeMessage(wire.message ?? {});
  } catch (error) {
    env.log.warn({ group, fromNode, error: describe(error) }, 'dropped a message');
    return;
  }
  const replica = host.get(group);
  if (replica === undefined || replica.closed || replica.id !== message.to) {
    if (!isPlacement(group)) core.agent.nudge();
    membership.spokenTo(group, message, fromNode);
    return;
  }
  const sender = replica.members.get(message.from)?.node;
  if (sender === undefined && replica.isRemoved(message.from)) {
    membership.tell(replica, message.from, fromNode);
  } else if (message.type === 'snap') {
    if (!core.installs.offered(replica, message, fromNode)) replica.receive(message, sentMs);
  } else if (sender === fromNode) {
    replica.backlogs.set(message.from, wire.unapplied ?? 0);
    replica.receive(message, sentMs);
  } else if (sender === undefined) {
    // A member that this replica has not heard of yet may only send what brings it up to date.
    replica.strangerSpoke(message.from, fromNode);
    replica.receive(message, sentMs);
  }
}
