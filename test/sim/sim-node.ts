/**
 * A simulated machine: a persistent disk and a succession of processes, each with its own clock, run queue and transport. A process
 * ends by a power cut, by a crash, by its own decision, or gracefully.
 */

import { WorkScheduler } from '../../src/edge/admission/work-scheduler.js';
import type { Audit } from '../../src/edge/identity/audit.js';
import { endProcess } from '../../src/env/end-process.js';
import type { Env } from '../../src/env/env.js';
import type { Versions } from '../../src/proto/versions.js';
import type { GroupId } from '../../src/raft/ids.js';
import { DEFAULT_LIMITS } from '../../src/server/config/limits.js';
import type { NodeAddress, NodeConfig } from '../../src/server/host/node-config.js';
import { listensAt } from '../../src/server/host/peers/peer-addresses.js';
import type { HostedReplica } from '../../src/server/host/replica/hosted-replica.js';
import { RailNode } from '../../src/server/node.js';
import type { Services } from '../../src/server/node-api.js';
import type { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import type { Cluster } from './cluster.js';
import { observe } from './observe.js';
import type { SimTransport } from './peer-transport.js';
import type { SeededRandom } from './seeded-random.js';
import { SimDisk } from './sim-disk.js';
import { NodeClock } from './virtual-clock.js';
import type { NodeView } from './world.js';

/** Thrown to unwind the stack when a simulated process exits. */
export class SimulatedExit extends Error {
  override readonly name = 'SimulatedExit';
}

/** The actions, other than disk operations, at which `armCrash` can kill a process: sending a frame and applying an entry. */
export type CodeBoundary = 'send' | 'apply';

const NO_DAMAGE: ReadonlyMap<GroupId, string> = new Map();

export class SimNode implements NodeView {
  readonly store: SimDisk;
  node: RailNode | undefined;
  clock: NodeClock;
  transport: SimTransport | undefined;
  /** Why the process ended by itself. */
  exitReason: string | undefined;
  /** Whether the node's disk is permanently corrupt or lost. */
  lost = false;
  /** Whether the node is being decommissioned. */
  leaving = false;
  /** If set, the machine stays up when the current process ends, so that the next one finds its unsynced writes. */
  keepsPower = false;
  /** Incremented each time a process starts on this node. */
  life = 0;
  /** Called when a scheduled crash point is reached, just before the process is killed. */
  onBoundary: ((where: string) => void) | undefined;
  /** Receives the audit records of forwarded calls. */
  audit: Audit = () => {};
  #tookPayments = false;
  readonly #random: SeededRandom;
  #armed: { readonly at: CodeBoundary; countdown: number } | undefined;

  constructor(
    private readonly cluster: Cluster,
    public config: NodeConfig,
  ) {
    this.#random = cluster.random.fork();
    this.clock = new NodeClock(cluster.time);
    this.store = new SimDisk(cluster.time, this.#random.fork(), {
      durable: (groups, whole) => cluster.emit({ kind: 'durable', node: this.id, whole, groups }),
      boundary: (at, operation) => this.#crashAt(`${at} a ${operation.kind} of ${operation.target}`),
      pass: (run) => this.clock.runQueue.pass(run),
    });
  }

  get id(): string {
    return this.config.nodeId;
  }

  get address(): string {
    return this.config.nodes.find(({ nodeId }) => nodeId === this.id)?.clientAddress ?? '';
  }

  get disk(): MemoryDisk {
    return this.store.memory;
  }

  get up(): boolean {
    return this.node !== undefined;
  }

  get paused(): boolean {
    return this.up && this.clock.runQueue.paused;
  }

  get clockOffsetMs(): number {
    return this.clock.errorMs;
  }

  get running(): RailNode {
    if (this.node === undefined) throw new Error(`node ${this.id} is down: ${this.exitReason ?? 'stopped'}`);
    return this.node;
  }

  get services(): Services {
    return this.running.services;
  }

  replicas(): readonly HostedReplica[] {
    return this.transport?.live === true ? [...this.running.core.host.replicas()] : [];
  }

  replica(group: GroupId): HostedReplica | undefined {
    return this.transport?.live === true ? this.running.core.host.get(group) : undefined;
  }

  damaged(): ReadonlyMap<GroupId, string> {
    return this.transport?.live === true ? this.running.core.damaged : NO_DAMAGE;
  }

  #env(clock: NodeClock): Env {
    return {
      clock,
      random: this.#random.fork(),
      log: this.cluster.log.child({ node: this.id }),
      fatal: (reason, cause) => {
        if (!clock.dead) {
          this.exitReason = cause instanceof Error ? `${reason}: ${cause.stack ?? cause.message}` : reason;
          this.#end('exit', cause instanceof Error ? `${reason}: ${cause.message}` : reason);
        }
        throw new SimulatedExit(reason);
      },
    };
  }

  /**
   * Stores the peers to contact at the next start, as `serve` does in a file beside the store. The node's own removal is not
   * stored, as if that file were lost, so its peers must report the removal again.
   */
  #remember(nodes: readonly NodeAddress[]): void {
    const own = this.config.nodes.filter(({ nodeId }) => nodeId === this.id);
    this.config = { ...this.config, nodes: [...own, ...nodes.filter(({ nodeId }) => nodeId !== this.id)] };
  }

  /** Installs another version of railkv, which takes effect at the next start. */
  install(versions: Versions): void {
    this.config = { ...this.config, versions };
  }

  async init(): Promise<void> {
    await RailNode.init({
      config: this.config,
      env: this.#env(this.clock),
      disk: this.store.disk,
      storeLimits: this.cluster.storeLimits,
    });
  }

  /** Starts a process. The previous process must have ended. The promise never resolves if the process dies while starting. */
  async start(): Promise<void> {
    const { rate, errorMs } = this.clock;
    const clock = new NodeClock(this.cluster.time, this.cluster.restartsClocks);
    clock.rate = rate;
    clock.offsetMs = errorMs;
    this.clock = clock;
    this.exitReason = undefined;
    this.life += 1;
    // A log with unsynced writes is reported once the process has opened it.
    if (!this.store.cache.has('log'))
      this.cluster.emit({ kind: 'durable', node: this.id, whole: true, groups: this.store.logs() });
    const transport = this.cluster.network.transport(this.id, clock, listensAt(this.config).peerAddress);
    this.transport = transport;
    const env = this.#env(clock);
    const node = new RailNode({
      config: this.config,
      env,
      disk: this.store.disk,
      transport,
      storeLimits: this.cluster.storeLimits,
      ...(this.cluster.queuesCalls && { scheduler: new WorkScheduler(clock, DEFAULT_LIMITS) }),
      forwarded: { audit: (line) => this.audit(line), answered: () => {} },
      memory: {
        tookPayments: this.#tookPayments,
        known: (nodes, _revision, takesPayments) => {
          this.#tookPayments = takesPayments;
          this.#remember(nodes);
        },
        removed: (why) => endProcess(env, why),
      },
    });
    transport.beforeSend = () => this.#step('send');
    transport.onStart = () =>
      observe(this.id, node.core, {
        alive: () => !clock.dead,
        emit: this.cluster.emit,
        applying: () => this.#step('apply'),
      });
    this.node = node;
    try {
      await node.start();
    } catch (error) {
      if (clock.dead) return;
      this.#fall();
      this.cluster.emit({
        kind: 'startRefused',
        node: this.id,
        reason: error instanceof Error ? error.message : String(error),
      });
      throw error;
    }
    if (!clock.dead)
      this.cluster.emit({ kind: 'started', node: this.id, incarnation: node.core.store.incarnation });
  }

  /** Cuts the power. Writes that were not synced are lost. */
  kill(reason = 'power cut'): void {
    this.#end('fault', reason);
  }

  /** Schedules a power cut for the `nth` send or apply from now. */
  armCrash(at: CodeBoundary, nth: number): void {
    this.#armed = { at, countdown: nth };
  }

  disarm(): void {
    this.#armed = undefined;
    this.keepsPower = false;
    this.store.disarm();
  }

  #step(at: CodeBoundary): void {
    if (this.#armed?.at !== at) return;
    this.#armed.countdown -= 1;
    if (this.#armed.countdown > 0) return;
    this.#armed = undefined;
    this.#crashAt(at === 'send' ? 'before a frame leaves' : 'before an entry is applied');
  }

  #crashAt(where: string): void {
    if (!this.up) return;
    this.onBoundary?.(where);
    this.kill(where);
  }

  #end(how: 'fault' | 'exit', reason: string): void {
    if (this.node === undefined && this.clock.dead) return;
    this.#fall();
    this.cluster.emit({ kind: 'ended', node: this.id, how, reason });
  }

  #fall(): void {
    this.clock.kill();
    this.transport?.kill();
    if (this.keepsPower) this.store.cache.crashProcess();
    else this.store.cache.cutPower();
    this.node = undefined;
    this.disarm();
  }

  /** Stops the process gracefully. */
  async stop(): Promise<void> {
    const { clock } = this;
    await this.running.stop();
    if (clock.dead) return;
    this.node = undefined;
    clock.kill();
    this.cluster.emit({ kind: 'ended', node: this.id, how: 'stop', reason: 'asked to' });
  }
}
