/**
 * An operator who sees only `railkv status`, and always takes the step of its first problem. The operator never learns which fault
 * was injected, but only whether a repair was possible.
 */
import { needsAttention } from '../../../src/health/problems.js';
import { askStatus } from '../../../src/health/status.js';
import { describeStep, NO_NODE_RESPONDS, type Step } from '../../../src/health/step.js';
import { RailkvError } from '../../../src/proto/errors.js';
import type { Cluster, SimNode } from '../cluster.js';
import { apply, planned, recoverDirectories, resumeSales } from '../recover.js';
import { connect } from '../split-world.js';
import { EPOCH_MS } from '../virtual-clock.js';
import { admit } from './newcomers.js';
import type { Site } from './site.js';

/** The time for which a node must have been unresponsive before it can be declared lost, with a margin. */
const DECLARED_AFTER_MS = 25_000;
/** The time in which the survivors notice that a node was turned off. */
const NOTICED_MS = 15_000;
/** The manual tells the operator to read a recovery plan before applying it. */
const READING_MS = 20_000;

/** A step cannot be taken as the status describes it. */
export class ImpossibleStep extends Error {}

export interface Witness {
  /** Called for each step that was taken. */
  took(step: Step, subject: string): void;
  /** Called before the operator gives these nodes up permanently. */
  givesUp(nodes: readonly SimNode[]): void;
}

export class Operator {
  /** The groups that the status has declared to be without data. The operator leaves them to a restore. */
  readonly written = new Set<number>();

  constructor(
    private readonly cluster: Cluster,
    private readonly site: Site,
    private readonly witness: Witness,
  ) {}

  /** Runs a new CLI process. @returns undefined if the status names no step */
  async advice(): Promise<{ readonly subject: string; readonly step: Step } | undefined> {
    const { cluster } = this;
    try {
      const client = await connect(cluster, 'operator');
      const asking = askStatus(client, {}, { wallMs: () => EPOCH_MS + cluster.time.nowMs });
      const { problems } = await cluster.finish(asking.finally(() => client.close()));
      const isOpen = (subject: string): boolean =>
        ![...this.written].some((group) => `${subject} `.startsWith(`group ${group} `));
      const first = problems.find((problem) => needsAttention(problem) && isOpen(problem.subject));
      return first?.step && { subject: `${first.kind} (${first.subject})`, step: first.step };
    } catch (error) {
      if (!(error instanceof RailkvError) || error.reason !== 'UNREACHABLE') throw error;
      return { subject: 'no node responds', step: NO_NODE_RESPONDS };
    }
  }

  /** Takes a step, or the first of its alternatives that is possible. @throws ImpossibleStep */
  async take(step: Step, subject: string): Promise<void> {
    const isDone = await this.#try(step).catch((error: unknown) => {
      if (!(error instanceof RailkvError || error instanceof ImpossibleStep)) throw error;
      throw new ImpossibleStep(`"${describeStep(step)}" failed: ${error.message}`);
    });
    if (isDone) return this.witness.took(step, subject);
    if (step.otherwise === undefined)
      throw new ImpossibleStep(`"${describeStep(step)}" is not possible, and has no alternative`);
    await this.take(step.otherwise, subject);
  }

  /** @returns whether the step was possible for at least one of its nodes */
  async #try(step: Step): Promise<boolean> {
    const { cluster, site } = this;
    const nodes = step.nodes.map((id) => cluster.node(id));
    const each = (repair: (node: SimNode) => boolean, among = nodes): boolean =>
      among.map(repair).includes(true);
    switch (step.action) {
      case 'wait':
        return true;
      case 'start': {
        // No status can tell a stopped node from one that nothing reaches, so the step covers both.
        const reached = nodes.find((node) => node.up && !site.isCutOff(node));
        if (reached !== undefined) throw new ImpossibleStep(`${reached.id} is running`);
        return each((node) => (node.up ? site.reconnect(node) : site.start(node)));
      }
      case 'reach-cluster':
        return each(
          (node) => (node.up ? site.repairRoute(node) : site.start(node)),
          cluster.nodes.filter(({ exitReason }) => exitReason === undefined),
        );
      case 'repair-disk':
        return each((node) => site.repairDisk(node));
      case 'free-space':
        return each((node) => site.freeSpace(node));
      case 'check-machine':
        return each((node) => site.checkMachine(node));
      case 'set-clock':
        return each((node) => site.setClock(node));
      case 'repair-route':
        return each((node) => site.repairRoute(node));
      case 'repair-network':
        return site.repairNetwork(step.nodes);
      case 'add-nodes':
        return await this.#addNodes(step.count);
      case 'declare-lost':
        return await this.#declareLost(nodes);
      case 'recover':
        return await this.#recover(nodes);
      case 'recover-directories':
        return await this.#recoverDirectories(nodes);
      case 'resume-sales':
        await resumeSales(cluster);
        return true;
      case 'restore':
        this.written.add(step.group);
        return true;
      default:
        throw new ImpossibleStep('no fault of this simulation needs that');
    }
  }

  async #addNodes(count: number): Promise<true> {
    const { cluster, site } = this;
    const client = await connect(cluster, 'operator');
    for (let left = count; left > 0; left -= 1) site.start(await admit(cluster, client, site.nextId()));
    await cluster.finish(client.close());
    return true;
  }

  #turnOff(nodes: readonly SimNode[]): void {
    this.witness.givesUp(nodes);
    for (const node of nodes) if (node.up) node.kill('the operator has turned it off');
  }

  async #declareLost(nodes: readonly SimNode[]): Promise<true> {
    const { cluster } = this;
    this.#turnOff(nodes);
    await cluster.run(DECLARED_AFTER_MS);
    const client = await connect(cluster, 'operator');
    for (const { id } of nodes)
      await cluster.finish(client.operations.decommission(id, { lost: true, timeoutMs: 20_000 }));
    await cluster.finish(client.close());
    return true;
  }

  async #recoverDirectories(lost: readonly SimNode[]): Promise<true> {
    const { cluster } = this;
    this.#turnOff(lost);
    const removed = cluster.nodes.filter(({ exitReason }) => exitReason !== undefined);
    await recoverDirectories(
      cluster,
      [...lost, ...removed].map(({ id }) => id),
    );
    return true;
  }

  async #recover(lost: readonly SimNode[]): Promise<true> {
    const { cluster } = this;
    this.#turnOff(lost);
    await cluster.run(NOTICED_MS);
    const ids = lost.map(({ id }) => id);
    const plan = await cluster.finish(planned(cluster, ids)).catch((refusal: Error) => {
      throw new ImpossibleStep(refusal.message);
    });
    if (plan.groups.length === 0) throw new ImpossibleStep('the plan finds nothing to recover');
    await cluster.run(READING_MS);
    await apply(cluster, plan);
    return true;
  }
}
