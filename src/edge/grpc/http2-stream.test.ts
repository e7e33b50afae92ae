import { connect, type Http2Stream } from 'node:http2';
import type { ServerDuplexStream, ServerUnaryCall, sendUnaryData } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../../test/until.js';
import { ADMIN, PEER } from '../../proto/services.js';
import { releaseWhenClosed, widenWindow } from './http2-stream.js';
import { GrpcListener } from './listener.js';
import { asBytes } from './method-handlers.js';
import { testEnv } from './testing.js';

const WINDOW_BYTES = 2 ** 21;
const LIMITS = {
  connections: 1,
  streams: 7,
  messageBytes: 1_024,
  idleMs: 60_000,
  silentMs: 60_000,
  distrustedMs: 0,
};

it('widening the window applies to both the stream and the connection', async () => {
  const listener = new GrpcListener(LIMITS, { env: testEnv, next: '' });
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

it('a closed stream keeps no reference to its completed call', async () => {
  const listener = new GrpcListener(LIMITS, { env: testEnv, next: '' });
  onTestFinished(() => listener.close(0));
  let stream: Http2Stream | undefined;
  const status = (call: ServerUnaryCall<Buffer, Buffer>, respond: sendUnaryData<Buffer>): void => {
    releaseWhenClosed(call);
    ({ stream } = (call as unknown as { call: { stream: Http2Stream } }).call);
    respond(null, Buffer.of(7));
  };
  listener.addService({ status: asBytes(ADMIN.nodeStatus) }, { status });
  const session = connect(`http://${await listener.listen('127.0.0.1:0', 'peers')}`);
  onTestFinished(() => session.destroy());
  const headers = { ':method': 'POST', ':path': ADMIN.nodeStatus.path, 'content-type': 'application/grpc' };
  const answer = await session.request(headers).end(Buffer.alloc(5)).toArray();
  expect(Buffer.concat(answer)).toEqual(Buffer.of(0, 0, 0, 0, 1, 7));
  await until(() => stream?.eventNames().length === 0);
});
