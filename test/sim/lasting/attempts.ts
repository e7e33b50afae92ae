/** Finds the truth about a cluster by buying and writing in each group but group 0. */
import type { RailkvClient } from '../../../src/client/index.js';
import { RailkvError } from '../../../src/proto/errors.js';
import { KEYS, SALES_CALLS } from '../../../src/proto/services.js';
import { SimClientTransport } from '../client-transport.js';
import type { Cluster, SimNode } from '../cluster.js';

export const KEY_GROUP = 1;
const TIMEOUT_MS = 10_000;
const DATE = '2026-12-02';

export class Attempts {
  #count = 0;
  /** The last failure in each group. */
  readonly failures = new Map<number, string>();

  /** @param lines the line of each ticket group. Its only train has the name of the line. */
  constructor(
    private readonly cluster: Cluster,
    private readonly client: RailkvClient,
    private readonly lines: ReadonlyMap<number, string>,
  ) {}

  get groups(): number[] {
    return [KEY_GROUP, ...this.lines.keys()];
  }

  /** @returns how long one write through the SDK took, or infinity if it failed */
  sdk(group: number, timeoutMs = TIMEOUT_MS): Promise<number> {
    return this.#timed(group, (id, line) => {
      if (line === undefined) return this.client.kv.put(id, 'x', { timeoutMs });
      const run = { line, train: line, date: DATE };
      const offer = { run, from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
      return this.client.tickets.buy({ offer, class: 'second', passengers: [id], timeoutMs });
    });
  }

  /** Like `sdk`, but with a typed call to one node. */
  typed(group: number, { address }: SimNode): Promise<number> {
    const transport = new SimClientTransport(this.cluster);
    const attempt = { metadata: { caller: 'typed' }, timeoutMs: 3_000 };
    return this.#timed(group, (id, line) => {
      if (line === undefined)
        return transport.unary(address, KEYS.put, { key: id, text: 'x', requestId: id }, attempt);
      const journey = { train: line, date: DATE, fromStation: 'VNP', toStation: 'AOH', seatClass: 'second' };
      return transport.unary(
        address,
        SALES_CALLS.buy,
        { ...journey, passengers: [{ passengerId: id }], requestId: id },
        attempt,
      );
    });
  }

  /** Returns the groups in which one of two attempts succeeds. The second is patient, because a slow voter still counts. */
  async selling(groups: readonly number[] = this.groups): Promise<number[]> {
    const sells = async (group: number): Promise<boolean> =>
      Number.isFinite(await this.sdk(group)) || Number.isFinite(await this.sdk(group, 3 * TIMEOUT_MS));
    const results = await this.cluster.finish(Promise.all(groups.map(sells)));
    return groups.filter((_, at) => results[at]);
  }

  /** Returns the median of three attempts in a row. */
  async medianMs(attempt: () => Promise<number>): Promise<number> {
    const times = [await attempt(), await attempt(), await attempt()];
    return times.sort((a, b) => a - b)[1] ?? 0;
  }

  async #timed(
    group: number,
    write: (id: string, line: string | undefined) => Promise<unknown>,
  ): Promise<number> {
    this.#count += 1;
    const startMs = this.cluster.time.nowMs;
    try {
      await write(`attempt-${this.#count}`, this.lines.get(group));
      return this.cluster.time.nowMs - startMs;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      this.failures.set(group, `${error.reason}: ${error.message}`);
      return Number.POSITIVE_INFINITY;
    }
  }
}
