import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ConnectionPool } from './connection-pool.js';

const OK = 'HTTP/1.1 200 OK\r\n';
const TWO_BYTES = `${OK}content-length: 2\r\n\r\nok`;

/** Sends one request to a server that replies with these bytes and closes the connection. */
async function outcomeOf(reply: string): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(reply)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const pool = new ConnectionPool({ timeoutMs: 20_000, responseBytesMax: 4 });
  onTestFinished(() => {
    server.close();
  });
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  return await pool.exchange(url, { method: 'POST', headers: {}, body: '{}' }).then(
    ({ status, body }) => `${status} ${body?.toString() ?? 'too long'}`,
    () => 'failed',
  );
}

describe('a connection pool', () => {
  it.each([
    ['no response', '', 'failed'],
    ['another protocol', '220 mail.example ESMTP\r\n', 'failed'],
    ['an upgrade', 'HTTP/1.1 101 Switching\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n', 'failed'],
    ['an invalid status', 'HTTP/1.1 099 Odd\r\ncontent-length: 0\r\n\r\n', 'failed'],
    ['oversized headers', `${OK}x: ${'y'.repeat(100_000)}\r\n\r\n`, 'failed'],
    ['a truncated body', `${OK}connection: close\r\ncontent-length: 3\r\n\r\nok`, 'failed'],
    ['only an interim response', 'HTTP/1.1 103 Hints\r\nconnection: close\r\n\r\n', 'failed'],
    ['an interim response first', `HTTP/1.1 103 Hints\r\n\r\n${TWO_BYTES}`, '200 ok'],
    ['an unrequested 100 Continue', `HTTP/1.1 100 Continue\r\n\r\n${TWO_BYTES}`, 'failed'],
    ['two responses', TWO_BYTES + TWO_BYTES, '200 ok'],
    ['a body that ends with the connection', 'HTTP/1.0 200 OK\r\n\r\nok', '200 ok'],
    ['a long body', `${OK}content-length: 5\r\n\r\n12345`, '200 too long'],
    ['a long body that ends with the connection', 'HTTP/1.0 200 OK\r\n\r\n12345', '200 too long'],
  ])('handles a server that sends %s', async (_, reply, outcome) => {
    expect(await outcomeOf(reply)).toBe(outcome);
  });

  it.each([
    ['', {}, 'none'],
    ['bank:p%40ss@', {}, `Basic ${btoa('bank:p@ss')}`],
    ['bank:p%40ss@', { authorization: 'Bearer key' }, 'Bearer key'],
  ])(
    'authenticates with the credentials "%s" in a URL and the headers %j',
    async (credentials, headers, sent) => {
      const server = createHttpServer((request, response) =>
        response.end(request.headers.authorization ?? 'none'),
      );
      await once(server.listen(0, '127.0.0.1'), 'listening');
      onTestFinished(() => server.close().closeAllConnections());
      const url = new URL(`http://${credentials}127.0.0.1:${(server.address() as AddressInfo).port}/`);
      const pool = new ConnectionPool({ timeoutMs: 20_000, responseBytesMax: 100 });
      expect(String((await pool.exchange(url, { method: 'POST', headers, body: '{}' })).body)).toBe(sent);
    },
  );
});
