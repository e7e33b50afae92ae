/**
 * Runs one seed from its first event to its verdict. Clients use a new cluster while faults come and go. After the faults end,
 * every request must be answered and all replicas must be equal.
 */

import type { RailkvClient } from '../../src/client/api.js';
import { silentLogger } from '../../src/env/env.js';
import { notAsRequested, weakened } from './as-requested.js';
import { SimBackup } from './backup/backup.js';
import { ChangedReplicas } from './changed-replicas.js';
import { createCheckers } from './checkers/index.js';
import { SimClientTransport } from './client-transport.js';
import { Cluster } from './cluster.js';
import { connect } from './connect.js';
import { apart, differing, hanging } from './convergence.js';
import { Dialogue } from './dialogue.js';
import type { Ledger } from './disasters/ledger.js';
import type { Story } from './disasters/story.js';
import { EventHash } from './event-hash.js';
import { FAULTS } from './faults/index.js';
import { OLD_VERSIONS } from './faults/versions.js';
import { Figures } from './figures.js';
import { Keeper } from './keeper.js';
import { checkGroupTimes } from './late-command.js';
import { preferZones } from './leader-zones.js';
import { Machines } from './machines.js';
import { unsettled } from './machines-settled.js';
import { afterLosses } from './members.js';
import { CALM } from './network.js';
import { Operator, SILENT } from './operator.js';
import {
  drawPlan,
  FAULT_CLASSES,
  type Fault,
  type FaultKind,
  type Plan,
  type PlanOptions,
  runsLate,
} from './plan.js';
import { RememberingRoutes } from './remembering-routes.js';
import { RequestRecord } from './request-record.js';
import { SeededRandom } from './seeded-random.js';
import { servedOtherwise } from './served-rows.js';
import { PROMPT_DISK, ROOM_AGAIN_BYTES } from './sim-disk.js';
import { deadNode, lowDisk } from './steady-faults.js';
import { EPOCH_MS, NodeClock } from './virtual-clock.js';
import { createWorkload } from './workload/index.js';
import { type Checker, PropertyViolation, type SimEvent, type Workload, type World } from './world.js';

export interface Failure {
  readonly property: string;
  readonly message: string;
  /** The last events before the failure, formatted as a transcript. */
  readonly dialogue: readonly string[];
}

export interface Outcome {
  readonly seed: number;
  readonly plan: Plan;
  /** The hash of all events, which is the same for every run of the seed. */
  readonly hash: string;
  readonly figures: Figures;
  readonly failure: Failure | undefined;
}

export interface SimulationOptions extends PlanOptions {
  readonly checkers?: () => Checker[];
}

const DIALOGUE_LINES = 120;
/** How long the fault phase may be extended so that each planned kind of fault is injected at least once. */
const STRUCK_WITHIN_MS = 120_000;
const BEGIN_AGAIN_MS = 250;
/** How long clients keep starting new work after the faults have ended. */
const CALM_WORK_MS = 2_000;
const SILENT_DEATHS = 0.3;
const SALE_WITHIN_MS = 20_000;
const ANSWERED_WITHIN_MS = 120_000;
/**
 * The time allowed for pending tasks. A task that a service had taken is redelivered after one minute, and a failed task is
 * retried after at most two.
 */
const COMES_ABOUT_WITHIN_MS = 240_000;
const CHANGED_WITHIN_MS = 120_000;
const TOGETHER_WITHIN_MS = 60_000;
const WHOLE_WITHIN_MS = 180_000;
const SETTLED_WITHIN_MS = 60_000;
const CLOCK_FAULTS: readonly FaultKind[] = FAULT_CLASSES.clock;

export async function simulate(seed: number, options: SimulationOptions = {}): Promise<Outcome> {
  return await new Simulation(drawPlan(seed, options), options).run();
}

class Simulation implements World {
  readonly cluster: Cluster;
  readonly #random: SeededRandom;
  readonly #keeper: Keeper;
  readonly #hash = new EventHash();
  readonly #dialogue = new Dialogue(DIALOGUE_LINES);
  readonly #figures = new Figures();
  readonly #checkers: readonly Checker[];
  readonly #stepping: readonly Checker[];
  readonly #changed = new ChangedReplicas();
  readonly #seeing: readonly Checker[];
  readonly #workload: Workload;
  readonly #clients: RailkvClient[] = [];
  readonly #routes: RememberingRoutes[] = [];
  readonly #record: RequestRecord;
  readonly #operator: Operator;
  readonly #machines: Machines;
  readonly #backup: SimBackup | undefined;
  #violation: PropertyViolation | undefined;
  #over = false;
  #clientsClosed = false;
  /**
   * Set when the simulated loss of quorum begins. From then on it replaces the checkers, because some data may legitimately be
   * lost.
   */
  /** The ledger of a lost quorum. It replaces the checkers, because a recovery rewrites the history. */
  #disaster: Ledger | undefined;
  calm = false;

  constructor(
    readonly plan: Plan,
    options: SimulationOptions,
  ) {
    this.cluster = new Cluster({
      seed: plan.seed,
      ...plan.shape,
      ...(plan.startsOld && { versions: OLD_VERSIONS }),
      limits: plan.limits,
      storeLimits: plan.storeLimits,
      sales: plan.services ? 'notify' : 'open',
      log: silentLogger,
      emit: (event) => this.emit(event),
    });
    this.#workload = createWorkload(plan);
    this.#random = this.cluster.random.fork();
    this.#keeper = new Keeper(this.cluster, this.#random.fork(), plan.disksToLose, (property, message) =>
      this.#note(property, message),
    );
    this.#record = new RequestRecord(this.cluster, plan.shape);
    this.#operator = new Operator(this, this.#record);
    this.#machines = new Machines(this.cluster, this.#keeper, this, this.#record);
    const checkers = options.checkers ?? (() => createCheckers(excuses));
    this.#backup = plan.backup ? new SimBackup(this, this.cluster, this.#eventually.bind(this)) : undefined;
    this.#checkers = [...checkers(), this.#record, ...(this.#backup ? [this.#backup.history] : [])];
    this.#stepping = this.#checkers.filter(({ step }) => step !== undefined);
    this.#seeing = this.#checkers.filter(({ see }) => see !== undefined);
  }

  // --- World ---

  get seed(): number {
    return this.plan.seed;
  }

  get nowMs(): number {
    return this.cluster.time.nowMs;
  }

  get wallMs(): number {
    return EPOCH_MS + this.nowMs;
  }

  get nodes(): World['nodes'] {
    return this.cluster.nodes;
  }

  get ackQuorum(): number {
    return this.plan.leastAckQuorum;
  }

  get services(): boolean {
    return this.plan.services;
  }

  node(id: string): World['nodes'][number] {
    return this.cluster.node(id);
  }

  random(): SeededRandom {
    return this.#random.fork();
  }

  after(delayMs: number, run: () => void): void {
    this.cluster.time.at(this.nowMs + delayMs, run);
  }

  clock(): NodeClock {
    return new NodeClock(this.cluster.time);
  }

  async connect(caller: string): Promise<RailkvClient> {
    const routes = new RememberingRoutes();
    const client = await connect(this, this.cluster, caller, routes);
    this.#routes.push(routes);
    this.#clients.push(client);
    // A service that connects after the clients were closed never starts, because its periodic writes would keep a group awake.
    if (this.#clientsClosed) await client.close().then(() => new Promise(() => {}));
    return client;
  }

  transport(): SimClientTransport {
    return new SimClientTransport(this.cluster);
  }

  emit(event: SimEvent): void {
    if (this.#over) return;
    const { nowMs } = this;
    this.#hash.add(nowMs, event);
    this.#dialogue.add(nowMs, event);
    this.#figures.see(event);
    if (this.#disaster !== undefined) this.#disaster.see(event);
    else for (const checker of this.#seeing) checker.see?.(event);
    if (event.kind === 'ended' && event.how === 'exit')
      this.#keeper.exited(this.cluster.node(event.node), event.reason);
  }

  fail(property: string, message: string): never {
    this.#note(property, message);
    throw new PropertyViolation(property, message);
  }

  /** Records a violation. Only the first is kept, because later ones may be its consequences. */
  #note(property: string, message: string): void {
    this.#violation ??= new PropertyViolation(property, message);
  }

  readonly #failed = (): boolean => this.#violation !== undefined;

  // --- one run ---

  async run(): Promise<Outcome> {
    const onRejection = (error: unknown): void => {
      if (!(error instanceof PropertyViolation))
        this.#note(
          'NoUnhandledRejection',
          error instanceof Error ? (error.stack ?? error.message) : String(error),
        );
    };
    process.on('unhandledRejection', onRejection);
    try {
      await this.#live();
    } catch (error) {
      if (error instanceof PropertyViolation) this.#note(error.property, error.message);
      else this.#note('NoException', error instanceof Error ? (error.stack ?? error.message) : String(error));
    } finally {
      this.#over = true;
      this.cluster.time.afterEvent = undefined;
      this.cluster.shutDown();
      process.off('unhandledRejection', onRejection);
    }
    const { time, network } = this.cluster;
    this.#figures.finish({
      simulatedMs: time.nowMs,
      callbacks: time.events,
      events: this.#hash.count,
      network,
    });
    this.#figures.sales = this.#workload.sales;
    const violation = this.#violation;
    return {
      seed: this.seed,
      plan: this.plan,
      hash: this.#hash.text,
      figures: this.#figures,
      failure: violation && {
        property: violation.property,
        message: violation.message,
        dialogue: this.#dialogue.lines(),
      },
    };
  }

  async #live(): Promise<void> {
    for (const checker of this.#checkers) checker.begin?.(this);
    this.cluster.network.silentDeaths = SILENT_DEATHS;
    this.cluster.network.checksPeers = true;
    if (this.#stepping.length > 0)
      this.cluster.time.afterEvent = () => {
        const changed = this.#changed.find(this.cluster.nodes);
        if (changed.length > 0) for (const checker of this.#stepping) checker.step?.(changed);
      };
    await this.cluster.bootstrap();
    if (this.#failed()) return;
    this.#workload.start(this);
    this.#backup?.start();
    const startMs = this.nowMs;
    for (const fault of this.plan.faults) this.after(fault.atMs, () => this.#begin(fault));
    await this.#until(() => false, startMs + this.plan.durationMs - this.nowMs);
    const allStruck = (): boolean => this.#unstruck().length === 0;
    await this.#until(allStruck, STRUCK_WITHIN_MS);
    if (!allStruck()) {
      // Heal the network, because some faults need a sale, and some network faults keep every election from finishing.
      this.cluster.network.weather = CALM;
      await this.#until(allStruck, STRUCK_WITHIN_MS);
    }
    if (this.#failed()) return;
    this.#calmDown();
    if (this.#machines.dead.size > 0)
      this.#machines
        .replaceDead(this.random())
        .catch((error: unknown) => this.#note('MachinesAreLetIn', String(error)));
    const salesBefore = this.#workload.sales;
    await this.#until(() => false, CALM_WORK_MS);
    this.#mendLosses();
    if (this.plan.faults.some(({ kind }) => CLOCK_FAULTS.includes(kind)))
      await checkGroupTimes(this, this.cluster);
    await this.#until(() => this.#workload.sales > salesBefore, SALE_WITHIN_MS);
    this.#workload.wind();
    await this.#eventually('Liveness', ANSWERED_WITHIN_MS, () =>
      this.#workload.done ? undefined : `calls do not end: ${this.#workload.describeOpen()}`,
    );
    await this.#comesAbout();
    await this.#eventually('ChangesEnd', CHANGED_WITHIN_MS, () => this.#operator.open[0]);
    await this.#eventually('MachinesAreLetIn', CHANGED_WITHIN_MS, () => this.#machines.open[0]);
    await this.#eventually('OperatorsEnd', CHANGED_WITHIN_MS, () => {
      const waits = hanging(this.cluster);
      if (waits?.includes('add a node') === true) this.#addWhereMissing();
      return waits;
    });
    if (this.#machines.dead.size > 0) {
      // A change that was still in progress when the lost machines were replaced may have raised a group's number of replicas.
      if (!this.#failed() && this.#machines.missing > 0)
        await this.cluster.finish(this.#machines.replaceDead(this.random()));
      await this.#eventually('FullStrength', WHOLE_WITHIN_MS, () => weakened(this.cluster, this.#record));
    }
    // A request may wait for a lost machine until that counts as down, which takes half an hour by default.
    if (this.nodes.some(({ lost }) => lost) && notAsRequested(this.cluster, this.#record) !== undefined)
      void this.#machines.hurry();
    await this.#eventually('RequestsAreKept', WHOLE_WITHIN_MS, () => {
      const wrong = notAsRequested(this.cluster, this.#record);
      if (wrong !== undefined) this.#addWhereMissing();
      return wrong ?? hanging(this.cluster);
    });
    await this.#eventually('Convergence', TOGETHER_WITHIN_MS, () => apart(this.cluster));
    await this.#eventually('MachinesSettle', SETTLED_WITHIN_MS, () =>
      unsettled(this.cluster, this.#machines, this.#keeper),
    );
    if (this.#failed()) return;
    const difference = differing(this.cluster) ?? (await servedOtherwise(this.cluster));
    if (difference !== undefined) this.fail('SameState', difference);
    for (const { id } of this.#keeper.stillRunning())
      this.fail('OldCopyIsRefused', `node ${id} runs on an old copy of its disk`);
    for (const checker of this.#checkers) await checker.finish?.();
    if (this.#failed()) return;
    this.#checkNotVacuous(this.#workload.sales - salesBefore);
    await this.#backup?.audit();
    await this.#steadyFaults();
    if (this.#failed()) return;
    if (this.plan.faults.some(({ kind }) => kind === 'lostQuorum')) await this.#loseQuorum();
    this.#clientsClosed = true;
    for (const client of this.#clients) await client.close();
    await this.#backup?.checkSleep();
    if (this.#disaster === undefined && this.#figures.byKind.deadNode === undefined && !this.#failed())
      await preferZones(this.cluster, this.#record, this.random(), (withinMs, missing) =>
        this.#eventually('LeadersInPreferredZone', withinMs, missing),
      );
  }

  /** Waits until no checker awaits anything: first with the services left alone, and then again after restarting them. */
  async #comesAbout(): Promise<void> {
    for (const isRenewed of [false, true]) {
      for (const checker of this.#checkers)
        await this.#eventually(checker.name, COMES_ABOUT_WITHIN_MS, () => checker.awaits?.(isRenewed));
      if (!isRenewed) this.#workload.renewServices();
    }
    await this.#eventually('PaidIsKept', COMES_ABOUT_WITHIN_MS, () => this.#workload.unsettled);
  }

  /** Adds a machine if a replica has no node to go to, as the placement driver advises. Machines are added one at a time. */
  #addWhereMissing(): void {
    if (this.#machines.open.length > 0 || this.#machines.missing <= 0) return;
    this.#machines
      .join(this.random())
      .catch((error: unknown) => this.#note('MachinesAreLetIn', String(error)));
  }

  #mendLosses(): void {
    for (const { group, change } of afterLosses(this.cluster))
      void this.#operator.carryOut(group, [change], SILENT);
  }

  async #steadyFaults(): Promise<void> {
    for (const { kind, dice } of this.plan.faults) {
      if ((kind !== 'lowDisk' && kind !== 'deadNode') || this.#failed()) continue;
      await { lowDisk, deadNode }[kind]({
        cluster: this.cluster,
        machines: this.#machines,
        operator: this.#operator,
        random: new SeededRandom(dice),
        tell: (detail) => this.#tell(kind, detail),
        eventually: (property, withinMs, missing) => this.#eventually(property, withinMs, missing),
      });
    }
    await this.#eventually('RequestsAreKept', SETTLED_WITHIN_MS, () => this.#record.forgotten());
  }

  #tell(kind: FaultKind, detail: string): void {
    this.#figures.struck(kind);
    this.emit({ kind: 'fault', what: kind, detail, excuses: [] });
  }

  async #loseQuorum(): Promise<void> {
    const { cluster } = this;
    cluster.time.afterEvent = undefined;
    const random = this.random();
    const story: Story = {
      tell: (detail) => this.#tell('lostQuorum', detail),
      count: () => {},
      fail: (property, message) => this.fail(property, message),
      spawn: (task) => void task.catch((error: unknown) => this.#note('NoException', String(error))),
    };
    // Most seeds do not need the CLI and the services that this module loads.
    const { DisasterAfterFaults } = await import('./disasters/after-faults.js');
    const disaster = new DisasterAfterFaults(cluster, this.#machines, story, random);
    this.#disaster = disaster.ledger;
    await disaster.run();
    await this.#eventually('ChangesEnd', CHANGED_WITHIN_MS, () => this.#operator.open[0]);
    await this.#eventually('FullStrength', WHOLE_WITHIN_MS, () => weakened(cluster, this.#record));
    await this.#eventually('Convergence', TOGETHER_WITHIN_MS, () => apart(cluster));
    const difference = this.#failed() ? undefined : differing(cluster);
    if (difference !== undefined) this.fail('SameState', difference);
    await this.#backup?.auditAfterRecovery();
  }

  /**
   * Injects a fault, and retries later if it finds no target.
   * @param random the fault's own random stream, which a retry continues
   */
  #begin(fault: Fault, random = new SeededRandom(fault.dice)): void {
    const { kind, forMs } = fault;
    if (this.calm || runsLate(kind)) return;
    const { cluster } = this;
    const label = `${kind} #${fault.id}`;
    const undo = FAULTS[kind]({
      cluster,
      keeper: this.#keeper,
      operator: this.#operator,
      machines: this.#machines,
      workload: this.#workload,
      routes: this.#routes,
      sparesDisks: this.plan.disksToLose > 0,
      machinesKept: this.plan.machinesKept,
      random,
      forMs,
      tell: (detail, excused) => {
        this.#figures.struck(kind);
        this.emit({ kind: 'fault', what: label, detail, excuses: excused === undefined ? [] : [excused.id] });
      },
      fail: (property, message) => this.#note(property, message),
      prepared: (detail) => this.emit({ kind: 'fault', what: `${label} prepared`, detail, excuses: [] }),
    });
    if (undo === undefined) {
      // The fault found no target, so try again later.
      this.after(BEGIN_AGAIN_MS, () => this.#begin(fault, random));
      return;
    }
    this.after(forMs, () => {
      if (!this.calm) undo();
    });
  }

  #calmDown(): void {
    this.calm = true;
    const { cluster } = this;
    cluster.network.heal();
    cluster.network.weather = CALM;
    cluster.network.replay = undefined;
    for (const node of cluster.nodes) {
      node.store.weather = PROMPT_DISK;
      node.store.stalledUntilMs = 0;
      node.disk.capacityBytes = ROOM_AGAIN_BYTES;
      node.clock.setRight();
      node.clock.runQueue.slow(0);
      node.clock.runQueue.resume();
    }
    this.emit({ kind: 'calm' });
    this.#keeper.startAll();
  }

  /** Returns the planned kinds of fault that were not injected yet, except those that run late. */
  #unstruck(): FaultKind[] {
    const drawn = new Set(this.plan.faults.map(({ kind }) => kind).filter((kind) => !runsLate(kind)));
    return [...drawn].filter((kind) => this.#figures.byKind[kind] === undefined);
  }

  #checkNotVacuous(sales: number): void {
    if (sales === 0)
      this.fail('NotVacuous', 'nothing was sold after the last fault: this seed tests nothing');
    const unstruck = this.#unstruck();
    if (unstruck.length > 0)
      this.fail(
        'NotVacuous',
        `of the faults that this seed drew, these never struck: ${unstruck.join(', ')}`,
      );
  }

  // --- time ---

  async #until(holds: () => boolean, limitMs: number): Promise<void> {
    await this.cluster.time.runUntil(this.nowMs + limitMs, () => this.#failed() || holds());
  }

  /**
   * Waits for a condition, and fails the property after `limitMs`.
   * @param missing describes what is not true yet, or returns undefined when the condition holds
   */
  async #eventually(property: string, limitMs: number, missing: () => string | undefined): Promise<void> {
    const endMs = this.nowMs + limitMs;
    while (!this.#failed()) {
      const what = missing();
      if (what === undefined) return;
      if (this.nowMs >= endMs) this.fail(property, `not within ${limitMs / 1_000} s: ${what}`);
      await this.#until(() => false, 50);
    }
  }
}

const excuses = (event: SimEvent): readonly string[] => (event.kind === 'fault' ? event.excuses : []);
