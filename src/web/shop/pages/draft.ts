/**
 * An order that the buyer is still preparing. The gateway stores nothing, so the draft travels in the fields of a form. It is always
 * posted, because document numbers must stay out of addresses and logs.
 */
import { html } from 'hono/html';
import { normalizeDocument } from '../../../client/index.js';
import { PASSENGERS_MAX } from '../../../proto/passenger-choices.js';
import type { OrderRequest } from '../../sales/sales.js';
import { hidden } from '../parts/layout.js';
import type { Html, View } from '../view.js';

export interface Traveller {
  readonly document: string;
  /** The kind of passenger, or undefined for the full fare. */
  readonly kind: string | undefined;
  /**
   * The fare that the form showed for this passenger. The order is refused if the passengers' fares do not add up to its current
   * price.
   */
  readonly amount: number;
  readonly preference: 'window' | 'aisle' | undefined;
}

export interface Draft {
  readonly offer: string;
  readonly class: string;
  /** The idempotency key, which makes a double click or a reload harmless. */
  readonly key: string;
  readonly travellers: readonly Traveller[];
  readonly coach: number | undefined;
  readonly seats: readonly string[];
  /** True if an earlier attempt with this key may have placed the order. */
  readonly uncertain: boolean;
}

export interface DraftErrors {
  /** The error of each traveller's document number. */
  readonly documents: readonly (string | undefined)[];
  readonly seats: string | undefined;
}

const NEW_TRAVELLER: Traveller = { document: '', kind: undefined, amount: 0, preference: undefined };

/** The value of the field `fare`, such as `child:27650`. The script reads the amount from it to show the total. */
export const fareValue = (kind: string | undefined, amount: number): string => `${kind ?? ''}:${amount}`;

/** Reads the draft of a posted form. Without a form, it returns a new draft for one passenger. */
export function readDraft({ context: { req }, shop }: View, form = new URLSearchParams()): Draft {
  const [fares, preferences] = [form.getAll('fare'), form.getAll('preference')];
  const travellers = form
    .getAll('document')
    .slice(0, PASSENGERS_MAX)
    .map((document, at): Traveller => {
      const [, kind, amount = 0] = /^([a-z0-9-]+)?:(\d{1,14})$/.exec(fares[at] ?? '') ?? [];
      const preference = (['window', 'aisle'] as const).find((each) => each === preferences[at]);
      return { document, kind, amount: Number(amount), preference };
    });
  return {
    offer: req.param('offer') ?? '',
    class: req.query('class') ?? '',
    key: form.get('key') ?? shop.gateway.newKey(),
    travellers: travellers.length > 0 ? travellers : [NEW_TRAVELLER],
    coach: form.has('coach') ? Number(form.get('coach')) : undefined,
    seats: form.getAll('seat'),
    uncertain: form.has('uncertain'),
  };
}

/** Applies a button of the form that orders nothing: `add`, `remove:INDEX` or `coach:NUMBER`. Any other button leaves the draft as it is. */
export function editDraft(draft: Draft, edit: string): Draft {
  const [action, argument] = edit.split(':');
  const { travellers } = draft;
  if (action === 'add' && travellers.length < PASSENGERS_MAX)
    return { ...draft, travellers: [...travellers, NEW_TRAVELLER] };
  if (action === 'remove' && travellers.length > 1)
    return { ...draft, travellers: travellers.filter((_, at) => at !== Number(argument)) };
  return action === 'coach' ? { ...draft, coach: Number(argument) } : draft;
}

/** Validates the draft. Returns the errors of its fields, or undefined if it can be ordered. */
export function checkDraft({ texts }: View, { travellers, seats }: Draft): DraftErrors | undefined {
  const numbers = travellers.map(({ document }) => normalizeDocument(document));
  const documents = numbers.map((number, at) => {
    if (number === undefined) return texts.invalidDocument;
    return numbers.indexOf(number) < at ? texts.repeatedDocument : undefined;
  });
  const seatsFit = seats.length === 0 || seats.length === travellers.length;
  if (seatsFit && documents.every((error) => error === undefined)) return undefined;
  return { documents, seats: seatsFit ? undefined : texts.wrongSeatCount(travellers.length) };
}

export function orderRequestOf({ key, offer, class: seatClass, travellers, seats }: Draft): OrderRequest {
  const passengers = travellers.map(({ document, kind, preference }, at) => {
    const seat = seats[at];
    return {
      document,
      ...(kind && { kind }),
      ...(seat === undefined ? preference && { preference } : { seat }),
    };
  });
  return {
    key,
    offer,
    class: seatClass,
    passengers,
    price: travellers.reduce((sum, { amount }) => sum + amount, 0),
  };
}

/** The address that shows the form of the draft, and to which the draft is posted. */
export const draftLink = (view: View, draft: Draft): string =>
  view.link(`/book/${encodeURIComponent(draft.offer)}`, { class: draft.class });

/** The whole draft as hidden fields, for the pages that submit it again unchanged. */
export const draftFields = ({ key, travellers, coach, seats, uncertain }: Draft): Html =>
  html`${hidden('key', key)}${travellers.map(({ document, kind, amount, preference }) => [
    hidden('document', document),
    hidden('fare', fareValue(kind, amount)),
    hidden('preference', preference ?? ''),
  ])}${coach !== undefined && hidden('coach', coach)}${seats.map((seat) => hidden('seat', seat))}${uncertain && hidden('uncertain', 1)}`;
