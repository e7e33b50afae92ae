/**
 * Assigns the pass numbers of one waiting room, in order of arrival, from one counter in the key-value store. Nothing is stored
 * per buyer, and all joins that are waiting in this process share one write. The counter counts down, because `decrement` is the
 * store's only atomic arithmetic.
 */
import type { CallOptions, KvApi } from '../../../client/index.js';
import { SharedCall } from '../shared-call.js';

const NUMBERS = 10 ** 14;
/**
 * The maximum number of buyers per room whose pass numbers this process remembers. A remembered buyer who joins again gets the
 * same number, so that repeated joins do not lengthen the queue.
 */
const REMEMBERED_MAX = 100_000;

export class PassNumbers {
  readonly #remembered = new Map<string, number | Promise<number>>();
  /** The number of joins that wait for the next write. */
  #waiting = 0;
  /** Takes a number for each waiting join, and returns the first. */
  readonly #batch = new SharedCall(async () => {
    const by = this.#waiting;
    this.#waiting = 0;
    const { value } = await this.kv.decrement(this.key, { ...this.call, by });
    this.#highest = Math.max(this.#highest, NUMBERS - value);
    return NUMBERS - value - by + 1;
  });
  #highest = 0;

  constructor(
    private readonly kv: Pick<KvApi, 'get' | 'compareAndSet' | 'decrement'>,
    private readonly key: string,
    private readonly call: CallOptions,
  ) {}

  /** The highest number that this process knows to have been given out. */
  get highest(): number {
    return this.#highest;
  }

  /**
   * Updates `highest` with a linearizable read, and creates the counter if the room is new. It advances a counter that has gone back.
   * @param skipped The number up to which passes count as given out.
   */
  async read(skipped: number): Promise<void> {
    const { kv, key, call } = this;
    const least = Math.max(skipped, this.#highest);
    const { value = '' } =
      (await kv.get(key, { ...call, read: 'linearizable' })) ??
      (await kv.compareAndSet(key, { expected: null, value: String(NUMBERS) }, call));
    const given = NUMBERS - Number.parseInt(Buffer.from(value).toString(), 10);
    // If a join or another process changes the counter first, the next read tries again.
    if (given < least) await kv.compareAndSet(key, { expected: value, value: String(NUMBERS - least) }, call);
    this.#highest = Math.max(this.#highest, least, given || 0);
  }

  async take(buyer: string): Promise<number> {
    const remembered = this.#remembered;
    const known = remembered.get(buyer);
    if (known !== undefined) return await known;
    // Forgetting all buyers at once costs each of them at most one more number.
    if (remembered.size >= REMEMBERED_MAX) remembered.clear();
    const position = this.#waiting;
    this.#waiting += 1;
    const taking = this.#batch.run().then((first) => first + position);
    remembered.set(buyer, taking);
    try {
      const number = await taking;
      remembered.set(buyer, number);
      return number;
    } catch (error) {
      remembered.delete(buyer);
      throw error;
    }
  }
}
