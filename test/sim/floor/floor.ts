/**
 * Starts this build on the disks of a killed cluster of an older release, whose replicas have different unapplied and uncommitted entries.
 * Nodes crash and are cut off while the cluster raises itself to the floor. test/sim/README.md lists the properties.
 */
import { type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { VERSIONS } from '../../../src/proto/versions.js';
import { StateMachineSafety } from '../checkers/state-machine-safety.js';
import { Cluster, type SimNode } from '../cluster.js';
import { apart, differing } from '../convergence.js';
import { imageOf } from '../recorded-disk.js';
import { Scene, type SceneResult } from '../scene.js';
import { connect } from '../split-world.js';
import { PropertyViolation, type SimEvent, type World } from '../world.js';
import * as commands from './commands.js';
import { FLOOR, NewEntries } from './new-entries.js';
import { RELEASES, recordingsOf } from './recordings.js';

const FAULTS = ['kill', 'crash at a write', 'power cut', 'cut', 'one-way cut', 'heal', 'nothing'] as const;
const SETTLES_WITHIN_MS = 60_000;
const READ = { read: 'linearizable', timeoutMs: 20_000 } as const;

export const simulateFloor = (seed: number): Promise<SceneResult> => new FloorScene(seed).run();

class FloorScene extends Scene {
  #cluster!: Cluster;
  #sent: commands.Sent[] = [];
  /** The first violation. It cannot be thrown where it is found, because that is inside a node. */
  #violation: PropertyViolation | undefined;
  /** The chance that a node loses power just after it has applied a step of the floor. */
  #crashChance = 0;

  protected async play(): Promise<void> {
    const { random } = this;
    const [release, commit] = random.pick(Object.entries(RELEASES));
    const { moment, shape, isHeld, nowMs, sent, disks } = random.pick(recordingsOf(commit));
    const cluster = new Cluster({ seed: this.seed, ...shape, emit: (event) => this.see(event) });
    this.cluster = this.#cluster = cluster;
    this.#sent = [...sent];
    const dead = random.chance(0.4) ? random.pick(cluster.nodes) : undefined;
    this.shape = `release ${release}, killed during ${moment}${dead ? `, ${dead.id} is dead` : ''}`;
    for (const event of [`release ${release}`, `killed during ${moment}`]) this.happened(event);
    cluster.time.skipTo(nowMs + random.pick([1_000, 10_000, 120_000]));
    for (const [at, disk] of disks.entries()) cluster.nodes[at]!.disk.restore(imageOf(disk));
    this.#observe();
    const present = cluster.nodes.filter((node) => node !== dead);
    try {
      await this.#startUnderFaults(present);
      await this.#eventually('ReachesTheFloor', () => this.#belowFloor());
      await this.#checkData();
      if (dead !== undefined) {
        this.happened('a dead node returned after the rise');
        await cluster.finish(dead.start());
      }
      const level = isHeld ? FLOOR.level : VERSIONS.level;
      const isAtLevel = (): boolean => cluster.nodes.every(({ node }) => node?.core.view.level === level);
      await cluster.run(commands.HOLD_MS_MAX);
      await this.#eventually(
        'ReachesTheFloor',
        () => this.#belowFloor() ?? (isAtLevel() ? undefined : `the level is not ${level}`),
      );
      await this.#eventually('ReplicasAgree', () => apart(cluster) ?? differing(cluster));
      await this.#checkData();
    } catch (error) {
      throw this.#violation ?? error;
    }
    if (this.#violation !== undefined) throw this.#violation;
  }

  #violate(property: string, message: string): void {
    this.#violation ??= new PropertyViolation(property, message);
  }

  #observe(): void {
    const cluster = this.#cluster;
    const fail = (property: string, message: string): void => this.#violate(property, message);
    const entries = new NewEntries(cluster.nodes, fail);
    const safety = new StateMachineSafety();
    safety.begin({ node: (id: string) => cluster.node(id), fail } as unknown as World);
    this.observer = (event: SimEvent) => {
      safety.see(event);
      if (
        event.kind === 'halted' ||
        event.kind === 'startRefused' ||
        (event.kind === 'ended' && event.how === 'exit')
      )
        fail('NodesKeepRunning', `${event.node}: ${event.reason}`);
      if (event.kind !== 'applied') return;
      const step = entries.see(event);
      if (step === undefined || !this.random.chance(this.#crashChance)) return;
      this.happened(`a crash was set for just after a ${step}`);
      cluster.node(event.node).armCrash('send', this.random.between(1, 3));
    };
  }

  async #startUnderFaults(nodes: readonly SimNode[]): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const start = (node: SimNode): void => void node.start().catch(() => {}); // The observer reports a refused start.
    this.#crashChance = random.pick([0, 0.05, 0.3]);
    const gapMsMax = random.pick([300, 1_000, 3_000]);
    for (let turns = random.between(2, 16); turns > 0; turns -= 1) {
      for (const node of nodes) if (!node.up && random.chance(0.8)) start(node);
      for (let count = 0; count < 6; count += 1) {
        const command = commands.drawCommand(random, cluster.time.nowMs, `n${this.#sent.length}`);
        this.#sent.push(commands.sendAside(cluster, command));
        await cluster.run(random.between(0, gapMsMax / 3));
      }
      this.#strike(nodes);
    }
    this.#crashChance = 0;
    cluster.network.heal();
    for (const node of nodes) node.disarm();
    await cluster.run(100);
    for (const node of nodes) if (!node.up) start(node);
  }

  #strike(nodes: readonly SimNode[]): void {
    const { random } = this;
    const { network } = this.#cluster;
    const [node, other] = random.shuffled(nodes) as [SimNode, SimNode];
    const fault = random.pick(FAULTS);
    this.note(`${fault}: ${node.id}, ${other.id}`);
    if (fault === 'kill') node.kill();
    if (fault === 'crash at a write')
      node.store.arm(random.pick(['before', 'during', 'after']), random.between(1, 12));
    if (fault === 'power cut') this.#cluster.shutDown();
    if (fault === 'cut')
      network.isolate(
        node.id,
        nodes.map(({ id }) => id),
      );
    if (fault === 'one-way cut') network.cutOneWay(node.id, other.id);
    if (fault === 'heal') network.heal();
  }

  /** Describes a running node or replica that has not reached the floor. */
  #belowFloor(): string | undefined {
    for (const { id, running, transport } of this.#cluster.live()) {
      if (transport?.live !== true) return `${id} has not started`;
      const { view, registry, host } = running.core;
      if (view.level < FLOOR.level) return `${id} is at level ${view.level}`;
      for (const { group } of host.replicas()) {
        const machine = registry.tickets(group)?.replica.machine;
        if (machine === undefined || machine.timeMs === 0) continue;
        if (machine.markedFormat < FLOOR.entryFormat)
          return `group ${group} on ${id} has applied no entry of the floor's format`;
        if (!machine.canSplitKeys) return `group ${group} on ${id} still has hash buckets`;
      }
    }
    return undefined;
  }

  async #eventually(property: string, problem: () => string | undefined): Promise<void> {
    const cluster = this.#cluster;
    const endMs = cluster.time.nowMs + SETTLES_WITHIN_MS;
    for (let found = problem(); found !== undefined; found = problem()) {
      if (this.#violation !== undefined || cluster.time.nowMs > endMs) this.fail(property, found);
      await cluster.run(250);
    }
  }

  /** Repeats every command, which also decides those without an answer, and then reads what they have all left. */
  async #checkData(): Promise<void> {
    const cluster = this.#cluster;
    const repeats = Promise.all(this.#sent.map((sent) => this.#repeat(sent)));
    await cluster
      .finish(repeats, SETTLES_WITHIN_MS)
      .catch(() => this.fail('SalesResume', 'a command gets no answer'));
    const client = await connect(cluster, commands.CALLER);
    try {
      await cluster.finish(Promise.all([this.#checkKeys(client), this.#checkSeats(client)]));
    } catch (error) {
      if (error instanceof RailkvError)
        this.fail('NothingIsLost', `a read fails with ${error.reason}: ${error.message}`);
      throw error;
    }
    await cluster.finish(client.close());
  }

  async #repeat(sent: commands.Sent): Promise<void> {
    const first = sent.result;
    const answer = await commands.sendUntilAnswered(this.#cluster, sent);
    const result = commands.resultOf(answer);
    const name = `the request ${commands.commandOf(sent).requestId}`;
    if (answer.refusal) this.#violate('SalesResume', `${name} is ${result}`);
    if (first === undefined)
      this.happened(`an unanswered command ${answer.repeated ? 'had' : 'had not'} been applied`);
    else if (!answer.repeated)
      this.#violate('NothingIsLost', `${name} was acknowledged, and has now run again`);
    else if (result !== first)
      this.#violate('NothingIsLost', `${name} gave ${first}, and now gives ${result}`);
    sent.result = result;
  }

  async #checkKeys({ kv }: RailkvClient): Promise<void> {
    const all = this.#sent.map(commands.commandOf);
    const expected = new Map(
      all.flatMap(({ kvPut }) => (kvPut ? [[kvPut.key, Buffer.from(kvPut.value).toString()] as const] : [])),
    );
    expected.set(
      commands.COUNTER,
      String(commands.COUNTER_START - all.filter(({ kvDecrement }) => kvDecrement).length),
    );
    const found = new Map<string, string | undefined>();
    for await (const { key, text } of kv.scan(READ)) found.set(key, text);
    for (const [key, value] of expected)
      if (found.get(key) !== value)
        this.fail('NothingIsLost', `the key ${key} is ${found.get(key)} instead of ${value}`);
  }

  async #checkSeats({ tickets }: RailkvClient): Promise<void> {
    const owners = new Map<string, string>();
    const check = async (sent: commands.Sent): Promise<void> => {
      const { purchase, requestId } = commands.commandOf(sent);
      if (!purchase?.run) return;
      const run = [purchase.run.line, purchase.run.train, purchase.run.date].join('/');
      const order = await tickets.order(`${run}/${requestId}`, READ);
      const seats = commands.seatsOf(order.tickets);
      if (seats !== sent.result || (order.state === 'sold') !== !purchase.holdMs)
        this.fail(
          'NothingIsLost',
          `${order.reference} got ${sent.result}, and is now ${order.state} with ${seats}`,
        );
      for (const seat of order.state === 'sold' ? seats.split(',') : []) {
        const other = owners.get(`${run} ${seat}`);
        if (other !== undefined)
          this.fail('OneOwner', `${other} and ${order.reference} have the seat ${seat}`);
        owners.set(`${run} ${seat}`, order.reference);
      }
    };
    await Promise.all(this.#sent.map(check));
  }
}
