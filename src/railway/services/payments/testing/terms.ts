/** Builds payment terms for tests that call a provider directly. */
import type { PaidOrder, PaymentTerms } from '../provider.js';

export const termsOf = (order: PaidOrder, amount = 55_300, payByMs = 0): PaymentTerms => ({
  order,
  amount,
  currency: 'CNY',
  title: 'G1 北京南 - 上海虹桥 2026-12-01',
  payByMs,
});
