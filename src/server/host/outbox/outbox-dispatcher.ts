/**
 * The node's side of the transactional outbox. It accepts subscriptions from services, and runs dispatchers for the groups that
 * this node leads while there is at least one subscriber. Dispatching only reads state, so it does not wake a quiesced group.
 */

import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { FLOOR_LEVEL } from '../../../proto/versions.js';
import type { GroupId } from '../../../raft/ids.js';
import type { Proposals } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { Consumer, Consumers, type Kind } from './consumers.js';
import { GroupDispatcher } from './group-dispatcher.js';

const KINDS: readonly Kind[] = ['money', 'messages'];
const KIND_OF_WIRE: ReadonlyMap<number | null | undefined, Kind> = new Map([
  [1, 'money'],
  [2, 'messages'],
]);

export interface OutboxNode extends Pick<NodeView, 'env' | 'host'> {
  readonly registry: { tickets(group: GroupId): Pick<Proposals, 'replica'> | undefined };
}

export class OutboxDispatcher {
  readonly consumers: Consumers;
  readonly #groups = new Map<GroupId, readonly GroupDispatcher[]>();
  /** The dispatchers that may have work, in round-robin order. */
  readonly #runnable = new Set<GroupDispatcher>();
  /** The dispatchers that are waiting for a consumer to grant credit. */
  readonly #waiting = new Set<GroupDispatcher>();
  #isRunScheduled = false;

  constructor(private readonly node: OutboxNode) {
    this.consumers = new Consumers(node.env.clock.wallMs());
  }

  /** Opens the stream of one consumer. @param send is never called synchronously from the stream's `take` */
  follow(send: (batch: pb.OwedBatch.$Properties) => void): ConsumerStream {
    return new ConsumerStream(this, this.node.env.clock, send);
  }

  /** Called when a replica's role has changed, and when a leader has applied entries or an ack quorum has stored more of them. */
  moved({ group }: HostedReplica): void {
    if (this.consumers.all.size === 0) return;
    // Most entries create no task, such as a hold, the opening of a payment or the record of a notification.
    for (const handOut of this.#dispatchersOf(group))
      if (!handOut.replica.machine.state.outbox.isEmpty) this.#schedule(handOut);
  }

  /** Returns a group's dispatchers, and creates them on first use. Discards them if the replica was replaced or is not the leader. */
  #dispatchersOf(group: GroupId): readonly GroupDispatcher[] {
    const known = this.#groups.get(group);
    const replica = this.node.registry.tickets(group)?.replica;
    if (known !== undefined && replica?.isLeader === true && known[0]?.replica === replica) return known;
    for (const handOut of known ?? []) this.#forget(handOut);
    this.#groups.delete(group);
    if (replica?.isLeader !== true) return [];
    const { clock } = this.node.env;
    const created = KINDS.map(
      (kind) => new GroupDispatcher(kind, replica, this.consumers, clock, (each) => this.#schedule(each)),
    );
    this.#groups.set(group, created);
    return created;
  }

  #forget(handOut: GroupDispatcher): void {
    handOut.end();
    this.#runnable.delete(handOut);
    this.#waiting.delete(handOut);
  }

  #schedule(handOut: GroupDispatcher): void {
    this.#runnable.add(handOut);
    if (this.#isRunScheduled) return;
    this.#isRunScheduled = true;
    this.node.env.clock.soon(() => {
      this.#isRunScheduled = false;
      this.#run();
    });
  }

  /** Runs the dispatchers in turns until all are idle or out of credit, so that one busy group cannot starve the others. */
  #run(): void {
    for (const handOut of this.#runnable) {
      this.#runnable.delete(handOut);
      this.#waiting.delete(handOut);
      const rest = handOut.advance();
      if (rest === 'turn over') this.#runnable.add(handOut);
      if (rest === 'no room') this.#waiting.add(handOut);
    }
  }

  joined(consumer: Consumer): void {
    this.consumers.all.add(consumer);
    this.node.env.log.info(
      { consumer: consumer.name, address: consumer.address },
      'outbox consumer subscribed',
    );
    for (const replica of this.node.host.replicas()) this.moved(replica);
  }

  /** Called when a consumer has granted more credit. */
  creditGranted(consumer: Consumer): void {
    for (const handOut of this.#waiting) if (consumer.kinds.has(handOut.kind)) this.#schedule(handOut);
  }

  left(consumer: Consumer): void {
    this.consumers.all.delete(consumer);
    this.consumers.recordEnd(consumer, this.node.env.clock.wallMs());
    consumer.end();
    if (this.consumers.all.size > 0) return;
    for (const handOuts of this.#groups.values()) for (const handOut of handOuts) this.#forget(handOut);
    this.#groups.clear();
  }

  /** Called about once a second. */
  sweep(): void {
    for (const [group, handOuts] of this.#groups) {
      if (this.#dispatchersOf(group) !== handOuts) continue;
      for (const handOut of handOuts) {
        handOut.sweep();
        // Work can also appear without a new entry, for example when a queue was evicted or a dispute about digests has ended.
        if (!handOut.replica.asleep) this.#schedule(handOut);
      }
    }
  }
}

/** The stream of one consumer. It handles the consumer's messages, and batches the tasks of one event-loop turn into one message. */
class ConsumerStream {
  #consumer: Consumer | undefined;
  #batch: pb.OwedOrder.$Properties[] = [];
  #ended = false;

  constructor(
    private readonly outbox: OutboxDispatcher,
    private readonly clock: { soon(callback: () => void): void },
    private readonly send: (batch: pb.OwedBatch.$Properties) => void,
  ) {}

  take({ kinds, room, address, name, done, leaving, level }: pb.FollowRequest): void {
    if (this.#ended) return;
    let consumer = this.#consumer;
    if (consumer === undefined) {
      // A service below the floor may complete some tasks without doing their work.
      if (level < FLOOR_LEVEL)
        throw new RailkvError(
          'VERSION_TOO_OLD',
          `the consumer states level ${level}, and this cluster needs at least ${FLOOR_LEVEL}: upgrade the service, or set FollowRequest.level`,
        );
      const known = kinds.flatMap((kind) => KIND_OF_WIRE.get(kind) ?? []);
      consumer = new Consumer(name, address, new Set(known), (order) => this.#enqueue(order));
      this.#consumer = consumer;
      consumer.grantCredit(room);
      this.outbox.joined(consumer);
      return;
    }
    consumer.leaving ||= leaving;
    consumer.done(done);
    consumer.grantCredit(room);
    if (room > 0) this.outbox.creditGranted(consumer);
  }

  #enqueue(order: pb.OwedOrder.$Properties): void {
    this.#batch.push(order);
    if (this.#batch.length > 1) return;
    this.clock.soon(() => {
      const orders = this.#batch;
      this.#batch = [];
      if (!this.#ended) this.send({ orders });
    });
  }

  end(): void {
    if (this.#ended) return;
    this.#ended = true;
    if (this.#consumer !== undefined) this.outbox.left(this.#consumer);
  }
}

export type { ConsumerStream };
