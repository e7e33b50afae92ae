import { connect } from 'node:http2';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../../test/until.js';
import { PEER } from '../../proto/services.js';
import { widenWindow } from './http2-stream.js';
import { GrpcListener } from './listener.js';
import { asBytes } from './method-handlers.js';

const WINDOW_BYTES = 2 ** 21;
const LIMITS = {
  connections: 1,
  streams: 7,
  messageBytes: 1_024,
  idleMs: 60_000,
  silentMs: 60_000,
  distrustedMs: 0,
};

it('a caller may have as much under way as the window was widened to, on its stream and its connection', async () => {
  const listener = new GrpcListener(LIMITS);
  onTestFinished(() => listener.close(0));
  listener.addService(
    { exchange: asBytes(PEER.exchange) },
    { exchange: (call: ServerDuplexStream<Buffer, Buffer>) => widenWindow(call, WINDOW_BYTES) },
  );
  const session = connect(`http://${await listener.listen('127.0.0.1:0', 'peers')}`);
  onTestFinished(() => session.destroy());
  session.request({ ':method': 'POST', ':path': PEER.exchange.path, 'content-type': 'application/grpc' });
  await until(() => session.state.remoteWindowSize === WINDOW_BYTES);
  expect(session.remoteSettings).toMatchObject({ initialWindowSize: WINDOW_BYTES, maxConcurrentStreams: 7 });
});
