/**
 * Places an order and begins its payment in one call.
 *
 * The hold and `OpenPayment` remain two commands. A single command would need the payment before the seats, so every request for a
 * sold-out train would create a payment, and use up the provider's rate limit when the winners need it.
 */
import { actingFor } from '../../../edge/identity/acting-for.js';
import { describe } from '../../../env/describe.js';
import type { Clock, Logger } from '../../../env/env.js';
import { pb } from '../../../proto/index.js';
import type { Caller } from '../../../proto/principal.js';
import { orderName } from '../new-orders.js';
import { checkReturnUrl } from '../payments/return-url.js';
import type { Rooms } from '../rooms/rooms.js';
import type { PaymentsService } from '../services.js';
import { BoundedWaits } from './bounded-waits.js';

/** How long the response waits for the payment. A slow provider must not leave the caller in doubt about the order. */
const PAYMENT_MS_MAX = 2_000;

export interface CheckoutParts {
  readonly payments: Pick<PaymentsService, 'begin'>;
  readonly rooms: Pick<Rooms, 'watchPayment'>;
  readonly clock: Clock;
  readonly log: Logger;
}

export class Checkout {
  readonly #waits: BoundedWaits;

  constructor(private readonly parts: CheckoutParts) {
    this.#waits = new BoundedWaits(parts.clock, PAYMENT_MS_MAX);
  }

  /** Returns the order even if its payment fails, because the caller would take an error to mean that no seats are held. */
  async run(
    caller: Caller,
    { buyer, pay }: pb.PlaceRequest,
    deadlineMs: number,
    place: () => Promise<pb.PlacedOrder.$Properties>,
  ): Promise<pb.PlacedOrder.$Properties> {
    const { payments, rooms, log } = this.parts;
    const returnUrl = checkReturnUrl(caller, pay?.returnUrl) ?? '';
    const placed = await place();
    if (!placed.payByMs) return placed;
    const reference = placed.order?.reference ?? '';
    const owner = actingFor(caller, buyer).caller;
    const request = {
      reference,
      buyer,
      returnUrl,
      onPhone: pay?.onPhone === true,
      language: pay?.language ?? '',
    };
    try {
      const payment = await this.#waits.run(orderName(reference, owner), () =>
        rooms.watchPayment(owner, () => payments.begin(caller, new pb.GetPlacedRequest(request), deadlineMs)),
      );
      return { ...placed, payment: payment ?? null };
    } catch (error) {
      log.info({ reference, error: describe(error) }, 'payment of a new order could not begin');
      return placed;
    }
  }
}
