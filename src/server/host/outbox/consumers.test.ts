import { expect, it } from 'vitest';
import { DAY_MS } from '../../../rules/dates.js';
import { Consumer, Consumers } from './consumers.js';

const at = (address: string) => new Consumer(address, address, new Set(), () => {});

it('remembers a consumer that disconnected without notice for a day, unless it returns', () => {
  const consumers = new Consumers(0);
  for (const address of ['a:1', 'b:1']) consumers.recordEnd(at(address), 1_000);
  consumers.recordEnd(Object.assign(at('c:1'), { leaving: true }), 1_000);
  expect(consumers.disconnected(2_000)).toEqual(['a:1', 'b:1']);
  consumers.all.add(at('a:1'));
  expect(consumers.disconnected(2_000)).toEqual(['b:1']);
  expect(consumers.disconnected(1_000 + DAY_MS)).toEqual([]);
});

it('remembers only the latest 32 disconnected consumers', () => {
  const consumers = new Consumers(0);
  const addresses = Array.from({ length: 40 }, (_, port) => `a:${port}`);
  for (const address of addresses) consumers.recordEnd(at(address), 1_000);
  expect(consumers.disconnected(2_000)).toEqual(addresses.slice(8));
});
