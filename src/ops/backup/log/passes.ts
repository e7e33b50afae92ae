/** Calls Admin.Mark on all nodes, and follows the changes of the cluster's nodes. */
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import type { pb } from '../../../proto/index.js';
import { Pass, whyUnconfirmed } from './cut.js';

const MARK_TIMEOUT_MS = 2_000;

export class Passes {
  /** The nodes that each node listed in its last response. */
  readonly #listed = new Map<string, readonly string[]>();
  nodes: readonly string[] = [];

  constructor(private readonly client: RailkvClient) {}

  /** Runs the two passes of a cut, one strictly after the other (C1). Each waits only for the nodes that it needs. */
  async two(request: pb.MarkRequest.$Properties): Promise<readonly [first: Pass, second: Pass]> {
    const first = await this.first(request);
    const second = await this.one(
      { replicas: true, resume: request.pause ?? false },
      (pass) =>
        whyUnconfirmed(first.table, pass) === undefined ||
        [...first.nodes].every((node) => pass.nodes.has(node)),
    );
    return [first, second];
  }

  first(request: pb.MarkRequest.$Properties): Promise<Pass> {
    return this.one(
      { ...request, replicas: true, table: true },
      (pass) => whyUnconfirmed(pass.table, pass) === undefined,
    );
  }

  /**
   * Resolves when `isEnough` holds or all calls have ended. Later responses are not added to the pass.
   * @throws RailkvError if no node responds
   */
  async one(
    request: pb.MarkRequest.$Properties,
    isEnough: (pass: Pass) => boolean = () => false,
  ): Promise<Pass> {
    const nodes = await this.#currentNodes();
    const pass = new Pass();
    let failure: RailkvError | undefined;
    let isOver = false;
    await new Promise((resolve, reject) => {
      const calls = nodes.map(async (node) => {
        try {
          const response = await this.client.cluster.mark(node, request, { timeoutMs: MARK_TIMEOUT_MS });
          this.#listed.set(node, response.nodes);
          if (isOver) return;
          pass.add(node, response);
          isOver = isEnough(pass);
          if (isOver) resolve(undefined);
        } catch (error) {
          if (!(error instanceof RailkvError)) throw error;
          this.#listed.delete(node);
          if (failure?.retry !== 'never') failure = error;
        }
      });
      Promise.all(calls).then(resolve, reject);
    });
    if (failure !== undefined && pass.nodes.size === 0) throw failure;
    return pass;
  }

  async #currentNodes(): Promise<readonly string[]> {
    const nodes = new Set(this.nodes.flatMap((node) => this.#listed.get(node) ?? []));
    if (nodes.size === 0) for (const { nodeId } of await this.client.cluster.nodes()) nodes.add(nodeId);
    this.nodes = [...nodes];
    return this.nodes;
  }
}
