/** All replicas of a node under one roof: one pump per turn of the event loop steps every group with input, so that their
 *  appends meet in one batch of the log's writer and their messages in one frame a peer. Ticks only those awake. */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { GroupId, ReplicaId } from '../../../raft/ids.js';
import type { Message } from '../../../raft/message.js';
import type { LogStore } from '../../../store/log-store.js';
import type { PeerTransport } from '../../peer-transport.js';
import type { HostedReplica } from './hosted-replica.js';
import { LoadQueue } from './load-queue.js';
import { paceOf } from './pace.js';
import { encodeMessage, messageBytes } from './raft-codec.js';
import type { ReplicaHost, ReplicaNode } from './replica-host.js';

interface Outgoing {
  messages: pb.GroupMessage.$Properties[];
  senders: { replica: HostedReplica; to: ReplicaId }[];
  bytes: number;
}

export class GroupHost implements ReplicaHost {
  readonly loads = new LoadQueue();
  readonly #replicas = new Map<GroupId, HostedReplica>();
  readonly #awake = new Set<HostedReplica>();
  #active = new Set<HostedReplica>();
  readonly #outbox = new Map<string, Outgoing>();
  #pumpPlanned = false;
  /** Entries that leaders here proposed since the start. */
  proposed = 0;
  #stopped = false;

  constructor(
    readonly node: ReplicaNode,
    readonly log: LogStore,
    /** What other nodes are sent through. */
    private readonly peers: Pick<PeerTransport, 'send'>,
  ) {}

  add(replica: HostedReplica): void {
    this.#replicas.set(replica.group, replica);
    this.wake(replica);
  }

  remove(replica: HostedReplica): void {
    if (this.#replicas.get(replica.group) === replica) this.#replicas.delete(replica.group);
    this.#awake.delete(replica);
    this.#active.delete(replica);
  }

  get(group: GroupId): HostedReplica | undefined {
    return this.#replicas.get(group);
  }

  /** In the order they were added, the same in every run. */
  replicas(): IterableIterator<HostedReplica> {
    return this.#replicas.values();
  }

  get size(): number {
    return this.#replicas.size;
  }

  /** Those that tick: whatever applies an entry or changes its role is among them until the next tick. */
  get awake(): Iterable<HostedReplica> {
    return this.#awake;
  }

  get awakeCount(): number {
    return this.#awake.size;
  }

  /** Every `tickMs`: moves the clocks of those awake and gives up who waited too long. */
  tick(diskPatience: number): void {
    const nowMs = this.node.env.clock.monotonicMs();
    for (const replica of [...this.#awake]) {
      replica.tick(paceOf(replica, this.node, diskPatience));
      replica.expire(nowMs);
      if (replica.asleep || replica.closed) this.#awake.delete(replica);
    }
  }

  wake(replica: HostedReplica): void {
    if (replica.closed || this.#stopped) return;
    this.#awake.add(replica);
    this.#active.add(replica);
    if (this.#pumpPlanned) return;
    this.#pumpPlanned = true;
    this.node.env.clock.soon(() => this.#pump());
  }

  send(replica: HostedReplica, node: string, message: Message): void {
    let outgoing = this.#outbox.get(node);
    if (outgoing === undefined) {
      outgoing = { messages: [], senders: [], bytes: 0 };
      this.#outbox.set(node, outgoing);
    }
    outgoing.messages.push({ group: replica.group, message: encodeMessage(message) });
    outgoing.senders.push({ replica, to: message.to });
    outgoing.bytes += messageBytes(message);
    if (outgoing.bytes >= this.node.config.limits.frameBytesMax) this.#flush(node, outgoing);
  }

  // --- one turn ---

  #pump(): void {
    this.#pumpPlanned = false;
    if (this.#stopped) return;
    const active = this.#active;
    this.#active = new Set();
    for (const replica of active) {
      if (replica.closed) continue;
      try {
        replica.pump();
        this.node.handingOut.moved(replica);
      } catch (error) {
        // A broken invariant of consensus: going on could break a promise already given.
        this.#stopped = true;
        endProcess(this.node.env, `group ${replica.group} broke an invariant: ${describe(error)}`, error);
        return;
      }
    }
    for (const [node, outgoing] of this.#outbox) this.#flush(node, outgoing);
  }

  #flush(node: string, outgoing: Outgoing): void {
    if (outgoing.messages.length === 0) return;
    const { messages, senders } = outgoing;
    outgoing.messages = [];
    outgoing.senders = [];
    outgoing.bytes = 0;
    if (this.peers.send(node, { messages })) return;
    for (const { replica, to } of senders) if (!replica.closed) replica.raft.reportUnreachable(to);
  }

  stop(): void {
    this.#stopped = true;
    const why = new RailkvError('SHUTTING_DOWN', 'the node is shutting down');
    for (const replica of [...this.#replicas.values()]) replica.close(why);
    this.#replicas.clear();
    this.#awake.clear();
    this.#active.clear();
  }
}
