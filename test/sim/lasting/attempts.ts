/** Finds the truth about a cluster by buying and writing in each group but group 0. */
import type { Order, RailkvClient } from '../../../src/client/index.js';
import { RailkvError } from '../../../src/proto/errors.js';
import { KEYS, SALES_CALLS } from '../../../src/proto/services.js';
import { SimClientTransport } from '../client-transport.js';
import { Cluster, type ClusterOptions, type SimNode } from '../cluster.js';
import { lineEntry, publish, RUN } from '../sample-commands.js';
import { connect } from '../split-world.js';

export const KEY_GROUP = 1;
const TIMEOUT_MS = 10_000;
const DATE = '2026-12-02';

const LINES = ['east', 'west'];

/**
 * Starts a cluster that sells one train on each of two lines.
 * @param started gets the cluster as soon as it exists
 */
export async function openForSale(
  options: ClusterOptions,
  rows: number,
  started: (cluster: Cluster) => void,
): Promise<{ readonly client: RailkvClient; readonly attempts: Attempts }> {
  const cluster = await Cluster.start({
    ...options,
    limits: { lowDiskBytes: 0, logKeepEntries: 2, checkpointAgeMs: 2_000, checkpointLogBytes: 512 },
    storeLimits: { spaceScale: 1 / 64 },
  });
  started(cluster);
  cluster.network.silentDeaths = 0.5;
  const groups = await cluster.registerLines(LINES.map((line) => lineEntry(line)));
  const lines = new Map(groups.map((group, at) => [group, LINES[at] ?? '']));
  for (const [group, line] of lines)
    await cluster.execute(group, publish(cluster.time.nowMs, { ...RUN, line, train: line }, rows));
  const client = await connect(cluster, 'operator');
  const attempts = new Attempts(cluster, client, lines);
  await attempts.selling();
  return { client, attempts };
}

export function ifRailkv(error: unknown): undefined {
  if (!(error instanceof RailkvError)) throw error;
  return undefined;
}

const seatOf = ({ tickets }: Order): string => tickets.map(({ coach, seat }) => `${coach}-${seat}`).join();

export class Attempts {
  #count = 0;
  /** The keys and the orders that the SDK has acknowledged. */
  readonly #keys: string[] = [];
  readonly #orders: { readonly group: number; readonly order: Order }[] = [];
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
    return this.#timed(group, async (id, line) => {
      if (line === undefined) {
        await this.client.kv.put(id, 'x', { timeoutMs });
        this.#keys.push(id);
        return;
      }
      const run = { line, train: line, date: DATE };
      const offer = { run, from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
      const order = await this.client.tickets.buy({ offer, class: 'second', passengers: [id], timeoutMs });
      this.#orders.push({ group, order });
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

  /** Counts the acknowledged writes that a group has lost, and finds a seat that two of its remaining orders have. */
  async readBack(
    group: number,
    { kv, tickets }: RailkvClient,
  ): Promise<{ lost: number; soldTwice?: string | undefined }> {
    const call = { read: 'linearizable', timeoutMs: 6 * TIMEOUT_MS } as const;
    if (group === KEY_GROUP) {
      const values = await this.cluster.finish(Promise.all(this.#keys.map((key) => kv.get(key, call))));
      return { lost: values.filter((value) => value === undefined).length };
    }
    const read = (order: Order): Promise<string[]> =>
      tickets.order(order.reference, call).then(
        (found) => (seatOf(found) === seatOf(order) ? [seatOf(order)] : []),
        (error: RailkvError) => (error.reason === 'ORDER_NOT_FOUND' ? [] : Promise.reject(error)),
      );
    const sold = this.#orders.filter((each) => each.group === group);
    const seats = (await this.cluster.finish(Promise.all(sold.map(({ order }) => read(order))))).flat();
    return {
      lost: sold.length - seats.length,
      soldTwice: seats.find((seat, at) => seats.indexOf(seat) < at),
    };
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
