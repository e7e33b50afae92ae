/** The writes that the callers of `repeats.ts` make, and what they remember of each. */
import { makeOrderId, makeTimedId } from '../../../src/client/delivery/request-id.js';
import type { CommandOptions, Order, RailkvClient, RunKey } from '../../../src/client/index.js';
import type { SeededRandom } from '../seeded-random.js';
import { runOf, TRAINS } from '../split-world.js';

export const RUNS: readonly RunKey[] = TRAINS.flatMap((train) =>
  ['2026-12-10', '2026-12-11'].map((date) => runOf(train, date)),
);
export const COUNTERS = [...'acegikmo'];

export interface Write {
  readonly id: string;
  readonly kind: string;
  /** Whether the id is one that the SDK generates, so that a late repeat may be refused as expired. */
  readonly isGenerated: boolean;
  /** The key that the write raises by one, if it does. */
  readonly counter?: string;
  /** Returns a text that would differ if the write ran again. @param isOther sends other arguments with the same id */
  send(client: RailkvClient, options: CommandOptions, isOther: boolean): Promise<string>;
  /** Returns `done`, `refused` or `never`. */
  settle(client: RailkvClient): Promise<string>;
}

const HOUR_MS = 3_600_000;
const describe = ({ reference, createdMs }: Order): string => `${reference} of ${createdMs}`;

export class Writes {
  #count = 0;
  /** The orders that the callers have heard of. Steps on them may be refused, which is a result too. */
  readonly #orders: Order[] = [];

  constructor(private readonly random: SeededRandom) {}

  next(wallMs: number): Write {
    const { random } = this;
    this.#count += 1;
    const id = `own-${this.#count}`;
    const draw = random.next();
    if (draw < 0.05) return add(makeTimedId(random, wallMs + 70_000), `g${this.#count}`, true);
    if (draw < 0.1) return this.#hold(makeOrderId(random, wallMs + 70_000), true);
    if (draw < 0.3) return add(id, random.pick(COUNTERS), false);
    if (draw < 0.4) return put(id, `${random.pick(COUNTERS)}/text`);
    return draw < 0.65 || this.#orders.length === 0 ? this.#hold(id, false) : this.#step(id);
  }

  #hold(id: string, isGenerated: boolean): Write {
    const run = this.random.pick(RUNS);
    const offer = { run, from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
    const holdMs = this.random.pick([1_000, HOUR_MS, 20 * HOUR_MS]);
    const reference = `${run.line}/${run.train}/${run.date}/${id}`;
    return {
      id,
      kind: 'hold',
      isGenerated,
      send: async ({ tickets }, options, isOther) => {
        const passengers = [isOther ? `other-${id}` : id];
        const order = await tickets.hold({ offer, class: 'second', passengers, holdMs, ...options });
        this.#orders.push(order);
        return describe(order);
      },
      settle: async ({ tickets }) => (await tickets.settle(reference)).outcome,
    };
  }

  #step(id: string): Write {
    const { reference, orderId } = this.random.pick(this.#orders.slice(-20));
    const kind = this.random.pick(['confirm', 'confirm', 'cancel', 'refund'] as const);
    return {
      id,
      kind,
      isGenerated: false,
      send: async ({ tickets }, options, isOther) =>
        (await tickets[kind](isOther ? `${reference}x` : reference, options)).reference,
      settle: async ({ tickets }) => (await tickets.settle(reference.slice(0, -orderId.length) + id)).outcome,
    };
  }
}

const add = (id: string, counter: string, isGenerated: boolean): Write => ({
  id,
  kind: 'add',
  isGenerated,
  counter,
  send: async ({ kv }, options, isOther) =>
    String((await kv.add(counter, { by: isOther ? 2 : 1, ...options })).value),
  settle: async ({ kv }) => (await kv.settle(counter, id)).outcome,
});

const put = (id: string, key: string): Write => ({
  id,
  kind: 'put',
  isGenerated: false,
  send: async ({ kv }, options, isOther) => String((await kv.put(key, isOther ? '' : id, options)).revision),
  settle: async ({ kv }) => (await kv.settle(key, id)).outcome,
});
