/** The page on which a buyer sees and removes saved passengers. They are saved from the passenger form. */
import { html } from '../../http/html.js';
import { icon } from '../parts/icons.js';
import { render } from '../parts/layout.js';
import type { View } from '../view.js';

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
