/**
 * The links from a list of trains to the checkout. A return trip passes two lists: the first has the date `return` in its address, and
 * the second has the chosen outward trains in `out`.
 */
import { WAIT_CLOSES_BEFORE_MS } from '../../../../rules/orders/order-links.js';
import type { PricedClass, PricedOffer, Ride } from '../../sales/sales.js';
import { type BookingForm, formatRides, formQuery, parseRides } from '../booking-form.js';
import type { View } from '../view.js';

/**
 * The address of one of a draft's pages. Every form of the checkout posts to the address of the passenger form.
 * @param page Empty for the passenger form, or `/wait` for an order that must be sent again.
 */
export const draftLink = (
  view: View,
  form: BookingForm,
  page: '' | '/wait' | '/queue' = '',
  query: Record<string, string> = {},
): string =>
  view.link(`/book/${encodeURIComponent(form.offer)}${page}`, Object.assign(formQuery(form), query));

/** Returns the address of the step after choosing these trains in the current list. */
export function bookingLink(view: View, rides: readonly Ride[]): string {
  const { from = '', to = '', return: date, out, passengers = '' } = view.query;
  const party = Number(passengers) > 1 ? { passengers } : {};
  if (date && !out)
    return view.link('/trains', { from: to, to: from, date, ...party, out: formatRides(rides) });
  const [first, ...onward] = out ? parseRides(out) : rides;
  return draftLink(
    view,
    {
      offer: first!.offer,
      class: first!.class,
      onward: formatRides(onward),
      back: out && formatRides(rides),
    },
    '',
    party,
  );
}

export const hasWaitlist = ({ nowMs }: View, offer: PricedOffer, { price }: PricedClass): boolean =>
  offer.sale === 'open' && Boolean(price) && nowMs < offer.departureMs - WAIT_CLOSES_BEFORE_MS;

export const waitlistLink = (view: View, ride: Ride, passengers: number): string =>
  draftLink(view, { ...ride, waitlist: '1' }, '', passengers > 1 ? { passengers: String(passengers) } : {});
