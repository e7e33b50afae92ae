/**
 * A program that cancels its typed calls. It calls a node directly, because it must know when the node learns of the cancellation.
 * - CancelledCallsStop: the node begins no attempt after that, and a call that reports no effect has none.
 */
import { RailkvError } from '../../../src/proto/errors.js';
import { pb } from '../../../src/proto/index.js';
import { KEYS } from '../../../src/proto/services.js';
import type { RailNode } from '../../../src/server/node.js';
import { CLIENTS } from '../network.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { hotKey } from './plain-keys.js';
import { pause } from './until-done.js';

/** How long a cancelled call has to take effect before its key is read. */
const READ_AFTER_MS = 500;

export class CancellingCaller {
  readonly #observed = new WeakSet<RailNode>();
  /** The node at which each call was cancelled. Every call has its own caller name, by which its attempts are recognised. */
  readonly #cancelledAt = new Map<string, RailNode>();
  #calls = 0;

  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
    private readonly exists: (key: string) => Promise<boolean>,
  ) {}

  async putAndCancel(): Promise<void> {
    const { world, random } = this;
    const machine = random.pick(world.nodes);
    const node = machine.up && !machine.paused ? machine.running : undefined;
    if (node === undefined) return;
    this.#observe(node);
    this.#calls += 1;
    const id = `cancelled-${this.#calls}`;
    const key = `${hotKey(random.between(1, 4))}/${id}`;
    const request = new pb.PutKeyRequest({ key, requestId: random.pick([id, '']) });
    const cancel = new AbortController();
    let refusal: RailkvError | undefined;
    node.services.typed
      .call(KEYS.put.path, { id, role: 'operator' }, CLIENTS, request, Infinity, cancel.signal)
      .catch((error: unknown) => {
        if (!(error instanceof RailkvError)) throw error;
        if (error.retry !== 'same-id') refusal = error;
      });
    await pause(world, random.pick([0, 1, 5, 50, 400]));
    while (machine.up && machine.paused) await pause(world, 100);
    if (!machine.up || machine.running !== node) return;
    this.#cancelledAt.set(id, node);
    cancel.abort();
    await pause(world, READ_AFTER_MS);
    if (refusal !== undefined && (await this.exists(key)))
      world.fail('CancelledCallsStop', `${key} was written, although its call failed with ${refusal.reason}`);
  }

  /** Observes the two ways in which a node begins an attempt. */
  #observe(node: RailNode): void {
    if (this.#observed.has(node)) return;
    this.#observed.add(node);
    const { world } = this;
    const observed =
      <Call extends [{ readonly id: string }, ...unknown[]], Result>(begin: (...call: Call) => Result) =>
      (...call: Call): Result => {
        const [{ id }] = call;
        // The failure is thrown from a timer, because the node would catch it here.
        if (this.#cancelledAt.get(id) === node)
          world.after(0, () =>
            world.fail('CancelledCallsStop', `an attempt of ${id} began after its cancellation`),
          );
        return begin(...call);
      };
    const { tickets, forwarding } = node.services;
    Object.assign(tickets, { execute: observed(tickets.execute.bind(tickets)) });
    forwarding.forward = observed(forwarding.forward.bind(forwarding));
  }
}
