/** A `WaitQueue` for each caller. The callers are served in turn, so that a flood delays and loses only its own requests. */
import { type QueueLimits, WaitQueue } from './wait-queue.js';

export class CallerQueues<Request> {
  /** The next caller comes first. No queue is empty. */
  readonly #queues = new Map<string, WaitQueue<Request>>();
  #length = 0;

  constructor(
    private readonly limits: QueueLimits,
    private readonly refuse: (request: Request) => void,
  ) {}

  get length(): number {
    return this.#length;
  }

  of(caller: string): Pick<WaitQueue<Request>, 'length' | 'isCongested'> | undefined {
    return this.#queues.get(caller);
  }

  add(caller: string, request: Request, nowMs: number): void {
    const queue = this.#queues.get(caller) ?? new WaitQueue(this.limits, this.#refused);
    this.#queues.set(caller, queue);
    this.#length += 1;
    queue.add(request, nowMs);
  }

  expire(nowMs: number): void {
    for (const [caller, queue] of this.#queues) {
      queue.expire(nowMs);
      if (queue.length === 0) this.#queues.delete(caller);
    }
  }

  take(nowMs: number): Request | undefined {
    const [next] = this.#queues;
    if (next === undefined) return undefined;
    const [caller, queue] = next;
    this.#queues.delete(caller);
    if (queue.length > 1) this.#queues.set(caller, queue);
    this.#length -= 1;
    return queue.take(nowMs);
  }

  readonly #refused = (request: Request): void => {
    this.#length -= 1;
    this.refuse(request);
  };
}
