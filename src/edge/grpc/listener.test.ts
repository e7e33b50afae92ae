import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../env/env.js';
import { FULL_WARNING_MS, GrpcListener } from './listener.js';
import { testEnv } from './testing.js';

it('a full listener closes new connections, and logs that once a minute', async () => {
  let nowMs = 0;
  const warn = vi.fn();
  const env = { clock: { ...testEnv.clock, monotonicMs: () => nowMs }, log: { ...silentLogger, warn } };
  const limits = {
    connections: 0,
    streams: 1,
    messageBytes: 1_024,
    idleMs: 60_000,
    silentMs: 60_000,
    distrustedMs: 0,
  };
  const listener = new GrpcListener(limits, { env, next: 'close some' });
  onTestFinished(() => listener.close(0));
  const port = Number((await listener.listen('127.0.0.1:0', 'clients')).split(':')[1]);
  for (nowMs of [0, 1, FULL_WARNING_MS - 1, FULL_WARNING_MS])
    await once(connect(port, '127.0.0.1').resume(), 'close');
  expect(warn.mock.calls).toEqual(
    [1, 4].map((refused) => [
      { port, limit: 0, refused, next: 'close some' },
      'connection limit reached: new connections are closed',
    ]),
  );
});
