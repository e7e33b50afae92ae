import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { rootCertificates } from 'node:tls';
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../test/until.js';
import { PLACEMENT } from '../../proto/services.js';
import { ClosingCredentials } from './closing-credentials.js';
import { GrpcTransport } from './grpc-transport.js';

test.each([
  ['TLS', { tls: { ca: rootCertificates.join('\n') } }],
  ['HTTP/2', {}],
])('closing the transport closes a socket whose %s handshake gets no response', async (_, security) => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.resume().on('error', () => {})));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const transport = new GrpcTransport(security);
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const attempt = { metadata: { caller: 'alice' }, timeoutMs: 60_000 };
  const failed = transport.unary(address, PLACEMENT.getCluster, {}, attempt).catch((error: unknown) => error);
  await until(() => sockets.some(({ bytesRead }) => bytesRead > 0));
  await transport.close();
  expect(await failed).toBeInstanceOf(Error);
  await until(() => sockets.every(({ closed }) => closed));
});

test('a call in progress finishes after its channel was closed', async () => {
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  const port = await new Promise<number>((resolve) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
  );
  const client = new Client(`127.0.0.1:${port}`, new ClosingCredentials(credentials.createInsecure()), {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
  });
  const { getCluster } = PLACEMENT;
  server.addService(
    { getCluster },
    {
      getCluster: (_: unknown, respond: (error: null, response: object) => void) => {
        client.close();
        setImmediate(() => respond(null, { revision: 7 }));
      },
    },
  );
  const { path, requestSerialize, responseDeserialize } = getCluster;
  const result = await new Promise((resolve) =>
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, {}, (error, response) =>
      resolve(error ?? response),
    ),
  );
  expect(result).toMatchObject({ revision: 7 });
});
