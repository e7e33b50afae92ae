/**
 * Applications that use transactions, expiry and locks. `KvBooks` and `History` judge their commands against the log. This workload
 * judges what the SDK promises:
 * - TransfersKeepTotal: the accounts of a tag always add up to 0.
 * - RevisionsRise: a lock's token is higher than that of every earlier holder.
 * - FormerHolderIsFenced: once a lock has a new holder, a former one can neither write nor release it.
 * - PrefixIsDeleted: after `deletePrefix`, no key is left whose put was acknowledged before it.
 */
import type { RailkvClient } from '../../../src/client/api.js';
import type {
  KvCondition,
  KvLock,
  KvOperation,
  KvTransaction,
  KvTxnResult,
} from '../../../src/client/kv/kv-types.js';
import { TTL_MS_MIN, tagOf } from '../../../src/proto/kv-txn.js';
import { crash } from '../connect-over.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import type { Recorder } from './recorder.js';
import { attempt, pause } from './until-done.js';

export const TAGS_PREFIX = 't/';
const TAGS: readonly string[] = ['a', 'b', 'c'].map((name) => `${TAGS_PREFIX}{${name}}`);
const DRAFTS_PREFIX = `${TAGS_PREFIX}drafts/`;
/** The keys at which groups may be split: before each tag, and within the prefix that is deleted. */
export const SPLIT_KEYS: readonly string[] = [...TAGS, `${DRAFTS_PREFIX}4`, `${DRAFTS_PREFIX}7`];

const OPTIONS = { timeoutMs: 3_000 };
const ACCOUNTS = [0, 1, 2];
const OVERDRAFT = 5;
const ITEMS = 3;

export class KeyUsers {
  #winding = false;
  #requests = 0;
  /** The acquired locks of each tag. */
  readonly #locks = new Map<string, KvLock[]>(TAGS.map((tag) => [tag, []]));
  /** The last revision that a result has shown for each key, so that some conditions on revisions hold. */
  readonly #revisions = new Map<string, number>();
  /** Keys that are written once and deleted at most once, so that no later write hides a change that the feed has lost. */
  readonly #notes: string[] = [];
  done = false;

  constructor(
    private readonly world: World,
    private readonly recorder: Recorder,
    private readonly random: SeededRandom,
  ) {}

  start(): void {
    const users = [
      ...[1, 2].map((number) => this.#write(`writer${number}`)),
      ...[1, 2, 3, 4].map((number) => this.#compete(`holder${number}`)),
      this.#competeWithoutQueue('outsider'),
      this.#deletePrefixes('cleaner'),
    ];
    void Promise.all(users).then(() => {
      this.done = true;
    });
  }

  wind(): void {
    this.#winding = true;
  }

  // --- transactions ---

  async #write(name: string): Promise<void> {
    const { world, random } = this;
    const client = await world.connect(name);
    const thinkMsMax = random.pick([400, 1_000]);
    while (!this.#winding) {
      const tag = random.pick(TAGS);
      // A burst changes keys while the consumers that its first write has woken are between two pages.
      for (let left = random.between(1, 3); left > 0; left -= 1)
        await Promise.all([
          random.chance(0.5)
            ? this.#transfer(client, name, tag)
            : this.#send(client, name, this.#drawTxn(tag)),
          this.#writeNote(client, name, tag),
        ]);
      await pause(world, random.between(1, thinkMsMax));
    }
  }

  /** The credit comes first, so that a debit below the floor has something to undo. */
  async #transfer(client: RailkvClient, name: string, tag: string): Promise<void> {
    const keys = this.random.shuffled(ACCOUNTS).map((account) => `${tag}/account${account}`);
    const [to = '', from = '', other = ''] = keys;
    const by = this.random.between(1, 2 * OVERDRAFT);
    const result = await this.#send(client, name, {
      success: [
        { op: 'add', key: to, by },
        { op: 'add', key: from, by: -by, floor: -OVERDRAFT },
        { op: 'get', key: other },
      ],
    });
    const balances = result?.results.map(({ text }) => Number(text)) ?? [];
    if (balances.reduce((sum, balance) => sum + balance, 0) !== 0)
      this.world.fail('TransfersKeepTotal', `the accounts of ${tag} hold ${balances.join(', ')}`);
  }

  /** The counter changes so often that a lagging replica has an older value of it, and it comes last in a pass over its tag. */
  #writeNote(client: RailkvClient, name: string, tag: string): Promise<unknown> {
    const note = this.#drawNote(tag);
    return this.#send(client, name, { success: [note, { op: 'add', key: `${tagOf(note.key)}/writes` }] });
  }

  #drawNote(tag: string): KvOperation {
    const { random } = this;
    const old = random.chance(0.3) ? this.#notes.shift() : undefined;
    if (old !== undefined) return { op: 'delete', key: old };
    const key = `${tag}/${random.uint32()}`;
    this.#notes.push(key);
    return { op: 'put', key, value: 'note', ...(random.chance(0.2) && { ttlMs: TTL_MS_MIN }) };
  }

  #drawTxn(tag: string): KvTransaction {
    const { random } = this;
    const some = <Item>(least: number, draw: (key: string, value: string) => Item): Item[] =>
      Array.from({ length: random.between(least, least + 2) }, () =>
        draw(`${tag}/item${random.between(1, ITEMS)}`, random.pick(['1', '2', '10', 'text'])),
      );
    const condition = (key: string, value: string): KvCondition => ({
      key,
      operator: random.pick(['=', '!=', '<', '>'] as const),
      ...(random.chance(0.5) ? { value } : { revision: this.#revisions.get(key) ?? 0 }),
    });
    const operation = (key: string, value: string): KvOperation => {
      const ttl = random.chance(0.6) ? { ttlMs: TTL_MS_MIN } : {};
      return random.pick<KvOperation>([
        { op: 'get', key },
        { op: 'put', key, value, ...ttl },
        { op: 'delete', key },
        { op: 'add', key, ceiling: 10, ...ttl },
        { op: 'renew', key, ttlMs: TTL_MS_MIN },
      ]);
    };
    return { conditions: some(0, condition), success: some(1, operation), failure: some(0, operation) };
  }

  /** @returns undefined if the transaction was rejected, or if its outcome is unknown */
  async #send(client: RailkvClient, name: string, txn: KvTransaction): Promise<KvTxnResult | undefined> {
    this.#requests += 1;
    const requestId = `txn-${this.#requests}`;
    const key = (txn.conditions?.[0] ?? txn.success?.[0])?.key ?? '';
    const { detail } = await this.recorder.run(
      name,
      { type: 'txn', key, requestId, fresh: true },
      async () => ({
        txn: await client.kv.txn(txn, { requestId, ...OPTIONS }),
      }),
    );
    const operations = detail.txn?.succeeded ? txn.success : txn.failure;
    for (const [at, { revision }] of detail.txn?.results.entries() ?? [])
      this.#revisions.set(operations?.[at]?.key ?? '', revision);
    return detail.txn;
  }

  /** Writes drafts and deletes their prefix. It sometimes breaks a lock in the same way, which then passes to its first waiter. */
  async #deletePrefixes(name: string): Promise<void> {
    const { world, random } = this;
    const client = await world.connect(name);
    const { kv } = client;
    const written = new Set<string>();
    for (; !this.#winding; await pause(world, random.between(200, 1_500))) {
      const puts = Array.from({ length: random.between(1, 6) }, async () => {
        const key = `${DRAFTS_PREFIX}${random.between(1, 9)}-${random.uint32()}`;
        const ttl = random.chance(0.2) && { ttlMs: TTL_MS_MIN };
        if (await this.#send(client, name, { success: [{ op: 'put', key, value: 'draft', ...ttl }] }))
          written.add(key);
      });
      await Promise.all(puts);
      if (random.chance(0.1)) await attempt(kv.deletePrefix(`${this.#drawLockTag()}/lock`, OPTIONS));
      if ((await attempt(kv.deletePrefix(DRAFTS_PREFIX, OPTIONS))) === undefined) continue;
      const left = await attempt(Array.fromAsync(kv.scan({ prefix: DRAFTS_PREFIX, ...OPTIONS })));
      for (const { key } of left ?? [])
        if (written.has(key)) world.fail('PrefixIsDeleted', `${key} exists after its prefix was deleted`);
    }
  }

  // --- locks ---

  async #compete(name: string): Promise<void> {
    const { world, random } = this;
    let client = await world.connect(name);
    for (; !this.#winding; await pause(world, random.between(100, 800))) {
      const tag = this.#drawLockTag();
      const locks = this.#locks.get(tag) ?? [];
      const former = [...locks];
      const waitMs = random.pick([0, 500, 2_000, 8_000]);
      const acquiring = attempt(client.kv.lock(`${tag}/lock`, { ttlMs: TTL_MS_MIN, waitMs, ...OPTIONS }));
      if (random.chance(0.1)) {
        // The waiter crashes or closes its client, perhaps just as the lock passes to it.
        await pause(world, random.between(1, 500));
        await (random.chance(0.5) ? crash(client) : client.close());
        await acquiring;
        client = await world.connect(name);
        continue;
      }
      const lock = await acquiring;
      if (lock === undefined) continue;
      locks.push(lock);
      for (const { token } of former)
        if (token >= lock.token)
          world.fail('RevisionsRise', `${lock.key} got the token ${lock.token} after ${token}`);
      const write = async ({ fence }: KvLock): Promise<boolean | undefined> =>
        (
          await this.#send(client, name, {
            conditions: [fence],
            success: [{ op: 'add', key: `${tag}/fenced` }],
          })
        )?.succeeded;
      const stale = former.at(-1);
      if (
        stale !== undefined &&
        (await (random.chance(0.5) ? write(stale) : attempt(stale.release(OPTIONS))))
      )
        world.fail(
          'FormerHolderIsFenced',
          `the token ${stale.token} of ${lock.key} was accepted after ${lock.token}`,
        );
      await pause(world, random.pick([50, 300, TTL_MS_MIN / 2]));
      await write(lock);
      if (random.chance(0.85)) await attempt(lock.release(OPTIONS));
      else {
        // The holder crashes, so its lock has to expire.
        await crash(client);
        client = await world.connect(name);
      }
    }
  }

  /** Most users want the same lock, so that its queue has several waiters. */
  #drawLockTag(): string {
    return TAGS[this.random.chance(0.8) ? 1 : 2] ?? '';
  }

  /** Takes and releases locks as an HTTP caller does. */
  async #competeWithoutQueue(name: string): Promise<void> {
    const { world, random } = this;
    const client = await world.connect(name);
    for (; !this.#winding; await pause(world, random.between(200, 1_500))) {
      const key = `${this.#drawLockTag()}/lock`;
      const taken = await this.#send(client, name, {
        conditions: [{ key, revision: 0 }],
        success: [{ op: 'put', key, value: name, ttlMs: TTL_MS_MIN }],
      });
      if (!taken?.succeeded) continue;
      await pause(world, random.between(50, 1_000));
      await this.#send(client, name, {
        conditions: [{ key, revision: taken.revision }],
        success: [{ op: 'delete', key }],
      });
    }
  }
}
