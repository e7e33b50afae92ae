/**
 * Handles everything that the peer transport delivers: handshakes, frames, pull requests, and the news that a peer's process has
 * exited. Each is routed to the part of the node that is responsible for it. Fast failover also starts here: when a peer exits or
 * restarts, its leaders are replaced without waiting for an election timeout.
 */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import { pb } from '../../../proto/index.js';
import type { Message } from '../../../raft/message.js';
import { lostIn, recoveriesToWire } from '../../../shard/recoveries.js';
import type { HelloRefusal, PeerHandlers } from '../../peer-transport.js';
import { isPlacement } from '../new-group.js';
import { conditionIn } from '../peers/node-condition.js';
import { decodeMessage } from '../replica/raft-codec.js';
import { replaceLeadersOn, wakeGroupsOf, wakeUnder } from '../replica/waking.js';
import { withoutNewData } from './exhausted-appends.js';
import type { NodeCore } from './node-core.js';

type PeerCore = Pick<NodeCore, 'config' | 'env' | 'store' | 'view' | 'host' | 'disk'> &
  Pick<NodeCore, 'liveness' | 'versions' | 'neighbours' | 'oldCopies' | 'exports' | 'installs'> &
  Pick<NodeCore, 'digests' | 'membership' | 'agent' | 'orders' | 'receivedReports'>;

/** The two ends of the calls that nodes forward for clients (server/forwarding). */
export interface Forwarding {
  readonly calls: {
    take(fromNode: string, incarnation: number, call: pb.ForwardedCall): void;
    cancel(fromNode: string, incarnation: number, id: number): void;
  };
  readonly results: { take(fromNode: string, result: pb.ForwardedResult): void };
}

export function peerHandlers(core: PeerCore, forwarding: Forwarding): PeerHandlers {
  const { config, neighbours } = core;
  /** The message with which each peer last rejected this node's Hello. */
  const refusals = new Map<string, string>();
  return {
    hello: (toNode) => ({
      clusterId: config.clusterId,
      nodeId: config.nodeId,
      ...core.oldCopies.helloFields(),
      ...core.versions.helloFields(),
      recoveries: recoveriesToWire(neighbours.recoveries.map((each) => ({ ...each, lostNodes: [] }))),
      toNodeId: toNode,
      peerAddress: neighbours.ownAddress,
    }),
    checkHello: (hello) => neighbours.checkHello(hello),
    refused: (byNode, refusal) => {
      const isNew = refusals.get(byNode) !== refusal.message;
      refusals.set(byNode, refusal.message);
      wasRefused(core, byNode, refusal, isNew);
    },
    ended: (node) => peerEnded(core, node),
    frame: (fromNode, incarnation, frame) => takeFrame(core, forwarding, fromNode, incarnation, frame),
    pullSnapshot: (request) => core.exports.serve(request),
    pullPlacement: async (request) => core.view.delta(request.sinceRevision),
  };
}

/**
 * Handles a peer's rejection of this node's Hello (the handshake message). The process exits if the peer has seen more of this
 * node than its disk has, which means that this disk is an old image. It also exits if the cluster was recovered without this node. In both
 * cases the disk may lack votes and acknowledgements that the node has given, so continuing would be unsafe.
 * @param isNew true if the rejection differs from the previous one. Only then is it logged, because the Hello is retried every
 *   few seconds.
 */
function wasRefused(
  { env, neighbours, oldCopies }: PeerCore,
  byNode: string,
  { reason, message }: HelloRefusal,
  isNew: boolean,
): void {
  // A rejection by a node that is not a known member is logged but has no effect.
  const known = neighbours.peers.includes(byNode);
  if (isNew) env.log.warn({ byNode, known, reason, why: message }, 'a peer rejected this node');
  if (!known) return;
  if (reason === 'OLD_COPY') oldCopies.stop(`node ${byNode} refuses this node: ${message}`);
  if (reason === 'NODE_LOST') endProcess(env, `node ${byNode} refuses this node: ${message}`);
  if (reason === 'TOO_OLD') endProcess(env, message);
  if (reason === 'REMOVED') neighbours.wasRemoved(message);
}

/** @param incarnation identifies the process that sent the frame. It increases each time the sender's node starts. */
function takeFrame(
  core: PeerCore,
  { calls, results }: Forwarding,
  fromNode: string,
  incarnation: number,
  frame: pb.PeerFrame,
): void {
  const { liveness, oldCopies, host, agent, digests, membership } = core;
  if (!acceptsFramesFrom(core, fromNode) || !oldCopies.admits(fromNode, incarnation)) return;
  const { heartbeat, messages, amIMember, removed } = frame;
  if (heartbeat && !oldCopies.takeHeartbeat(fromNode, incarnation, heartbeat)) return;
  const isKnown = liveness.incarnation(fromNode) > 0;
  const event = liveness.onFrame(
    fromNode,
    incarnation,
    heartbeat == null
      ? undefined
      : {
          wallMs: heartbeat.wallClockMs,
          damagedGroups: heartbeat.damagedGroups,
          sentMs: heartbeat.sentMs,
          quick: heartbeat.quick,
          condition: conditionIn(heartbeat),
          leadsPlacement: heartbeat.leadsPlacement,
          echoMs: heartbeat.heardIncarnation === core.store.incarnation ? heartbeat.heardMs : undefined,
        },
  );
  // A restarted node leads nothing, so the groups that its previous process led need new leaders.
  if (event === 'newIncarnation' && isKnown) replaceLeadersOn(host.replicas(), fromNode, liveness);
  if (event !== undefined) wakeGroupsOf(host.replicas(), fromNode);
  if (heartbeat) {
    agent.onRevision(heartbeat.placementRevision, fromNode);
    if (heartbeat.leadsPlacement) agent.heardLeader(heartbeat.placementRevision, fromNode);
    for (const group of heartbeat.damagedGroups) wakeUnder(host.get(group), fromNode);
  }
  const sentMs = liveness.sentAfterMs(fromNode);
  for (const message of messages) takeMessage(core, fromNode, sentMs, message);
  if (frame.digests && frame.digests.length > 0) digests.received(fromNode, frame.digests);
  if (amIMember && amIMember.length > 0) membership.onMembershipQuery(fromNode, amIMember);
  if (removed && removed.length > 0) membership.onRemovalNotices(removed);
  if (frame.nodeReport || frame.figures.length || frame.reports.length || frame.requests.length)
    core.receivedReports.take(fromNode, frame);
  if (frame.orders && frame.orders.length > 0) core.orders.take(frame.orders);
  for (const call of frame.forwardedCalls) calls.take(fromNode, incarnation, call);
  for (const id of frame.cancelledCalls) calls.cancel(fromNode, incarnation, id);
  for (const result of frame.forwardedResults) results.take(fromNode, result);
}

/** Frames are ignored if their node was removed, or was declared lost in a recovery. */
const acceptsFramesFrom = ({ view }: PeerCore, node: string): boolean =>
  view.node(node)?.state !== 'removed' && lostIn(view.recoveries, node) === undefined;

/** Handles the exit of a peer's process. An exit is detected when its connections close and its machine refuses new ones. */
function peerEnded({ env, host, liveness }: PeerCore, node: string): void {
  if (!liveness.markExited(node)) return;
  env.log.warn({ peer: node }, 'peer process exited');
  replaceLeadersOn(host.replicas(), node, liveness);
  wakeGroupsOf(host.replicas(), node);
}

/** Delivers one Raft message. An invalid message is dropped, which is safe because Raft tolerates message loss. */
function takeMessage(core: PeerCore, fromNode: string, sentMs: number, wire: pb.GroupMessage): void {
  const group = wire.group;
  const { env, host, membership } = core;
  let message: Message;
  try {
    message = decodeMessage(wire.message ?? new pb.RaftMessage());
  } catch (error) {
    env.log.warn({ group, fromNode, error: describe(error) }, 'dropped an invalid Raft message');
    return;
  }
  if (message.type !== 'preVote' && message.type !== 'preVoteResp') core.oldCopies.joinedWith(fromNode);
  const replica = host.get(group);
  if (replica === undefined || replica.closed || replica.id !== message.to) {
    if (!isPlacement(group)) core.agent.nudge();
    membership.onMessageForAbsentReplica(group, message, fromNode);
    return;
  }
  const sender = replica.members.get(message.from)?.node;
  if (sender === undefined && replica.isRemoved(message.from)) {
    membership.notifyRemoved(replica, message.from, fromNode);
  } else if (message.type === 'snap') {
    if (!core.installs.offered(replica, message, fromNode)) replica.receive(message, sentMs);
  } else if (sender === fromNode || sender === undefined) {
    // An unknown sender joined in an entry that this replica has not applied yet. Its messages are needed for this replica to catch up.
    if (sender === undefined) replica.noteUnknownSender(message.from, fromNode);
    else if (replica.isLeader) replica.backlogs.reported.set(message.from, wire.unapplied);
    // Even an exhausted node appends the entries of group 0, because administration needs them.
    const taken = core.disk.exhausted && !isPlacement(group) ? withoutNewData(replica.log, message) : message;
    if (taken !== undefined) replica.receive(taken, sentMs);
  }
}
