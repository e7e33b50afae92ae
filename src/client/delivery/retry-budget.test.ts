import { expect, test, vi } from 'vitest';
import { seededRandom } from '../../env/seeded-random.js';
import { BACKOFF_BASE_MS, BACKOFF_CAP_MS, Backoff } from '../retry/backoff.js';
import { PURCHASE, testClient } from '../testing/test-client.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import { RetryBudget } from './retry-budget.js';

function spend(budget: RetryBudget): number {
  let taken = 0;
  while (budget.take()) taken += 1;
  return taken;
}

test('a full budget allows a burst, and then what calls and time earn', async () => {
  const clock = new VirtualClock();
  const budget = new RetryBudget(clock);
  expect(spend(budget)).toBe(200);
  for (let call = 0; call < 40; call += 1) budget.deposit();
  expect(spend(budget)).toBe(10);
  await clock.advance(2_000);
  expect(spend(budget)).toBe(40);
});

test('a budget never holds more than its bucket', async () => {
  const clock = new VirtualClock();
  const budget = new RetryBudget(clock);
  await clock.advance(3_600_000);
  for (let call = 0; call < 10_000; call += 1) budget.deposit();
  expect(spend(budget)).toBe(200);
});

test('waits are spread over the whole of a window that doubles up to its cap', () => {
  const random = seededRandom(7);
  const windows = Array.from({ length: 9 }, (_, waits) =>
    Math.min(BACKOFF_CAP_MS, BACKOFF_BASE_MS * 2 ** waits),
  );
  const longest = windows.map(() => 0);
  for (let client = 0; client < 500; client += 1) {
    const backoff = new Backoff(random);
    windows.forEach((window, at) => {
      const wait = backoff.next();
      expect(wait).toBeLessThan(window);
      longest[at] = Math.max(longest[at] ?? 0, wait);
    });
  }
  expect(windows.every((window, at) => (longest[at] ?? 0) > window * 0.9)).toBe(true);
});

test('the node’s retry delay is added to the jitter', () => {
  const backoff = new Backoff({ next: () => 0.5 });
  expect(backoff.next(300)).toBe(300 + BACKOFF_BASE_MS / 2);
  expect(backoff.longest(700)).toBe(700 + BACKOFF_CAP_MS / 4);
});

test('a short retry delay from the node does not lengthen the backoff of a spent budget', () => {
  expect(new Backoff({ next: () => 0.5 }).longest(200)).toBe(BACKOFF_CAP_MS * 0.75);
});

test('a purchase earns as much as any other call', async () => {
  const { cluster, railkv, run } = await testClient();
  cluster.addLine('jinghu', 2);
  await run(railkv.tickets.buy(PURCHASE));
  const deposit = vi.spyOn(RetryBudget.prototype, 'deposit');
  await run(railkv.tickets.buy(PURCHASE));
  expect(deposit).toHaveBeenCalledTimes(1);
  deposit.mockRestore();
});
