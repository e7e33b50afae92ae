/** The types that the steps of payments and of refunds share. */
import type { Order } from '../../../client/index.js';
import type { LinkedOrders } from '../../sales/booking/money.js';
import type { PaymentStore } from './payment-store.js';
import type { PaymentProvider, ProviderPayment } from './provider.js';

/** Decides whether a payment of a former cluster may be closed or refunded yet. */
export interface ChangeGuard {
  checkMayChange(payment: ProviderPayment): Promise<void>;
  /** Whether a recovered group is known to await reconciliation, so that any payment may be newer than its orders. */
  readonly hasLosses: boolean;
  /** Whether the store may have lost the sale of the payment's order, and the record that it was archived. */
  mayBeArchived(payment: ProviderPayment): Promise<boolean>;
}

/** A booking and one of its payments. The orders were read after the payment, if their comparison depends on that. */
export interface BookingAndPayment {
  readonly booking: LinkedOrders;
  readonly payment: ProviderPayment;
}

/** The part of `Payments` that refunds use. */
export interface PaymentSteps {
  readonly store: PaymentStore;
  order(reference: string, buyer: string): Promise<Order>;
  booking(reference: string, buyer: string): Promise<LinkedOrders>;
  get(id: string, booking: LinkedOrders): Promise<ProviderPayment>;
  confirmed(booking: LinkedOrders, payment: ProviderPayment): Promise<BookingAndPayment>;
  update(booking: LinkedOrders, payment: ProviderPayment): Promise<LinkedOrders>;
  providerOf(payment: string): PaymentProvider;
}
