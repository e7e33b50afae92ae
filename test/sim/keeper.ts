/**
 * Restarts nodes, as an administrator or systemd does. It knows which exits are expected, which starts must be refused, and how
 * many more disks may be corrupted.
 */
import type { Cluster } from './cluster.js';
import { REMOVED } from './machines.js';
import type { SeededRandom } from './seeded-random.js';
import type { SimNode } from './sim-node.js';

/** The range of delays after which a process that exited by itself is restarted, as systemd would do. */
const RESTART_MS_MIN = 100;
const RESTART_MS_MAX = 2_000;

/** A removed node exits this many times, because it is restarted once after its removal, as an administrator might do by mistake. */
const STARTS_OF_REMOVED = 2;

interface Expectations {
  /** The node is allowed to exit with a reason that contains one of these strings. */
  readonly exits: Set<string>;
  mustBeRefused: boolean;
  /** The groups whose replica on this node must report corruption at the next start. */
  readonly damaged: Set<number>;
  /** Being stopped gracefully. */
  stopping: boolean;
  /** A start of the node is scheduled. */
  planned: boolean;
  /** The node must not be started, because it has no data directory yet or is permanently gone. */
  rests: boolean;
  /** How many times the node exited because it was removed from its cluster. */
  removals: number;
}

export class Keeper {
  readonly #expectations = new Map<SimNode, Expectations>();
  readonly #forgetful = new Map<SimNode, readonly SimNode[]>();
  #disksLeft: number;
  /** True once the fault phase is over and no new fault begins. */
  over = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly random: SeededRandom,
    disksToLose: number,
    private readonly fail: (property: string, message: string) => void,
  ) {
    this.#disksLeft = disksToLose;
    for (const node of cluster.nodes) this.#keep(node);
  }

  #keep(node: SimNode): void {
    this.#expectations.set(node, {
      exits: new Set(),
      mustBeRefused: false,
      damaged: new Set(),
      stopping: false,
      planned: false,
      rests: false,
      removals: 0,
    });
  }

  /** Registers a joining machine. It is not started until `made` reports that its data directory exists. */
  adopt(node: SimNode): void {
    this.#keep(node);
    this.#of(node).rests = true;
  }

  made(node: SimNode): void {
    this.#of(node).rests = false;
    this.startIn(node, 1);
  }

  /** Whether the node has no data directory yet, or is permanently gone. */
  rests(node: SimNode): boolean {
    return this.#of(node).rests;
  }

  /** Ensures that the node is never started again. */
  bury(node: SimNode): void {
    this.#of(node).rests = true;
  }

  /**
   * Whether a removed node is down permanently: it exited when it was removed, and again when it was restarted. A node whose disk
   * is lost counts as well, because it is not restarted.
   */
  isRefused(node: SimNode): boolean {
    return !node.up && (node.lost || this.#of(node).removals >= STARTS_OF_REMOVED);
  }

  /**
   * Picks a node whose disk a fault may permanently corrupt, and charges it to the seed's budget of lost disks.
   * @param may selects the nodes that suit the fault
   * @returns the node, or undefined if no disk may be corrupted at present
   */
  spendDisk(random: SeededRandom, may: (node: SimNode) => boolean = () => true): SimNode | undefined {
    const lost = this.cluster.nodes.filter((node) => node.lost);
    if (lost.length > 0 && (this.#disksLeft === 0 || random.chance(0.5))) return undefined;
    if (this.#disksLeft === 0) return undefined;
    const sound = this.cluster.nodes.filter((node) => {
      const { stopping, rests, exits } = this.#of(node);
      return !node.lost && !stopping && !rests && !exits.has(REMOVED) && may(node);
    });
    if (sound.length === 0) return undefined;
    this.#disksLeft -= 1;
    const node = random.pick(sound);
    node.lost = true;
    return node;
  }

  /** Undoes `spendDisk`, for a fault that found nothing to corrupt. */
  giveBack(node: SimNode): void {
    node.lost = false;
    this.#disksLeft += 1;
  }

  expectExit(node: SimNode, words: string): void {
    this.#of(node).exits.add(words);
  }

  /** Expects the node's next start to fail. */
  mustBeRefused(node: SimNode): void {
    this.#of(node).mustBeRefused = true;
  }

  /** Expects the node to report its replica of the group as corrupt at its next start. */
  mustBeDamaged(node: SimNode, group: number): void {
    this.#of(node).damaged.add(group);
  }

  /**
   * Expects the node to exit, because its disk has lost promises that it made to the peers in `heardBy`. Those peers must reject
   * it.
   */
  mustEnd(node: SimNode, heardBy: readonly SimNode[]): void {
    this.#forgetful.set(node, heardBy);
  }

  /** Returns the nodes that `mustEnd` expects to exit but that still run. Call it once all nodes can reach each other. */
  stillRunning(): readonly SimNode[] {
    return [...this.#forgetful]
      .filter(([node, heardBy]) => node.up && heardBy.some(({ lost }) => !lost))
      .map(([node]) => node);
  }

  /** Whether the node is running, and is neither starting nor stopping. */
  settled(node: SimNode): boolean {
    const { stopping, planned } = this.#of(node);
    return !stopping && !planned && node.transport?.live === true;
  }

  /**
   * Schedules a start of the node.
   * @param prepare runs just before the process starts
   */
  startIn(node: SimNode, delayMs: number, prepare?: () => void): void {
    const expectations = this.#of(node);
    if (expectations.planned || expectations.rests) return;
    expectations.planned = true;
    const { time } = this.cluster;
    time.at(time.nowMs + delayMs, () => {
      expectations.planned = false;
      expectations.stopping = false;
      if (node.up || expectations.rests) return;
      prepare?.();
      this.#start(node);
    });
  }

  stop(node: SimNode, backInMs: number): void {
    const expectations = this.#of(node);
    expectations.stopping = true;
    const { life } = node;
    const done = (): void => {
      expectations.stopping = false;
      if (node.life === life) this.startIn(node, backInMs);
    };
    node.stop().then(done, (error: unknown) => {
      this.fail('GracefulStop', `node ${node.id} could not stop: ${String(error)}`);
    });
  }

  /** Handles a process that exited by itself. */
  exited(node: SimNode, reason: string): void {
    const expectations = this.#of(node);
    const { exits, planned } = expectations;
    if (exits.has(REMOVED) && reason.includes(REMOVED)) {
      expectations.removals += 1;
      expectations.rests = expectations.removals >= STARTS_OF_REMOVED;
    }
    const expected = [...exits].some((words) => reason.includes(words));
    if (!expected && !node.lost)
      this.fail('NoSurprisingExit', `node ${node.id} ended itself: ${node.exitReason ?? reason}`);
    if (!planned && !node.lost) this.startIn(node, this.random.between(RESTART_MS_MIN, RESTART_MS_MAX));
  }

  /** Ends the fault phase, and starts every node that is able to run. */
  startAll(): void {
    this.over = true;
    for (const node of this.cluster.nodes) {
      node.disarm();
      // A write that was chosen for a power cut may still be in progress. Restart the node if that happens.
      node.onBoundary = () => this.startIn(node, 10);
      if (!node.lost && !node.up) this.startIn(node, 10);
    }
  }

  #start(node: SimNode): void {
    const expectations = this.#of(node);
    node.start().then(
      () => {
        if (node.up && expectations.mustBeRefused)
          this.fail('DamageIsNoticed', `node ${node.id} starts as if nothing were missing`);
        for (const group of node.up ? expectations.damaged : [])
          if (!node.damaged().has(group))
            this.fail('DamageIsNoticed', `node ${node.id} opens the broken log of group ${group}`);
        expectations.damaged.clear();
      },
      (error: unknown) => {
        const reason = error instanceof Error ? error.message : String(error);
        const expected = node.lost || [...expectations.exits].some((words) => reason.includes(words));
        if (!expected) this.fail('StartsAgain', `node ${node.id} does not start: ${describeError(error)}`);
        if (!node.lost) this.startIn(node, this.random.between(RESTART_MS_MIN, RESTART_MS_MAX));
      },
    );
  }

  #of(node: SimNode): Expectations {
    const found = this.#expectations.get(node);
    if (found === undefined) throw new Error(`nobody keeps node ${node.id}`);
    return found;
  }
}

const describeError = (error: unknown): string =>
  error instanceof Error ? (error.stack ?? error.message) : String(error);
