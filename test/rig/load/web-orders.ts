/** What a buyer does who orders through the gateway's HTTP API. */
import type { Entry } from '../history.js';
import { type Buyer, refusal } from './buyer.js';
import { askGateway, type GatewayAccess } from './gateway.js';
import { submitCard } from './passengers.js';
import type { WebOffer, WebOrder } from './plan.js';

export interface ShownOrder {
  readonly id: string;
  readonly state: string;
  readonly tickets: readonly { readonly seat: string }[];
}

/** @throws Refusal */
export async function callApi<T>(
  gateway: GatewayAccess,
  buyer: string,
  method: string,
  path: string,
  body?: object,
): Promise<T> {
  const headers = {
    'railkv-buyer': buyer,
    ...(gateway.token && { authorization: `Bearer ${gateway.token}` }),
    ...(body && { 'content-type': 'application/json' }),
    ...(path === '/orders' && { 'idempotency-key': buyer }),
  };
  const { status, value } = await askGateway(gateway, `/v1${path}`, { method, headers }, JSON.stringify(body))
    .then(({ status, body }) => ({ status, value: JSON.parse(body) }))
    .catch((error: unknown) => Promise.reject(refusal('UNKNOWN', `${method} ${path}: ${String(error)}`)));
  if (status < 300) return value as T;
  throw refusal(value.reason, value.detail, value.retry);
}

export function orderOnWeb(buyer: Buyer, wish: WebOrder, gateway: GatewayAccess): Promise<Entry> {
  const api = <T>(method: string, path: string, body?: object): Promise<T> =>
    callApi<T>(gateway, buyer.id, method, path, body);
  const search = async (query: string): Promise<WebOffer> => {
    await api('PUT', '/contact', { email: `${buyer.id}@example.com` });
    const { data } = await api<{ data: WebOffer[] }>('GET', `/offers?${query}`);
    const offers = data.filter(({ classes }) => classes.some((each) => each.class === 'second'));
    // A search may lack a line while its group fails over.
    if (offers.length === 0) throw refusal('NO_LEADER', 'the search found no train');
    return offers[Math.floor(Math.random() * offers.length)]!;
  };
  return buyer.record('order', wish.line, async (entry) => {
    entry.via = 'gateway';
    const see = ({ id, state, tickets }: ShownOrder): ShownOrder => {
      const seats = tickets.map(({ seat: label }) => {
        const [coach = '', seat = ''] = label.split('-');
        return { passenger: buyer.id, coach: Number(coach), seat };
      });
      Object.assign(entry, { order: { reference: id, state, seats }, shown: tickets });
      return { id, state, tickets };
    };
    const { offer: wanted } = wish;
    const offer = typeof wanted === 'string' ? await buyer.call(() => search(wanted)) : wanted;
    const price = offer.classes.find((each) => each.class === 'second')?.price;
    const request = { offer: offer.id, class: 'second', price, passengers: [{ id: buyer.id }] };
    const { id } = see(await buyer.call(() => api<ShownOrder>('POST', '/orders', request)));
    const { url } = await buyer.call(() => api<{ url: string }>('POST', `/orders/${id}/payment`, {}));
    await submitCard(url);
    await buyer.call(async () => {
      const { state } = see(await api<ShownOrder>('GET', `/orders/${id}`));
      if (state !== 'sold')
        throw refusal('NOT_PAID', `the paid order is ${state}`, state === 'held' ? 'later' : 'never');
    });
  });
}
