/** The application's own reference and amount of an order that it sells with its own payments. */
import type { pb } from '../../proto/index.js';

export const EXTERNAL_REFERENCE_LENGTH_MAX = 128;

export interface External {
  readonly reference: string;
  readonly amount: number;
  readonly currency: string;
}

/** Copies the fields, so that a decoded message and a caller's object give the same plain value. */
export const externalOf = ({ reference, amount, currency }: pb.ExternalSale): External => ({
  reference,
  amount,
  currency,
});

/** One ticket's part of the amount. The tickets have equal parts, and the first ones get one more unit if a remainder is left. */
export const externalShare = (amount: number, tickets: number, ticket: number): number =>
  Math.floor(amount / tickets) + (ticket < amount % tickets ? 1 : 0);
