/**
 * Every point at which a failure can interrupt an order, its payment or its refund, and how the system recovers. ../../README.md
 * shows this table, and test/node/paid-orders.test.ts crashes the service at each point.
 */

export interface CrashRow {
  /** The failure, and the step after which it happens. */
  readonly dies: string;
  /** The state that the failure leaves behind. */
  readonly left: string;
  /** How the system recovers. */
  readonly wayOut: string;
}

export const CRASH_TABLE = [
  {
    dies: 'the order service sends the hold but gets no response',
    left: 'a hold may or may not exist',
    wayOut:
      'a retry with the same key returns the same order; without a retry, the hold expires at its payment deadline',
  },
  {
    dies: 'the provider creates the payment but the store does not record it',
    left: 'a payment whose link nobody has',
    wayOut:
      'a retry uses the same idempotency key and gets the same payment; without a retry, the provider expires it',
  },
  {
    dies: 'the store records the payment but the buyer gets no link',
    left: 'a payment that the buyer cannot reach',
    wayOut: 'reading the order, or beginning the payment again, returns the link',
  },
  {
    dies: 'the buyer pays but the webhook is lost or no payment service runs',
    left: 'paid at the provider, unpaid in the store',
    wayOut:
      'the provider retries webhooks, and reading the order queries the provider; at the deadline, closing the payment reports it as paid, and the tickets are sold',
  },
  {
    dies: 'the Raft group is unavailable at the payment deadline',
    left: 'paid at the provider, unpaid in the store',
    wayOut:
      'the ten minutes for closing the payment start at the next log entry of the group, so the tickets are sold',
  },
  {
    dies: 'no payment service runs for ten minutes after the deadline',
    left: 'the seats are released, and the payment is still open',
    wayOut: 'the payment is closed later, and any money received is refunded in full',
  },
  {
    dies: 'the store records the money but its response is lost',
    left: 'the tickets are sold',
    wayOut: 'reporting the same payment again has no effect',
  },
  {
    dies: 'the buyer cancels while paying',
    left: 'the order is cancelled, and the payment is still open',
    wayOut: 'the payment is closed, and any money received is refunded in full',
  },
  {
    dies: 'the store records a refund but the provider does not receive it',
    left: 'the seats are released, and the refund is pending',
    wayOut: 'the nodes redeliver the task from the outbox',
  },
  {
    dies: 'the provider makes a refund but the store does not record it',
    left: 'refunded at the provider, pending in the store',
    wayOut: 'the retry reads the payment first, and finds the refund by its idempotency key',
  },
  {
    dies: 'a refund fails days later',
    left: 'refunded in the store, failed at the provider',
    wayOut: 'a webhook or the next reconciliation reports the failure, and an operator retries the refund',
  },
  {
    dies: 'more disks fail than the ack quorum tolerates, and sales are lost',
    left: 'paid at the provider, no order in the store',
    wayOut: '`railkv payments reconcile` refunds the payment',
  },
] as const satisfies readonly CrashRow[];

export type CrashName = (typeof CRASH_TABLE)[number]['dies'];
