import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { HttpRequest } from '../http-exchange.js';
import { CONNECTIONS_MIN, httpClient } from './http-client.js';

let server: Server;
let connections: number;
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

async function serve(listener: RequestListener): Promise<HttpRequest> {
  connections = 0;
  server = createServer(listener).on('connection', () => (connections += 1));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return { method: 'POST', url, headers: {}, body: '北京南' };
}

describe('the HTTP client', () => {
  it('sends a burst of requests over a limited number of reused connections', async () => {
    const request = await serve((incoming, response) => incoming.pipe(response.setHeader('retry-after', 1)));
    const send = httpClient(undefined, Infinity);
    const answers = await Promise.all(Array.from({ length: 3 * CONNECTIONS_MIN }, () => send(request)));
    for (const answer of answers)
      expect(answer).toMatchObject({ status: 200, headers: { 'retry-after': '1' }, body: '北京南' });
    expect(connections).toBeLessThanOrEqual(CONNECTIONS_MIN);
  });

  it('opens more connections if requests wait while the responses are slow', async () => {
    const request = await serve((incoming, response) => incoming.pipe(response));
    const send = httpClient(undefined, 0);
    for (let burst = 0; burst < 2; burst += 1)
      await Promise.all(Array.from({ length: 2 * CONNECTIONS_MIN }, () => send(request)));
    expect(connections).toBeGreaterThan(CONNECTIONS_MIN);
  });

  it('times out requests to a silent server, including those that wait for a connection', async () => {
    const request = await serve(() => {});
    const send = httpClient(50);
    const results = await Promise.allSettled(
      Array.from({ length: CONNECTIONS_MIN + 1 }, () => send(request)),
    );
    for (const result of results)
      expect(result).toMatchObject({ reason: { message: expect.stringContaining('within 0.05 s') } });
  });

  it('fails when the response is cut off', async () => {
    const request = await serve((_, response) => response.write('{"state":', () => response.destroy()));
    await expect(httpClient()(request)).rejects.toMatchObject({ code: 'ECONNRESET' });
  });

  it('ignores an unrequested 100 Continue, which some servers send', async () => {
    const request = await serve((_, response) => response.writeContinue(() => response.end('ok')));
    expect(await httpClient()(request)).toMatchObject({ status: 200, body: 'ok' });
  });

  it('does not follow a redirect', async () => {
    const request = await serve((_, response) => response.writeHead(307, { location: '/other' }).end());
    expect((await httpClient()(request)).status).toBe(307);
  });
});
