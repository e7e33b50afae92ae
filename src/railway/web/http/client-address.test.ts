import { expect, it } from 'vitest';
import { ClientAddresses } from './client-address.js';

const addresses = new ClientAddresses(['10.0.0.0/8', '192.0.2.7', 'fd00::/8']);

it.each([
  ['ignores the header of a client', '198.51.100.1', '203.0.113.5', '198.51.100.1'],
  ['believes a proxy', '192.0.2.7', '203.0.113.5', '203.0.113.5'],
  [
    'skips proxies, and ignores entries that the client wrote',
    '10.0.0.1',
    '198.51.100.9, 203.0.113.5, 10.0.0.2',
    '203.0.113.5',
  ],
  ['counts against the proxy if it names no client', '10.0.0.1', undefined, '10.0.0.1'],
  ['stops at an entry that is not an address', '10.0.0.1', '203.0.113.5, unknown', '10.0.0.1'],
  ['drops a port', 'fd00::1', '203.0.113.5:4711', '203.0.113.5'],
  ['unwraps IPv4 on a dual-stack socket', '::ffff:10.0.0.1', '::ffff:203.0.113.5', '203.0.113.5'],
  ['counts a whole IPv6 /64 as one', '2001:db8:1:2:a:b:c:d', undefined, '2001:db8:1:2::/64'],
  ['does so behind a proxy too', '10.0.0.1', '[2001:db8:1:2::9]:4711', '2001:db8:1:2::/64'],
])('the address of a request %s', (_, peer, forwardedFor, expected) => {
  expect(addresses.of(peer, forwardedFor)).toBe(expected);
});
