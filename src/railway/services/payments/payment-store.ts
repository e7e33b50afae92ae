/** The part of the SDK that the payment service uses, and the meaning of its errors. */
import { type LedgerApi, RailkvError, type TicketsApi } from '../../../client/index.js';

export interface PaymentStore {
  readonly tickets: Pick<TicketsApi, 'order' | 'cancel'>;
  readonly ledger: Pick<
    LedgerApi,
    'openPayment' | 'paid' | 'unpaid' | 'recordRefund' | 'refund' | 'transfer' | 'linked' | 'review'
  >;
}

/** Whether a later attempt may succeed. The SDK never retries a call after its deadline, but a new call has a new deadline. */
export const isTransient = (error: unknown): boolean =>
  error instanceof RailkvError && (error.retry !== 'never' || error.reason === 'DEADLINE_EXCEEDED');
