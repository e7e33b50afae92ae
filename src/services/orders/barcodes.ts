/** Makes the barcodes of an order. Only sold tickets are signed, because a verifier takes a signature as proof of a sale. */
import { orderFrom } from '../../client/tickets/ticket-results.js';
import type { BarcodeSigner } from '../../proto/barcode.js';
import type { pb } from '../../proto/index.js';

export function barcodesOf(
  placed: pb.PlacedOrder.$Properties,
  buyer: string,
  signer: BarcodeSigner,
): pb.TicketBarcode.$Properties[] {
  const order = orderFrom(placed.order);
  const { run, orderId, createdMs, from, to } = order;
  const common = {
    run,
    buyer,
    orderId,
    createdMs,
    fromStation: from.station,
    toStation: to.station,
    class: order.class,
  };
  return order.tickets.flatMap(({ passengerId, state }, ticket) =>
    state === 'sold' ? [{ passengerId, code: signer.sign({ ...common, ticket }) }] : [],
  );
}
