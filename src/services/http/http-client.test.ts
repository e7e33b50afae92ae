import { once } from 'node:events';
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { HttpRequest } from '../http-exchange.js';
import { CONNECTIONS_MAX, SERVERS_MAX } from './connection-pool.js';
import { httpClient } from './http-client.js';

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
    const send = httpClient();
    const answers = await Promise.all(Array.from({ length: 3 * CONNECTIONS_MAX }, () => send(request)));
    for (const answer of answers)
      expect(answer).toMatchObject({ status: 200, headers: { 'retry-after': '1' }, body: '北京南' });
    expect(connections).toBeLessThanOrEqual(CONNECTIONS_MAX);
  });

  it('times out requests to a silent server, including those that wait for a connection', async () => {
    const request = await serve(() => {});
    const send = httpClient(50);
    const results = await Promise.allSettled(
      Array.from({ length: CONNECTIONS_MAX + 1 }, () => send(request)),
    );
    for (const result of results)
      expect(result).toMatchObject({ reason: { message: expect.stringContaining('within 0.05 s') } });
  });

  it('has all its connections again after requests have timed out or could not be sent', async () => {
    const waiting: ServerResponse[] = [];
    const request = await serve((incoming, response) => {
      if (incoming.method === 'PUT' && waiting.push(response) === CONNECTIONS_MAX)
        for (const each of waiting) each.end();
    });
    const send = httpClient(1_000);
    const many = (each: HttpRequest) =>
      Promise.allSettled(Array.from({ length: CONNECTIONS_MAX }, () => send(each)));
    const failed = await Promise.all([
      many(request),
      many({ ...request, headers: { name: 'a\nb' } }),
      many(request),
    ]);
    expect(new Set(failed.flat().map(({ status }) => status))).toEqual(new Set(['rejected']));
    const answered = await many({ ...request, method: 'PUT' });
    expect(new Set(answered.map(({ status }) => status))).toEqual(new Set(['fulfilled']));
  });

  it('finishes the requests to a server that it has stopped keeping connections for', async () => {
    const request = await serve(() => {});
    const send = httpClient();
    const answer = send(request);
    const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
    // The invalid header makes these requests fail before they connect.
    const others = Array.from({ length: SERVERS_MAX }, (_, at) =>
      send({ ...request, url: `http://other-${at}.invalid/`, headers: { name: 'a\nb' } }),
    );
    await Promise.allSettled(others);
    const closed = once(response.socket!, 'close');
    response.end('late');
    expect((await answer).body).toBe('late');
    await closed;
  });

  it('skips an informational response', async () => {
    const request = await serve((_, response) => {
      response.writeEarlyHints({ link: '</style.css>; rel=preload' });
      response.end('final');
    });
    expect(await httpClient()(request)).toMatchObject({ status: 200, body: 'final' });
  });

  it('fails when the response is cut off', async () => {
    const request = await serve((_, response) => response.write('{"state":', () => response.destroy()));
    await expect(httpClient()(request)).rejects.toMatchObject({ code: 'UND_ERR_SOCKET' });
  });

  it('does not follow a redirect', async () => {
    const request = await serve((_, response) => response.writeHead(307, { location: '/other' }).end());
    expect((await httpClient()(request)).status).toBe(307);
  });
});
