import { afterEach, expect, it, vi } from 'vitest';
import { PublishWindow } from './publish-window.js';

afterEach(() => void vi.useRealTimers());

it('sends fewer publications while responses are slow, and returns to full speed', async () => {
  vi.useFakeTimers();
  const window = new PublishWindow(() => Date.now());
  let [running, latencyMs] = [0, 1_000];
  for (let n = 0; n < 2_000; n += 1)
    void window.run(async () => {
      running += 1;
      await new Promise((done) => setTimeout(done, latencyMs));
      running -= 1;
    });
  expect(running).toBe(256);
  await vi.advanceTimersByTimeAsync(1_500);
  expect(running).toBe(16);
  latencyMs = 100;
  await vi.advanceTimersByTimeAsync(950);
  expect(running).toBe(256);
});
