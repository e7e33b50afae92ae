/** Recognises the requests that an overloaded gateway refuses first, at a fraction of the cost of routing, authentication and validation. */
import { z } from 'zod';
import type { Sales } from '../sales/sales.js';

const ORDER = z.object({
  offer: z.string(),
  class: z.string(),
  passengers: z.array(z.unknown()),
  pass: z.string().optional(),
});

export function refusesOrderEarly(sales: Sales, url: string, body: Buffer): boolean {
  if (url !== '/v1/orders' || !sales.gates.isFlooded) return false;
  try {
    const { passengers, pass, ...ride } = ORDER.parse(JSON.parse(body.toString()));
    return sales.gates.refusesEarly({ rides: [ride], seats: passengers.length, passes: pass ? [pass] : [] });
  } catch {
    // The operation explains an invalid request.
    return false;
  }
}

const POLL = /^\/v1\/rooms\/[\w-]+\/standing\?pass=([\w.-]+)$/;

/** Returns `WaitingRooms.distantTurnMs` if the request is a poll. */
export function distantTurnOfApiPoll(sales: Sales, url: string): number | undefined {
  const pass = POLL.exec(url)?.[1];
  return pass === undefined ? undefined : sales.rooms.distantTurnMs(pass);
}
