import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Clock } from '../../../env/env.js';
import { WebListener } from './web-listener.js';
import { WebMetrics } from './web-metrics.js';

it.each([
  [431, `GET / HTTP/1.1\r\ncookie: ${'x'.repeat(17_000)}`],
  [400, 'FOO / HTTP/1.1\r\n'],
])('lets a proxy finish sending a request that gets %i, for a limited time', async (status, head) => {
  const timers: (() => void)[] = [];
  const clock: Clock = {
    wallMs: () => 0,
    monotonicMs: () => 0,
    soon: setImmediate,
    after: (_, callback) => {
      timers.push(callback);
      return { cancel: () => undefined };
    },
  };
  const fireTimers = (): void => {
    for (const fire of timers.splice(0)) fire();
  };
  const limits = { connections: 10, requestsInProgress: 10, requestsPerAddress: 10 };
  const listener = await WebListener.open(
    { address: '127.0.0.1:0', trustedProxies: [], limits },
    clock,
    new WebMetrics(),
  );
  onTestFinished(async () => {
    const closed = listener.close(0);
    fireTimers();
    await closed;
  });
  const socket = connect({
    host: '127.0.0.1',
    port: Number(new URL(listener.publicUrl).port),
    allowHalfOpen: true,
  });
  socket.on('error', () => undefined).write(head);
  expect(String(await once(socket, 'data'))).toContain(`HTTP/1.1 ${status} `);
  // This exceeds the kernel's buffers, so it succeeds only if the listener reads it.
  const canSend = () =>
    new Promise((resolve) =>
      socket.write(Buffer.alloc(2 ** 24, 'x'), (error) => resolve(!error && !socket.destroyed)),
    );
  expect(await canSend()).toBe(true);
  fireTimers();
  await expect.poll(canSend, { timeout: 60_000 }).toBe(false);
});
