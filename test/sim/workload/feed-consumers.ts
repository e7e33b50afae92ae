/**
 * Consumers that keep copies of the plain keys and of the orders from the change feed. They stop at random moments, and resume from
 * their cursors in other clients. After CURSOR_EXPIRED they start again with an empty copy.
 * - NoItemGoesBack: an item never arrives with a lower revision than before, or with the same revision and another content.
 * - FeedIsComplete: after the faults, each copy becomes equal to the store.
 * - KeysExpireOnTime: after the last command, the keys that are due disappear.
 */
import type { RailkvClient } from '../../../src/client/api.js';
import type { ChangeBatch, FeedOptions } from '../../../src/client/feed/feed-types.js';
import type { KvPair } from '../../../src/client/kv/kv-types.js';
import type { ListedOrder } from '../../../src/client/staff/staff-api.js';
import type { RunKey } from '../../../src/client/types/ticket-types.js';
import { RailkvError } from '../../../src/proto/errors.js';
import { isServiceKey } from '../../../src/proto/keys.js';
import { TTL_MS_MIN } from '../../../src/proto/kv-txn.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { TAGS_PREFIX } from './key-users.js';
import { runScope } from './operation.js';
import { runs } from './timetable.js';
import { pause } from './until-done.js';

const OPTIONS = { timeoutMs: 3_000 };
const LINEARIZABLE = { ...OPTIONS, read: 'linearizable' } as const;
/** It allows for a waiting read on a node that has vanished, and then for the search for new lines. */
const SETTLES_WITHIN_MS = 40_000;

interface Item {
  readonly name: string;
  readonly revision: number;
  /** Undefined for a deleted key. */
  readonly content: string | undefined;
}

type Copy = Map<string, Item>;

const orderItem = ({ buyer, reference, state, tickets, money }: ListedOrder, revision = 0): Item => ({
  name: `${reference} of ${buyer}`,
  revision,
  content: JSON.stringify([state, money?.state, tickets.map((each) => [each.state, each.coach, each.seat])]),
});

export class FeedConsumers {
  readonly #keys: Copy = new Map();
  readonly #orders: Copy = new Map();
  readonly #runs = new Map<string, RunKey>(runs().map((run) => [runScope(run), run]));
  readonly #subscriptions = new Set<AbortController>();
  readonly #prefix: string;
  done = false;

  /** @param laterRuns runs that are published before the other clients finish, and whose orders the feed must deliver too */
  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
    laterRuns: readonly RunKey[],
  ) {
    for (const run of laterRuns) this.#runs.set(runScope(run), run);
    this.#prefix = random.pick(['', TAGS_PREFIX]);
  }

  /** @param isIdle whether all other clients have finished */
  start(isIdle: () => boolean): void {
    void this.#consume(
      this.#keys,
      ({ kv }, options) => kv.watch({ prefix: this.#prefix, ...options }),
      ({ key, revision, deleted, text }) => ({ name: key, revision, content: deleted ? undefined : text }),
    );
    void this.#consume(
      this.#orders,
      ({ staff }, options) => staff.changes(options),
      ({ order, revision }) => {
        this.#runs.set(runScope(order.run), order.run);
        return orderItem(order, revision);
      },
    );
    void this.#audit(isIdle);
  }

  async #consume<Change>(
    copy: Copy,
    open: (client: RailkvClient, options: FeedOptions) => AsyncIterable<ChangeBatch<Change>>,
    itemOf: (change: Change) => Item,
  ): Promise<void> {
    const { world, random } = this;
    const stopChance = random.pick([0.02, 0.1, 0.4]);
    let cursor: string | undefined;
    while (!this.done) {
      // A new client has no session, so only the cursor keeps it from reading an older state.
      const client = await world.connect('consumer');
      const stop = new AbortController();
      this.#subscriptions.add(stop);
      let pauseMs = random.chance(0.1) ? random.between(1, 3_000) : 0;
      try {
        if (this.done) return;
        for await (const batch of open(client, {
          ...OPTIONS,
          signal: stop.signal,
          ...(cursor && { cursor }),
        })) {
          for (const change of batch.changes) this.#store(copy, itemOf(change));
          cursor = batch.cursor;
          if (world.calm) continue;
          if (random.chance(stopChance)) break;
          if (random.chance(0.3)) await pause(world, random.between(1, 300));
        }
      } catch (error) {
        if (stop.signal.aborted) return;
        if (!(error instanceof RailkvError) || ['INTERNAL', 'INVALID_REQUEST'].includes(error.reason))
          throw error;
        pauseMs = 500;
        if (error.reason === 'CURSOR_EXPIRED') {
          cursor = undefined;
          copy.clear();
        }
      } finally {
        this.#subscriptions.delete(stop);
        await client.close();
      }
      await pause(world, pauseMs);
    }
  }

  #store(copy: Copy, item: Item): void {
    const known = copy.get(item.name) ?? item;
    if (
      item.revision < known.revision ||
      (item.revision === known.revision && item.content !== known.content)
    )
      this.world.fail(
        'NoItemGoesBack',
        `the feed delivered ${JSON.stringify(item)} after ${JSON.stringify(known)}`,
      );
    copy.set(item.name, item);
  }

  async #audit(isIdle: () => boolean): Promise<void> {
    const { world } = this;
    while (!isIdle()) await pause(world, 250);
    const client = await world.connect('auditor');
    // A key that was written while the clocks were ahead expires later than this.
    const dueMs = world.wallMs + TTL_MS_MIN;
    await this.#eventually('KeysExpireOnTime', async () => {
      const due = (await scan(client, TAGS_PREFIX)).find(({ expiresMs = Infinity }) => expiresMs <= dueMs);
      return due && `${due.key} was due at ${due.expiresMs}, and still exists at ${world.wallMs}`;
    });
    await this.#eventually('FeedIsComplete', () => this.#keyDifference(client));
    for (const run of this.#runs.values())
      await this.#eventually('FeedIsComplete', () => this.#orderDifference(client, run));
    this.done = true;
    for (const stop of this.#subscriptions) stop.abort();
  }

  /** A read that fails is repeated without a limit, because `Liveness` judges the cluster's availability. */
  async #eventually(property: string, problem: () => Promise<string | undefined>): Promise<void> {
    const { world } = this;
    for (let endMs: number | undefined; ; await pause(world, 1_000)) {
      try {
        const found = await problem();
        if (found === undefined) return;
        endMs ??= world.nowMs + SETTLES_WITHIN_MS;
        if (world.nowMs <= endMs) continue;
        world.fail(property, found);
      } catch (error) {
        if (!(error instanceof RailkvError)) throw error;
        if (error.reason === 'RUN_RETIRED') return;
      }
    }
  }

  async #keyDifference(client: RailkvClient): Promise<string | undefined> {
    const stored = new Map((await scan(client, this.#prefix)).map((pair) => [pair.key, pair]));
    for (const key of new Set([...stored.keys(), ...this.#keys.keys()])) {
      const [pair, item] = [stored.get(key), this.#keys.get(key)];
      if (pair?.text !== item?.content || (pair !== undefined && pair.revision !== item?.revision))
        return `${key} is ${pair?.text} at revision ${pair?.revision}, but the consumer has ${JSON.stringify(item)}`;
    }
    return undefined;
  }

  /** The copy may have more orders than the store, because the feed does not report their removal. */
  async #orderDifference({ staff }: RailkvClient, run: RunKey): Promise<string | undefined> {
    for await (const order of staff.orders(run, LINEARIZABLE)) {
      const { name, content } = orderItem(order);
      const copied = this.#orders.get(name)?.content;
      if (copied !== content) return `order ${name} is ${content}, but the consumer has ${copied}`;
    }
    return undefined;
  }
}

async function scan({ kv }: RailkvClient, prefix: string): Promise<KvPair[]> {
  const pairs: KvPair[] = [];
  for await (const pair of kv.scan({ prefix, ...LINEARIZABLE }))
    if (!isServiceKey(pair.key)) pairs.push(pair);
  return pairs;
}
