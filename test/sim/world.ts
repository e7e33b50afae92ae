/**
 * The view of a simulation that workloads and checkers get: all events in order, and the live components. Neither may affect the
 * simulated nodes, except as a client can.
 */

import type { RailkvClient } from '../../src/client/api.js';
import type { ClientTransport } from '../../src/client/client-transport.js';
import type { GroupId, LogIndex, ReplicaId, Term } from '../../src/raft/ids.js';
import type { Configuration, HardState, Message } from '../../src/raft/message.js';
import type { Role } from '../../src/raft/ready.js';
import type { KeyRange } from '../../src/rules/cluster/range-map.js';
import type { HostedReplica } from '../../src/server/host/replica/hosted-replica.js';
import type { RailNode } from '../../src/server/node.js';
import type { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import type { SeededRandom } from './seeded-random.js';
import type { NodeClock } from './virtual-clock.js';

/** A log entry. `hash` is a CRC32C of its term, type and data, so equal entries have equal hashes. */
export interface EntrySeen {
  readonly index: LogIndex;
  readonly term: Term;
  readonly hash: number;
}

/** What one synced batch of a node's log made durable for one group, read from the bytes that were written. */
export interface DurableGroup {
  readonly group: GroupId;
  readonly replica: ReplicaId;
  readonly hardState: HardState;
  /** Position before the first entry. */
  readonly start: { readonly index: LogIndex; readonly term: Term };
  readonly last: LogIndex;
  /** The entries that this batch wrote. They replace all earlier entries from the first one's index on. */
  readonly entries: readonly EntrySeen[];
}

/** An event of the simulation. Events are delivered in order as they happen, so the time of an event is `world.nowMs`. */
export type SimEvent =
  | {
      readonly kind: 'sent';
      readonly from: string;
      readonly to: string;
      readonly group: GroupId;
      readonly message: Message;
    }
  | {
      readonly kind: 'delivered';
      readonly from: string;
      readonly to: string;
      readonly group: GroupId;
      readonly message: Message;
    }
  /**
   * A synced batch of the log has completed. The node's store is notified after this event. If `whole` is true, the event instead
   * lists all logs on the disk just before a process starts, including whatever survived of writes that a crash interrupted.
   */
  | {
      readonly kind: 'durable';
      readonly node: string;
      readonly whole: boolean;
      readonly groups: readonly DurableGroup[];
    }
  /** The state machine applied an entry. `data` is valid only during the event, so copy it if you keep it. */
  | {
      readonly kind: 'applied';
      readonly node: string;
      readonly group: GroupId;
      readonly replica: ReplicaId;
      readonly index: LogIndex;
      readonly term: Term;
      readonly hash: number;
      readonly data: Uint8Array;
      /**
       * For a ticket group, one `pb.Answer` for each command of the entry. For group 0, the results of the placement state
       * machine.
       */
      readonly answers: readonly unknown[];
      /** Set if the entry splits the group. From this entry on, the keys from `key` upward belong to the group `child`. */
      readonly split?: { readonly key: Uint8Array; readonly child: GroupId };
    }
  | {
      readonly kind: 'role';
      readonly node: string;
      readonly group: GroupId;
      readonly replica: ReplicaId;
      readonly role: Role;
      readonly term: Term;
      readonly leader: ReplicaId;
    }
  /**
   * A replica was opened: at a node's start, at its creation, or after a snapshot install. `applied` is its initial applied
   * index.
   */
  | {
      readonly kind: 'opened';
      readonly node: string;
      readonly group: GroupId;
      readonly replica: ReplicaId;
      readonly applied: LogIndex;
      readonly configuration: Configuration;
      readonly range: KeyRange;
    }
  /** A replica stopped permanently, for the given reason. */
  | { readonly kind: 'halted'; readonly node: string; readonly group: GroupId; readonly reason: string }
  | { readonly kind: 'started'; readonly node: string; readonly incarnation: number }
  /** A node refused to start, for the given reason. */
  | { readonly kind: 'startRefused'; readonly node: string; readonly reason: string }
  /**
   * A process ended. `how` is `fault` if the simulator killed it, `exit` if it exited by itself, and `stop` if it was stopped
   * gracefully. Unsynced writes are lost, except after a graceful stop.
   */
  | {
      readonly kind: 'ended';
      readonly node: string;
      readonly how: 'fault' | 'exit' | 'stop';
      readonly reason: string;
    }
  /**
   * A fault was injected. `what` is its kind, and `detail` is a readable description. `excuses` lists the nodes whose disks it
   * corrupts or makes fail. Those nodes are allowed to exit, to refuse to start, and to have replicas that halt.
   */
  | {
      readonly kind: 'fault';
      readonly what: string;
      readonly detail: string;
      readonly excuses: readonly string[];
    }
  /** All faults are healed, and no new fault begins. */
  | { readonly kind: 'calm' }
  /** Emitted by the workload through `world.emit`. */
  | {
      readonly kind: 'call';
      readonly client: string;
      readonly call: number;
      readonly what: string;
      readonly detail: unknown;
    }
  | {
      readonly kind: 'return';
      readonly client: string;
      readonly call: number;
      /** `ok`, or the reason of a RailkvError. */
      readonly outcome: string;
      readonly detail: unknown;
    }
  /**
   * A service sent a buyer a notification of an order change. `arrived` means that the buyer received it, and `answered` that the
   * service got the acknowledgement.
   */
  | {
      readonly kind: 'message';
      readonly id: string;
      readonly buyer: string;
      /** The order's reference. */
      readonly order: string;
      readonly revision: number;
      readonly what: string;
      readonly arrived: boolean;
      readonly answered: boolean;
    };

/** A simulated machine. Its disk outlives its processes. */
export interface NodeView {
  readonly id: string;
  readonly up: boolean;
  /** The process is alive but suspended. It receives nothing, sends nothing and runs no timers. */
  readonly paused: boolean;
  /** The node's disk is permanently corrupt or lost, so the node is not required to come back. */
  readonly lost: boolean;
  readonly running: RailNode | undefined;
  readonly disk: MemoryDisk;
  /** Replicas that run here, of every group, in a fixed order. */
  replicas(): readonly HostedReplica[];
  replica(group: GroupId): HostedReplica | undefined;
  /** The replicas that stopped permanently, with the reason for each. */
  damaged(): ReadonlyMap<GroupId, string>;
  /** The error of the node's wall clock, in ms. */
  readonly clockOffsetMs: number;
}

export interface World {
  readonly cluster: { readonly skippedMs: number };
  readonly seed: number;
  /** The virtual time since the start of the simulation. */
  readonly nowMs: number;
  /** Wall time without any clock's error, ms since the epoch. */
  readonly wallMs: number;
  /** True once the faults have ended. From then on every request must be answered within a time limit. */
  readonly calm: boolean;
  readonly nodes: readonly NodeView[];
  readonly ackQuorum: number;
  /** Whether the notification and payment services run. If so, every buyer must be notified. */
  readonly services: boolean;
  node(id: string): NodeView;
  /** Returns a new random stream, derived from the seed. */
  random(): SeededRandom;
  /** Calls back `delayMs` of virtual time from now. */
  after(delayMs: number, run: () => void): void;
  /** Returns a clock for a service process. Killing the clock cancels all timers of that process. */
  clock(): NodeClock;
  /** Connects an SDK client, and retries until a node responds. The client has a correct clock, but uses the faulty network. */
  connect(caller: string): Promise<RailkvClient>;
  /** Returns a transport to the nodes over the faulty network, for a client without the SDK. */
  transport(): ClientTransport;
  emit(event: SimEvent): void;
  /** Ends the run as a failure of the property. */
  fail(property: string, message: string): never;
}

/** Clients of a simulation. */
export interface Workload {
  /** Called once the cluster has bootstrapped. It starts calls and returns immediately, and does all later work in callbacks. */
  start(world: World): void;
  /** Further plain keys at which groups are split, such as the tags that transactions use. */
  readonly splitKeys: readonly string[];
  /** Stops starting new work, and resolves the requests whose outcome is unknown. */
  wind(): void;
  /**
   * Permanently kills a client that has an unpaid hold.
   * @returns the client's name, or undefined if there is no such client
   */
  loseClient(): string | undefined;
  /** Whether all calls have finished and every outcome is known. */
  readonly done: boolean;
  /** The number of successful purchases. A simulation that sells nothing after the last fault fails, because it tests nothing. */
  readonly sales: number;
  /** Restarts the service processes. The new processes immediately retry the tasks that the old ones had postponed. */
  renewServices(): void;
  /** A readable description of a payment or refund that is not settled yet, or undefined if there is none. */
  readonly unsettled: string | undefined;
  /** Describes the calls in progress, for the failure message when a call does not finish. */
  describeOpen(): string;
}

/** A replica whose state changed in the last event. */
export interface Stepped {
  readonly node: string;
  readonly replica: HostedReplica;
}

/** Checks one property during a simulation, and reports violations to `world.fail`. */
export interface Checker {
  readonly name: string;
  begin?(world: World): void;
  see?(event: SimEvent): void;
  /**
   * Called after each callback of the virtual clock and its microtasks, when replicas are safe to inspect. Keep it cheap.
   * @param changed the replicas that changed since the previous call, as found by `ChangedReplicas`
   */
  step?(changed: readonly Stepped[]): void;
  /**
   * Polled after all client calls have finished.
   * @param isRenewed whether the service processes have been restarted since then
   * @returns a description of something that must still happen without intervention, or undefined if there is nothing
   */
  awaits?(isRenewed: boolean): string | undefined;
  /** Called at the end, when the faults are healed, all requests are answered and the replicas have converged. */
  finish?(): void | Promise<void>;
}

/** A property does not hold. */
export class PropertyViolation extends Error {
  override readonly name = 'PropertyViolation';
  constructor(
    readonly property: string,
    message: string,
  ) {
    super(message);
  }
}
