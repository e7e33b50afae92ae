import { expect, it } from 'vitest';
import { classOf } from './request-class.js';

it.each([
  ['settle', 'POST', ['/v1/orders/7/payment', '/v1/orders/7/cancel', '/zh/orders/7/refund', '/en/orders/7']],
  ['settle', 'GET', ['/en/orders/7/pay']],
  [
    'read',
    'GET',
    ['/v1/orders/7', '/v1/offers/7', '/v1/offers/7/seats', '/v1/orders?x=/trains', '/en/book/7'],
  ],
  ['order', 'POST', ['/v1/orders', '/v1/orders?x=/7/payment', '/v1/orders/7/change', '/en/book/7']],
  ['search', 'GET', ['/v1/offers?from=A', '/v1/itineraries', '/zh/trains?from=A']],
])('assigns the class %s to %s %j', (name, method, urls) => {
  expect(urls.filter((url) => classOf(method, url) !== name)).toEqual([]);
});
