/**
 * The outbox consumers that are subscribed to this node, each with its tasks in flight and its credit (the number of further tasks
 * that it will accept). A consumer is a payment or notification service. The API calls it a "follower", which is unrelated to the
 * Raft role.
 *
 * The consumer for an order is chosen by rendezvous hashing of the consumer's name and the order's name. Every node therefore
 * makes the same choice, and an order stays with its consumer when the group's leader changes.
 */

import type { pb } from '../../../proto/index.js';
import { DAY_MS } from '../../../rules/dates.js';

export type Kind = 'money' | 'messages';

/** The callbacks of a task that was dispatched to a consumer and is not yet acknowledged. */
export interface InFlightTask {
  /** The consumer has finished processing the task, successfully or not. */
  done(): void;
  /**
   * The consumer disconnected without acknowledging the task.
   * @param orderly true if it announced its shutdown, which means that it is not working on the task any more
   */
  lost(orderly: boolean): void;
}

/** A consumer's credit is capped at this value, because the node has to keep a record of every task in flight. */
const CREDIT_MAX = 1_000;

/** At most this many addresses of disconnected consumers are remembered. */
const DISCONNECTED_MAX = 32;

export class Consumer {
  credit = 0;
  leaving = false;
  readonly #inFlight = new Map<number, InFlightTask>();
  #lastNumber = 0;

  constructor(
    readonly name: string,
    /** The address at which the consumer serves buyers, or an empty string if it does not. */
    readonly address: string,
    readonly kinds: ReadonlySet<Kind>,
    private readonly send: (order: pb.OwedOrder.$Properties) => void,
  ) {}

  grantCredit(room: number): void {
    this.credit = Math.min(CREDIT_MAX, this.credit + room);
  }

  subscribesTo(kind: Kind): boolean {
    return !this.leaving && this.kinds.has(kind);
  }

  canTake(kind: Kind): boolean {
    return this.credit > 0 && this.subscribesTo(kind);
  }

  /**
   * True if the unused credit is at least the number of tasks in flight. Retries are sent only then, so that half of the consumer's
   * capacity is left for new tasks.
   */
  get isHalfFree(): boolean {
    return this.credit >= this.#inFlight.size;
  }

  /**
   * Sends a task, which uses one unit of credit. @returns a function that revokes the task, so that a late acknowledgement is
   * ignored
   */
  dispatch(order: pb.OwedOrder.$Properties, task: InFlightTask): () => void {
    this.credit -= 1;
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    this.#inFlight.set(number, task);
    this.send({ number, ...order });
    return () => this.#inFlight.delete(number);
  }

  done(numbers: readonly number[]): void {
    for (const number of numbers) {
      const task = this.#inFlight.get(number);
      this.#inFlight.delete(number); // the entry is missing if the task was revoked
      task?.done();
    }
  }

  end(): void {
    const left = [...this.#inFlight.values()];
    this.#inFlight.clear();
    for (const task of left) task.lost(this.leaving);
  }
}

export class Consumers {
  readonly all = new Set<Consumer>();
  /** When the consumer at each address last disconnected without notice, oldest first. */
  readonly #disconnectedMs = new Map<string, number>();

  /**
   * @param lastDisconnectMs when a consumer last disconnected without notice, in milliseconds since the epoch. Every task that
   *   was pending at that time is marked as a possible redelivery, because that consumer may have received it from this or
   *   another node and processed it. The initial value is the node's start time, because earlier disconnections are unknown.
   */
  constructor(public lastDisconnectMs: number) {}

  /** The distinct addresses at which the consumers serve buyers. */
  get addresses(): string[] {
    return [...new Set([...this.all].map(({ address }) => address))].filter((each) => each !== '').sort();
  }

  /** Records that a consumer's stream has ended. */
  recordEnd({ address, leaving }: Consumer, nowMs: number): void {
    this.#disconnectedMs.delete(address);
    if (leaving) return;
    this.lastDisconnectMs = nowMs;
    if (address !== '') this.#disconnectedMs.set(address, nowMs);
    const [oldest = ''] = this.#disconnectedMs.keys();
    if (this.#disconnectedMs.size > DISCONNECTED_MAX) this.#disconnectedMs.delete(oldest);
  }

  /**
   * Returns the addresses of the consumers that disconnected without notice within the last day and have not returned. Such a process
   * may be running but cut off from the nodes, and `railkv status` could not find it otherwise.
   */
  disconnected(nowMs: number): string[] {
    const connected = this.addresses;
    return [...this.#disconnectedMs]
      .filter(([address, atMs]) => nowMs - atMs < DAY_MS && !connected.includes(address))
      .map(([address]) => address);
  }

  hasCredit(kind: Kind): boolean {
    for (const consumer of this.all) if (consumer.canTake(kind)) return true;
    return false;
  }

  hasRetryCredit(kind: Kind): boolean {
    for (const consumer of this.all) if (consumer.canTake(kind) && consumer.isHalfFree) return true;
    return false;
  }

  /**
   * Chooses the consumer for a task.
   * @param order the unique name of the order, or of the payment that it shares
   * @param tried a consumer that did not acknowledge this task. It is chosen only if there is no other subscriber.
   * @returns undefined if no eligible consumer has credit
   */
  choose(kind: Kind, order: string, tried?: Consumer): Consumer | undefined {
    const able = [...this.all].filter((consumer) => consumer.subscribesTo(kind));
    const others = able.filter((consumer) => consumer !== tried);
    let best: Consumer | undefined;
    let bestRank = -1;
    for (const consumer of others.length === 0 ? able : others) {
      if (!consumer.canTake(kind)) continue;
      const rank = hash(`${consumer.name}\0${order}`);
      if (rank > bestRank) [best, bestRank] = [consumer, rank];
    }
    return best;
  }
}

/**
 * FNV-1a with a final mixing step. Without that step, consumers whose names differ only in the last character would get similar
 * ranks for every order.
 */
function hash(text: string): number {
  let bits = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) bits = Math.imul(bits ^ text.charCodeAt(at), 0x01000193);
  bits = Math.imul(bits ^ (bits >>> 15), 0x85ebca6b);
  return (bits ^ (bits >>> 13)) >>> 0;
}
