import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../client/testing/virtual-clock.js';
import { BankInMemory } from './bank-in-memory.js';
import { termsOf } from './terms.js';

it('a crashed bank writes nothing to the ledger of its successor', async () => {
  const clock = new VirtualClock();
  const taken: (() => void)[] = [];
  const bank = new BankInMemory(
    clock,
    () => new Promise((resolve) => taken.push(() => resolve({ status: 200, headers: {}, body: '' }))),
  );
  const open = (reference: string) =>
    bank.provider.create(termsOf({ cluster: 'main', reference, buyer: 'alice' }, 100), reference);
  await bank.pay((await open('o1')).id);
  await clock.advance(1);
  expect(taken).toHaveLength(1);
  bank.restart();
  taken[0]?.();
  await clock.advance(1);
  const { id } = await open('o2');
  bank.restart();
  expect(await bank.provider.get(id)).toMatchObject({ state: 'open' });
});
