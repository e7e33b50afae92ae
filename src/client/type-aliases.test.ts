/** Checks that the released type names are still exported and equal the documented ones. The compiler does the checking. */
import { expectTypeOf, test } from 'vitest';
import type * as sdk from './index.js';

test('each released type name is an alias of its documented name', () => {
  expectTypeOf<sdk.OwedOrder>().toEqualTypeOf<sdk.OutboxTask>();
  expectTypeOf<sdk.OwedKind>().toEqualTypeOf<sdk.OutboxKind>();
  expectTypeOf<sdk.OwedList>().toEqualTypeOf<sdk.OutboxList>();
  expectTypeOf<sdk.OwedOptions>().toEqualTypeOf<sdk.ListOutboxOptions>();
  expectTypeOf<sdk.OwedFigures>().toEqualTypeOf<sdk.OutboxStats>();
  expectTypeOf<sdk.Following>().toEqualTypeOf<sdk.Subscription>();
  expectTypeOf<sdk.NodePicture>().toEqualTypeOf<sdk.NodeInfo>();
  expectTypeOf<sdk.RecoveryOrder>().toEqualTypeOf<sdk.RecoveryRequest>();
  expectTypeOf<sdk.ToldResult>().toEqualTypeOf<sdk.NotificationResult>();
  expectTypeOf<sdk.Untold>().toEqualTypeOf<sdk.FailedNotification>();
  expectTypeOf<sdk.MoneyBack>().toEqualTypeOf<sdk.RefundResult>();
  expectTypeOf<sdk.MoneyRefund>().toEqualTypeOf<sdk.RefundRequest>();
  expectTypeOf<sdk.OrderDebt>().toEqualTypeOf<sdk.RefundRecord>();
  expectTypeOf<sdk.PaidMoney>().toEqualTypeOf<sdk.ReceivedPayment>();
  expectTypeOf<sdk.PaymentWay>().toEqualTypeOf<sdk.PaymentLink>();
  expectTypeOf<sdk.Reconciled>().toEqualTypeOf<sdk.ReconcileProgress>();
});
