import { beforeAll, expect, it } from 'vitest';
import { headerIdentity, type SimGateway, simGateway } from '../../../../test/web/sim-gateway.js';
import { apiApp } from '../api/app.js';
import { shopApp } from '../shop/app.js';

let sim: SimGateway;
beforeAll(async () => {
  sim = await simGateway();
});

it.each([
  ['settle', 'POST', ['/v1/orders/7/payment', '/v1/orders/7/cancel', '/zh/orders/7/refund', '/en/orders/7']],
  ['settle', 'GET', ['/en/orders/7/pay']],
  [
    'read',
    'GET',
    ['/v1/orders/7', '/v1/offers/7', '/v1/offers/7/seats', '/v1/orders?x=/trains', '/en/book/7'],
  ],
  ['sale', 'POST', ['/v1/orders', '/v1/orders?x=/7/payment', '/v1/orders/7/change', '/en/book/7']],
  ['query', 'HEAD', ['/v1/offers?from=A', '/v1/itineraries', '/zh/trains?from=A']],
  ['query', 'GET', ['/en/orders/7/change']],
  ['query', 'GET', ['/v1/%6Fffers?from=A', '/en/orders/../trains', '/en/trains#x']],
])('assigns the class %s to %s %j', (work, method, urls) => {
  for (const url of urls) {
    const app = (url.startsWith('/v1') ? apiApp : shopApp)(sim.gateway, sim.sales, headerIdentity);
    expect(app.routeOf(method, url)?.[2], url).toBe(work);
  }
});
