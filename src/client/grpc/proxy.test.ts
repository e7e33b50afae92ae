import { describe, expect, it } from 'vitest';
import { bypassesProxy } from './proxy.js';

describe('a proxy set in the environment', () => {
  it.each(['127.0.0.1:7201', '127.0.0.5:7201', '[::1]:7201', 'localhost:7201', 'n1.localhost:7201'])(
    'is not asked for %s, which is this machine',
    (address) => expect(bypassesProxy(address, {})).toBe(true),
  );

  it.each(['10.0.0.1:7201', 'n1.example:7201', '[2001:db8::7]:7201'])('is used for %s', (address) =>
    expect(bypassesProxy(address, { NO_PROXY: 'other.example,10.0.0.2,2001:db8::8' })).toBe(false),
  );

  it.each([
    ['n1.example:7201', 'n1.example'],
    ['n1.rail.example:7201', 'one, .rail.example'],
    ['n1.rail.example:7201', 'RAIL.example'],
    ['n1.rail.example:7201', '*.rail.example'],
    ['n1.example:7201', '*'],
    ['n1.example:7201', 'n1.example:7201'],
    ['10.0.0.1:7201', '10.0.0.1'],
    ['10.1.2.3:7201', '192.168.0.0/16 10.0.0.0/8'],
    ['[2001:db8::7]:7201', '2001:db8::/32'],
    ['[2001:db8::7]:7201', '[2001:db8::7]:7201'],
  ])('is bypassed for %s if NO_PROXY is %s', (address, named) => {
    expect(bypassesProxy(address, { NO_PROXY: named })).toBe(true);
    expect(bypassesProxy(address, { no_proxy: named })).toBe(true);
  });

  it.each([
    ['n1.example:7201', 'n1.example:80'],
    ['myexample:7201', 'example'],
    ['110.0.0.1:7201', '10.0.0.1'],
    ['10.0.0.1:7201', '10.0.0.1/99'],
  ])('is used for %s although NO_PROXY is %s', (address, named) =>
    expect(bypassesProxy(address, { NO_PROXY: named })).toBe(false),
  );
});
