import { expect, it, vi } from 'vitest';
import { runWith } from './testing/fakes.js';
import { sampleOrder } from './testing/samples.js';

it('a command takes a reference as a ticket prints it', async () => {
  const order = vi.fn(async (_reference: string) => sampleOrder());
  await runWith(['order', 'Valley Line/232/2026-12-01/x'], { tickets: { order } });
  expect(order.mock.calls[0]?.[0]).toBe('Valley%20Line/232/2026-12-01/x');
});
