/**
 * One replica of the test network: a Raft core, a disk with pending writes, and a state machine that records the entries it
 * applies. A crash keeps the completed writes and optionally some pending ones, and loses everything else.
 */
import type { RaftConfig } from '../config.js';
import type { LogIndex, ReplicaId } from '../ids.js';
import type { Configuration, Entry, Message } from '../message.js';
import { RawNode } from '../raw-node.js';
import type { AppendRequest, Ready } from '../ready.js';
import { decodeConfChange, encodeConfChange } from './conf-change-codec.js';
import { MemoryStorage } from './memory-storage.js';

export type ReplicaOptions = Partial<Omit<RaftConfig, 'id' | 'storage'>>;

/** The events that a replica reports to the network. */
export interface ReplicaEvents {
  sent(message: Message): void;
  writing(replica: TestReplica, request: AppendRequest): void;
  ready(replica: TestReplica, ready: Ready): void;
  applied(replica: TestReplica, entry: Entry): void;
  /** Called when a write has reached the disk, before its responses are delivered. */
  durable(replica: TestReplica, request: AppendRequest): void;
  /** Called when the replica starts from its disk. */
  started(replica: TestReplica): void;
  crashed(replica: TestReplica): void;
}

export class TestReplica {
  readonly id: ReplicaId;
  readonly storage: MemoryStorage;
  readonly #options: ReplicaOptions;
  readonly #events: ReplicaEvents;
  node: RawNode;
  up = true;
  /** Appends that were taken from the core and are not durable yet, oldest first. */
  writes: AppendRequest[] = [];
  /** Committed entries that were taken from the core and are not applied yet. */
  toApply: Entry[] = [];
  readonly answeredReads = new Map<number, LogIndex>();
  readonly droppedReads: number[] = [];
  #boots = 0;

  constructor(id: ReplicaId, configuration: Configuration, options: ReplicaOptions, events: ReplicaEvents) {
    this.id = id;
    this.storage = new MemoryStorage(configuration);
    this.#options = options;
    this.#events = events;
    this.node = this.#start();
  }

  #start(): RawNode {
    this.#boots++;
    return new RawNode({
      electionTick: 10,
      heartbeatTick: 1,
      random: () => 0.5,
      preVote: true,
      checkQuorum: true,
      maxSizePerMessage: 1 << 20,
      maxInflightMessages: 256,
      maxInflightBytes: 64 << 20,
      maxUncommittedBytes: 64 << 20,
      maxApplyBytes: 64 << 20,
      stepDownOnRemoval: true,
      encodeConfChange,
      // The positions rise and fall from one start to the next, as those of a node do.
      firstReadPosition: (this.#boots ^ 1) * 2 ** 32,
      ...this.#options,
      id: this.id,
      storage: this.storage,
    });
  }

  /** Takes every Ready from the core, sends its messages, and queues its writes and its entries to apply. */
  pump(): void {
    while (this.up && this.node.hasReady()) {
      const ready = this.node.ready();
      this.#events.ready(this, ready);
      for (const message of ready.messages) this.#events.sent(message);
      if (ready.append !== undefined) {
        this.#events.writing(this, ready.append);
        this.writes.push(ready.append);
      }
      if (ready.apply !== undefined) this.toApply.push(...ready.apply.entries);
      for (const { requestId, index } of ready.readStates) this.answeredReads.set(requestId, index);
      this.droppedReads.push(...ready.droppedReads);
    }
  }

  /** Makes the oldest pending write durable and delivers its responses. */
  sync(): boolean {
    const write = this.writes.shift();
    if (write === undefined) return false;
    this.storage.write(write);
    if (write.snapshot !== undefined) this.toApply = [];
    this.#events.durable(this, write);
    for (const response of write.responses) {
      if (response.kind === 'message' && response.message.to !== this.id) this.#events.sent(response.message);
      else this.node.stepResponse(response);
    }
    return true;
  }

  applyOne(): boolean {
    const entry = this.toApply.shift();
    if (entry === undefined) return false;
    this.#events.applied(this, entry);
    if (entry.type === 'confChange') this.node.applyConfChange(decodeConfChange(entry.data));
    this.node.applied(entry.index);
    return true;
  }

  /** Makes the applied state durable. */
  checkpoint(): void {
    this.storage.checkpoint(this.node.appliedIndex, this.node.appliedConfiguration);
  }

  /** @param kept how many of the pending writes reach the disk. Their responses are never delivered. */
  crash(kept = 0): void {
    this.up = false;
    for (const write of this.writes.slice(0, kept)) this.storage.write(write);
    this.writes = [];
    this.toApply = [];
    this.#events.crashed(this);
  }

  restart(): void {
    this.storage.fetch();
    this.node = this.#start();
    this.up = true;
    this.#events.started(this);
  }
}
