/** Remembers which operations on the event queue are failing. It logs each new failure once, and reports it until the operation succeeds. */
import { describe } from '../../../env/describe.js';
import type { Logger } from '../../../env/env.js';
import type { Fault, HasFaults } from '../services.js';
import { QueueRefused } from './nats-refusals.js';

type Operation = 'connecting' | 'publishing' | 'fetching';

export class QueueHealth implements HasFaults {
  readonly #failing = new Map<Operation, Fault>();

  constructor(private readonly log: Logger) {}

  succeeded(operation: Operation): void {
    this.#failing.delete(operation);
  }

  failed(operation: Operation, error: unknown): void {
    const fault = faultOf(operation, error);
    if (fault.cause !== this.#failing.get(operation)?.cause)
      this.log.warn({ operation, error: describe(error) }, 'event queue failed: notifications are delayed');
    this.#failing.set(operation, fault);
  }

  /** Returns the current faults. If connecting fails, only that fault is returned, because it causes all the other failures. */
  faults(): readonly Fault[] {
    const connecting = this.#failing.get('connecting');
    return connecting === undefined ? [...this.#failing.values()] : [connecting];
  }
}

function faultOf(operation: Operation, error: unknown): Fault {
  const effect = 'no buyer is notified, because';
  if (error instanceof QueueRefused)
    return { kind: 'queue-refuses', cause: `${effect} ${error.message}`, next: error.next };
  if (operation === 'connecting')
    return {
      kind: 'queue-unreachable',
      cause: `${effect} the NATS server is unavailable: ${describe(error)}`,
      next: 'start the NATS server, or correct services.queue in the cluster file; pending notifications are then sent',
    };
  return {
    kind: 'queue-refuses',
    cause: `notifications are delayed, because ${operation} events at the NATS server failed: ${describe(error)}`,
    next: "check the NATS server's log, and the limits of the stream and its consumer: nats stream info",
  };
}
