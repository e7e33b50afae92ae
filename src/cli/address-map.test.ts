import { expect, it } from 'vitest';
import { addressMapOf, mappedUrl } from './address-map.js';

it('reads pairs of addresses, and applies them to a payment link', () => {
  const map = addressMapOf({ RAILKV_ADDRESS_MAP: 's:7401=[::1]:1, localhost:7600 = bank:7601,' });
  expect(map).toEqual({ 's:7401': '[::1]:1', 'localhost:7600': 'bank:7601' });
  expect(mappedUrl('http://localhost:7600/pay/1', map)).toBe('http://bank:7601/pay/1');
  expect(mappedUrl('http://localhost:7/pay/1', map)).toBe('http://localhost:7/pay/1');
});

it.each(['s:7401', 's=localhost:1', 'a:1=b:2=c:3'])('refuses the entry %s', (entry) => {
  expect(() => addressMapOf({ RAILKV_ADDRESS_MAP: entry })).toThrow('is not a pair of addresses');
});
