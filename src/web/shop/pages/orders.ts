/** The list of a buyer's orders, newest first. */
import { html } from 'hono/html';
import type { BuyerOrder } from '../../sales/sales.js';
import { icon } from '../parts/icons.js';
import { departureDate, remarks, routeOf, timeline } from '../parts/journey.js';
import { notice, render } from '../parts/layout.js';
import type { Html, View } from '../view.js';
import { stateBadge } from './order.js';

export async function showOrders(view: View): Promise<Response> {
  const { texts } = view;
  const page = { cursor: view.context.req.query('cursor') };
  const { orders, unanswered, next } = await view.shop.sales.orders(await view.buyer(), page);
  await view.translate(orders.flatMap(({ order }) => [order.from, order.to]));
  const isEmpty = orders.length === 0 && unanswered.length === 0 && next === undefined;
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.myOrders}</h1>
${unanswered.length > 0 && notice('warn', texts.ordersUnanswered(unanswered.length))}
${isEmpty && html`<div class="card stack message">${icon('ticket')}<h2>${texts.noOrders}</h2><a class="button primary" href="${view.link('/')}">${texts.findTrains}</a></div>`}
${orders.length > 0 && html`<ol class="stack">${orders.map((order) => orderRow(view, order))}</ol>`}
${next && html`<div class="row actions"><a class="button" href="${view.link('/orders', { cursor: next })}">${texts.olderOrders}</a></div>`}
<p class="hint">${texts.ordersRetention}</p>
</div>`;
  return await render(view, { title: texts.myOrders, content });
}

function orderRow(view: View, { id, order, price }: BuyerOrder): Html {
  const { texts, format } = view;
  const { money, state } = order;
  return html`<li class="card stack order">
<div class="row spread"><h2>${format.date(departureDate(order))}</h2>${stateBadge(view, state)}</div>
${timeline(view, order)}${(state === 'held' || state === 'sold') && remarks(view, order)}
<div class="row spread"><p class="hint">${format.seatClass(order.class)} · ${texts.passengerCount(order.tickets.length)}${money && ` · ${format.money(price, money.currency)}`}</p>
<a class="link" href="${view.link(`/orders/${id}`)}">${texts.viewOrder} <span class="unseen">${routeOf(view, order)}</span>${icon('arrow')}</a></div>
</li>`;
}
