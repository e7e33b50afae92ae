/**
 * Adds and removes machines during a simulation: one joins as with `serve --join`, is decommissioned, or is permanently lost and
 * replaced. Requests go through the SDK over the faulty network, and are retried as their errors advise until they succeed.
 */

import type { RailkvClient } from '../../src/client/api.js';
import { RailkvError } from '../../src/proto/errors.js';
import { machinesMissing } from './as-requested.js';
import type { Cluster } from './cluster.js';
import { joinRequest } from './cluster.js';
import type { Keeper } from './keeper.js';
import type { OperatorWorld } from './operator.js';
import type { RequestRecord } from './request-record.js';
import type { SeededRandom } from './seeded-random.js';
import type { SimNode } from './sim-node.js';
import { pause } from './workload/until-done.js';

const ATTEMPT_MS = 5_000;
const AGAIN_MS = 300;
/** How long a machine may be unresponsive before it counts as disconnected, and as down. Both are short enough for a simulation. */
const SETTINGS = { disconnectedAfterMs: 2_000, downAfterMs: 6_000 };
/** The error reasons that are final. A request that fails for any other reason is retried. */
const FINAL: ReadonlySet<string> = new Set([
  'NOT_ENOUGH_NODES',
  'NODE_EXISTS',
  'NODE_REMOVED',
  'NODE_STATE_CONFLICT',
  'INVALID_REQUEST',
  'WRONG_CLUSTER',
  'ADDRESS_IN_USE',
]);

export class Machines {
  /** The machines that joined, in the order of joining. */
  readonly joined: SimNode[] = [];
  /** The machines whose data directories are permanently lost. */
  readonly dead = new Set<SimNode>();
  readonly #open = new Map<string, string>();
  #client: Promise<RailkvClient> | undefined;
  #lastId: number;

  constructor(
    private readonly cluster: Cluster,
    private readonly keeper: Keeper,
    private readonly world: OperatorWorld,
    readonly record: RequestRecord,
  ) {
    this.#lastId = cluster.nodes.length;
  }

  /** The unfinished operations, each with what it is waiting for. */
  get open(): readonly string[] {
    return [...this.#open].map(([what, waits]) => `${what}: ${waits}`);
  }

  /**
   * Adds a machine that has a new id and a zone of its own.
   * @param entered called when the placement group has registered the machine, before it has a data directory
   */
  async join(random: SeededRandom, entered: (node: string) => void = () => undefined): Promise<SimNode> {
    this.#lastId += 1;
    const nodeId = `n${this.#lastId}`;
    const what = `${nodeId} joins`;
    this.#open.set(what, 'nobody was asked yet');
    const node = await this.#enter(what, nodeId, random, entered);
    this.#open.delete(what);
    return node;
  }

  async #enter(
    what: string,
    nodeId: string,
    random: SeededRandom,
    entered: (node: string) => void,
  ): Promise<SimNode> {
    const { cluster, keeper } = this;
    const asked = joinRequest(nodeId);
    const enter = () =>
      this.#insist(what, (client) => client.operations.join('sim', asked, { timeoutMs: ATTEMPT_MS }));
    let { nodes } = await enter();
    if (random.chance(0.3)) {
      // Simulate a join that was interrupted before it created the data directory, and is repeated with the same join id.
      await pause(this.world, random.between(10, 3_000));
      ({ nodes } = await enter());
    }
    entered(nodeId);
    const node = cluster.machine(asked, nodes);
    keeper.adopt(node);
    cluster.nodes.push(node);
    await node.init();
    this.joined.push(node);
    keeper.made(node);
    return node;
  }

  /**
   * Decommissions a node. If too few nodes would remain, another machine joins first.
   * @param begun called when the placement driver has accepted the request
   */
  async decommission(
    node: SimNode,
    random: SeededRandom,
    begun: () => void,
    options: { readonly anotherFirst: boolean },
  ): Promise<void> {
    node.leaving = true;
    if (options.anotherFirst) await this.join(random);
    this.keeper.expectExit(node, REMOVED);
    const what = `${node.id} is decommissioned`;
    for (;;) {
      this.#open.set(what, 'nobody was asked yet');
      const refusal = await this.#insist(what, async (client) => {
        try {
          await client.operations.decommission(node.id, { timeoutMs: ATTEMPT_MS });
          return undefined;
        } catch (error) {
          if (error instanceof RailkvError && FINAL.has(error.reason)) return error;
          throw error;
        }
      });
      // NODE_REMOVED means that an earlier attempt was accepted, and its response was lost.
      if (refusal === undefined || refusal.reason === 'NODE_REMOVED') {
        this.#open.delete(what);
        begun();
        return;
      }
      if (refusal.reason !== 'NOT_ENOUGH_NODES') throw refusal;
      await this.join(random);
    }
  }

  /** Shortens the timeouts after which the placement driver treats an unresponsive machine as down. */
  async hurry(): Promise<void> {
    const what = 'silence soon counts as death';
    this.#client = undefined; // reconnect with current addresses, as each new CLI process does
    this.#open.set(what, 'nobody was asked yet');
    await this.#insist(what, (client) => client.operations.setSettings(SETTINGS, { timeoutMs: ATTEMPT_MS }));
    this.#open.delete(what);
  }

  /** Loses the machine permanently: its disk is wiped and it never restarts. */
  die(node: SimNode): void {
    if (node.up) node.kill('the machine is lost for good');
    node.disk.wipe();
    node.lost = true;
    this.dead.add(node);
    this.keeper.bury(node);
  }

  /** How many more machines the group with the most replicas needs. Machines that are lost or leaving do not count. */
  get missing(): number {
    return machinesMissing(this.cluster, this.record);
  }

  /** Adds the missing machines, as `railkv group why` advises. */
  async replaceDead(random: SeededRandom): Promise<void> {
    for (let left = this.missing; left > 0; left -= 1) await this.join(random);
  }

  async #insist<Answer>(what: string, ask: (client: RailkvClient) => Promise<Answer>): Promise<Answer> {
    for (;;) {
      try {
        this.#client ??= this.world.connect('operator');
        return await ask(await this.#client);
      } catch (error) {
        if (!(error instanceof RailkvError) || FINAL.has(error.reason)) throw error;
        this.#open.set(what, `${error.reason}: ${error.message}`);
      }
      await pause(this.world, AGAIN_MS);
    }
  }
}

/** Part of the exit reason of a node that was removed. */
export const REMOVED = 'was removed from its cluster';
