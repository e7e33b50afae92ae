import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../../../test/until.js';
import { CONNECT_MS, Connection, isConnected } from './connection.js';

/** The sockets that a proxy in front of a gRPC server has accepted. It passes no bytes until the test calls `pass`. */
let accepted: Socket[];
let pass: (socket: Socket) => void;
let connection: Connection;

beforeEach(async () => {
  const server = new Server();
  const port = await new Promise<number>((resolve) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
  );
  accepted = [];
  const proxy = createServer((socket) => accepted.push(socket.on('error', () => {})));
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  pass = (socket) => socket.pipe(connect(port, '127.0.0.1').on('error', () => {})).pipe(socket);
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0 };
  connection = new Connection(() => new Client(address, credentials.createInsecure(), options));
  onTestFinished(() => {
    connection.close();
    for (const socket of accepted) socket.destroy();
    proxy.close();
    server.forceShutdown();
  });
});

afterEach(() => vi.restoreAllMocks());

const wait = (limitMs: number): Promise<Client | undefined> =>
  new Promise((resolve) => connection.wait(limitMs, resolve));

test.each([
  ['a new attempt, although the first is still stuck', 1],
  ['the first attempt, if the server was only slow', 0],
])('connects with %s', async (_, passed) => {
  expect(await wait(1)).toBeUndefined();
  await until(() => accepted.length === 1);
  vi.spyOn(performance, 'now').mockReturnValueOnce(performance.now() + CONNECT_MS);
  const waited = wait(60_000);
  await until(() => accepted.length === 2);
  pass(accepted[passed]!);
  const channel = await waited;
  expect(isConnected(channel!)).toBe(true);
  expect(await wait(1)).toBe(channel);
});

test('ends the wait when it is closed', async () => {
  const waited = wait(60_000);
  connection.close();
  expect(await waited).toBeUndefined();
});
