/** The part of the SDK that the payment service uses, and the meaning of its errors. */
import { type LedgerApi, RailkvError, type TicketsApi } from '../../../client/index.js';
import { SETTLING } from '../settling.js';

export interface PaymentStore {
  readonly tickets: Pick<TicketsApi, 'order' | 'cancel'>;
  readonly ledger: Pick<
    LedgerApi,
    'openPayment' | 'paid' | 'unpaid' | 'recordRefund' | 'refund' | 'transfer' | 'linked' | 'review'
  >;
}

/** Returns a view of the store whose reads may use the nodes' reserve. */
export const settlingStore = ({ tickets, ledger }: PaymentStore): PaymentStore => ({
  ledger,
  tickets: {
    order: (reference, options) => tickets.order(reference, { ...options, ...SETTLING }),
    cancel: (...call) => tickets.cancel(...call),
  },
});

/** Whether a later attempt may succeed. The SDK never retries a call after its deadline, but a new call has a new deadline. */
export const isTransient = (error: unknown): boolean =>
  error instanceof RailkvError && (error.retry !== 'never' || error.reason === 'DEADLINE_EXCEEDED');
