/** Saves the labelled passengers of the passenger form, and renders the page on which a buyer sees and removes them. */
import {
  documentEnding,
  normalizeDocument,
  RailkvError,
  type SavedPassenger,
} from '../../../../client/index.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { icon } from '../parts/icons.js';
import { render } from '../parts/layout.js';
import type { View } from '../view.js';
import type { Draft, Traveller } from './draft-types.js';

/** Whether the pages would show a typed passenger exactly like a saved one. */
export const looksLike = (
  { label, document }: Pick<Traveller, 'label' | 'document'>,
  saved: SavedPassenger,
): boolean =>
  label === saved.label && normalizeDocument(document)?.endsWith(documentEnding(saved.id) ?? ' ') === true;

/** Whether the buyer's orders have a passenger only in reservations that have ended unpaid, or that are being corrected. */
function wasGivenUp(
  passenger: string,
  orders: readonly BuyerOrder[],
  corrected: string | undefined,
): boolean {
  const own = orders.filter(({ tickets }) => tickets.some(({ passengerId }) => passengerId === passenger));
  return (
    own.length > 0 &&
    own.every(({ id, status }) => id === corrected || status === 'cancelled' || status === 'expired')
  );
}

/**
 * Namesakes are both kept, unless nothing would tell them apart, or the earlier one may have had a mistyped number.
 * @throws RailkvError INVALID_REQUEST if a saved passenger would be renamed or replaced, and the buyer has not been asked.
 */
export async function savePassengers(
  { shop }: View,
  buyer: Buyer,
  { travellers, replaces, replacesSaved }: Draft,
): Promise<void> {
  const save = travellers.flatMap(({ label, document, id, kind }) =>
    label && !id ? [{ label, document, kind }] : [],
  );
  if (save.length === 0) return;
  const [saved, ids] = await Promise.all([
    shop.sales.savedPassengers(buyer),
    shop.gateway.railkv.orders.passengerIds(save.map(({ document }) => document)),
  ]);
  const party = [...ids, ...travellers.flatMap(({ id }) => id ?? [])];
  const namesakes = saved.filter(
    ({ id, label }) => !party.includes(id) && save.some((each) => each.label === label),
  );
  const orders = namesakes.length > 0 ? (await shop.sales.orders(buyer)).orders : [];
  const mistyped = namesakes.filter(({ id }) => wasGivenUp(id, orders, replaces));
  const replaced = saved.filter((old) =>
    ids.includes(old.id)
      ? save[ids.indexOf(old.id)]?.label !== old.label
      : mistyped.includes(old) || save.some((each) => looksLike(each, old)),
  );
  const unasked = replaced.find(({ id }) => !replacesSaved?.includes(id));
  if (unasked)
    throw new RailkvError('INVALID_REQUEST', 'a saved passenger would be replaced', {
      metadata: { rule: 'replacesSaved', label: unasked.label, passenger: unasked.id },
    });
  await shop.sales.updateSavedPassengers(buyer, { save, remove: replaced.map(({ id }) => id) });
}

export async function showPassengers(view: View): Promise<Response> {
  const { texts, format } = view;
  const saved = await view.shop.sales.savedPassengers(await view.buyer());
  const rows = saved.map(
    ({ id, label, kind }) =>
      html`<li class="known">${icon('person')}<p><b><bdi>${label}</bdi></b><br><span class="hint">${format.passenger(id)} · ${format.fareKind(kind)}</span></p>
<button class="link" name="remove" value="${id}">${texts.remove} <span class="unseen">${label}</span></button></li>`,
  );
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.savedPassengers}</h1>
<form class="card stack" method="post" action="${view.link('/passengers')}">
<p class="lead">${texts.savedIntro}</p>
${rows.length > 0 ? html`<ul class="stack">${rows}</ul>` : html`<p><b>${texts.noSavedPassengers}</b></p>`}
</form>
</div>`;
  return await render(view, { title: texts.savedPassengers, content, needs: ['checkout'] });
}

export async function removePassenger(view: View): Promise<Response> {
  const buyer = await view.buyer();
  await view.shop.sales.updateSavedPassengers(buyer, { remove: (await view.form()).getAll('remove') });
  return view.context.redirect(view.link('/passengers'), 303);
}
