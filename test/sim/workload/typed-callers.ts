/**
 * Programs without the SDK. They send each typed call to a random node, and repeat it with the same request id at another one.
 * - TypedCallsRunOnce: a counter rises by one for each request id, and a repeated purchase returns the first order.
 * - TypedReadsAreCurrent: a read at any node shows the caller's last acknowledged write.
 */
import type { ClientTransport } from '../../../src/client/client-transport.js';
import { KEYS, type Method, SALES_CALLS } from '../../../src/proto/services.js';
import { CLUSTER_NAME } from '../client-transport.js';
import { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { CancellingCaller } from './cancelling-caller.js';
import { hotKey } from './plain-keys.js';
import { CLASS, DATES, LINES, planOf, stationOf } from './timetable.js';
import { pause, untilCertain, untilDone } from './until-done.js';

const CALLER = 'typed';
/** The manual promises that a result is stored for this long, by the nodes' clocks. */
const RESULT_KEPT_MS = 14 * 60_000;
const ADDITIONS_PER_KEY = 5;
/** No other workload uses this run, because the search for a linearization needs every call on a run in its history. */
const RUN = { line: LINES[0]!, train: 'T1', date: DATES[0] };

export class TypedCallers {
  readonly #transport: ClientTransport;
  #winding = false;
  #ids = 0;
  done = false;

  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
  ) {
    this.#transport = world.transport();
  }

  start(): void {
    const repeat = async (step: () => Promise<void>, random = this.random): Promise<void> => {
      for (; !this.#winding; await pause(this.world, random.between(1, 500))) await step();
    };
    // The notification service would have no contact for this buyer.
    const buying = this.world.services ? undefined : this.#publish().then(() => repeat(() => this.#buy()));
    const random = new SeededRandom(this.world.seed ^ 0xca9ce1);
    const exists = async (key: string): Promise<boolean> =>
      (await this.#call(KEYS.get, { key }, random))?.found === true;
    const cancelling = new CancellingCaller(this.world, random, exists);
    void Promise.all([
      repeat(() => this.#count()),
      buying,
      repeat(() => cancelling.putAndCancel(), random),
    ]).then(() => {
      this.done = true;
    });
  }

  wind(): void {
    this.#winding = true;
  }

  #newId(): string {
    this.#ids += 1;
    return `typed-${this.#ids}`;
  }

  /** @returns undefined if the call was rejected */
  #call<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    random = this.random,
  ): Promise<DR | undefined> {
    return untilCertain(this.world, () =>
      this.#transport.unary(CLUSTER_NAME, method, request, {
        metadata: { caller: CALLER },
        timeoutMs: random.pick([300, 3_000]),
      }),
    );
  }

  /** Counts on a new key among the stock. A rejection ends the count, because an earlier attempt may have run. */
  async #count(): Promise<void> {
    const { world, random } = this;
    const key = `${hotKey(random.between(1, 4))}/${this.#newId()}`;
    if (!(await this.#call(KEYS.put, { key, text: '0', requestId: this.#newId() }))) return;
    for (let count = 1; count <= ADDITIONS_PER_KEY && !this.#winding; count += 1) {
      const request = { success: [{ key, add: { by: 1 } }], requestId: this.#newId() };
      const { skippedMs } = world.cluster;
      for (let left = random.between(1, 2); left > 0; left -= 1) {
        const [sum] = (await this.#call(KEYS.txn, request))?.results ?? [];
        if (sum === undefined || world.cluster.skippedMs - skippedMs >= RESULT_KEPT_MS) return;
        if (textOf(sum) !== String(count))
          world.fail('TypedCallsRunOnce', `${key} holds ${textOf(sum)} after ${count} additions`);
      }
      const read = random.chance(0.5)
        ? await this.#call(KEYS.get, { key })
        : (await this.#call(KEYS.scan, { start: key, limit: 1 }))?.pairs[0];
      if (read !== undefined && textOf(read) !== String(count))
        world.fail('TypedReadsAreCurrent', `${key} was read as "${textOf(read)}" after ${count} additions`);
    }
    if (!(await this.#call(KEYS.delete, { key, requestId: this.#newId() }))) return;
    if ((await this.#call(KEYS.get, { key }))?.found)
      world.fail('TypedReadsAreCurrent', `${key} was found after its deletion`);
  }

  async #publish(): Promise<void> {
    const { tickets } = await this.world.connect(CALLER);
    await untilDone(this.world, () => tickets.publish(planOf(RUN, 3), { timeoutMs: 5_000 }));
  }

  async #buy(): Promise<void> {
    const { world } = this;
    const request = {
      train: RUN.train,
      date: RUN.date,
      fromStation: stationOf(0),
      toStation: stationOf(1),
      seatClass: CLASS,
      passengers: [{ passengerId: this.#newId() }],
      requestId: this.#newId(),
    };
    const first = await this.#call(SALES_CALLS.buy, request);
    if (first === undefined) return;
    const { reference } = first;
    const again = await this.#call(SALES_CALLS.buy, request);
    if (again !== undefined && again.reference !== reference)
      world.fail('TypedCallsRunOnce', `${request.requestId} bought ${reference} and ${again.reference}`);
    if (!(await this.#call(SALES_CALLS.refund, { reference, allPassengers: true, requestId: this.#newId() })))
      return;
    const state = (await this.#call(SALES_CALLS.getOrder, { reference }))?.state ?? 'refunded';
    if (state !== 'refunded') world.fail('TypedReadsAreCurrent', `${reference} is ${state} after its refund`);
  }
}

const textOf = ({ value }: { readonly value: Uint8Array }): string => Buffer.from(value).toString();
