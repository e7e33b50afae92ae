import { expect, it } from 'vitest';
import { type Order, RailkvError } from '../../client/index.js';
import { refundOnce } from './refund.js';

it.each([
  [['ann'], ['ben'], true],
  [['ann', 'ben'], ['ben'], false],
  [undefined, ['ben'], true],
  [undefined, ['ann', 'ben'], false],
])(
  'after the ended tickets %j, of which %j were changed, a refund is a repeat: %s',
  async (asked, changed, isRepeat) => {
    const order = {
      state: 'refunded',
      tickets: ['ann', 'ben'].map((passengerId) => ({ passengerId, state: 'refunded' })),
      links: [{ kind: 'change', passengers: changed }],
    } as unknown as Order;
    const refusal = new RailkvError('ALREADY_REFUNDED', 'the ticket has ended');
    const result = refundOnce(
      asked,
      () => Promise.reject(refusal),
      async () => ({ order }),
    );
    if (isRepeat) await expect(result).resolves.toMatchObject({ isRepeat });
    else await expect(result).rejects.toBe(refusal);
  },
);
