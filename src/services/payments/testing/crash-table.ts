/** Every place where something may end between an order, its payment and its refund, and what brings it right again. docs/payments.md
 *  shows the table, test/node/paid-orders.test.ts dies at each place. */

export interface CrashRow {
  /** What ends, and after what. */
  readonly dies: string;
  readonly left: string;
  readonly wayOut: string;
}

export const CRASH_TABLE = [
  {
    dies: 'the order service has sent the hold, and hears no answer',
    left: 'a hold, or none',
    wayOut: 'the same key again is the same order; if nobody asks, its time to pay ends it',
  },
  {
    dies: 'the provider has made the payment, and the store does not know',
    left: 'a payment that nobody was told of',
    wayOut: 'whoever begins again uses the same key, and gets the same payment; else the provider ends it',
  },
  {
    dies: 'the store knows the payment, and the buyer has no link',
    left: 'a payment that nobody can make',
    wayOut: 'looking at the order, or beginning again, gives the link',
  },
  {
    dies: 'the buyer has paid, and the webhook is lost or no payment service runs',
    left: 'paid there, to pay here',
    wayOut:
      'webhooks are repeated, and looking at the order asks the provider; when its time is over the payment is to be closed, and the provider answers that it is paid: sold',
  },
  {
    dies: 'the group stands still when the time to pay ends',
    left: 'the same',
    wayOut: 'its first entry gives ten minutes more, from then on, to close the payment: sold',
  },
  {
    dies: 'no payment service runs for ten minutes after the time to pay',
    left: 'the seats are free again, and the payment is open',
    wayOut: 'it is still to be closed; what was paid is owed back in full',
  },
  {
    dies: 'the store has noted the money, and the answer is lost',
    left: 'sold',
    wayOut: 'the same payment again changes nothing',
  },
  {
    dies: 'the buyer cancels while he pays',
    left: 'cancelled, and the payment is open',
    wayOut: 'it is to be closed; what was paid is owed back in full',
  },
  {
    dies: 'the store has noted a refund, and the provider has not heard of it',
    left: 'the seats are free, and money is owed',
    wayOut: 'nodes hand the order out again',
  },
  {
    dies: 'the provider has paid back, and the store does not know',
    left: 'owed here, done there',
    wayOut: 'whoever pays back looks first: the refund with this key is there',
  },
  {
    dies: 'a refund fails days later',
    left: 'back here, and not there',
    wayOut: 'a webhook, or the next comparison, says so; a person sends it anew',
  },
  {
    dies: 'more disks than the ack quorum covers, and sales are lost',
    left: 'paid there, nothing here',
    wayOut: '`railkv payments reconcile` gives the money back',
  },
] as const satisfies readonly CrashRow[];

export type CrashName = (typeof CRASH_TABLE)[number]['dies'];
