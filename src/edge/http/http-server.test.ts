import { Agent, type IncomingMessage, request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../test/until.js';
import { HttpServer, POSTS_MAX, type Post, type PostResponse } from './http-server.js';

let server: HttpServer;
let address: string;
let agent: Agent;
let sockets: Socket[];
/** Each function completes one POST that the server is handling. */
let inProgress: (() => void)[];

/** Rejects a POST to /forged before it is admitted, as a webhook handler rejects a wrong signature. */
async function posted({ path, admit }: Post): Promise<PostResponse> {
  if (path === '/forged') return { status: 401, text: '' };
  admit();
  return await new Promise((resolve) => inProgress.push(() => resolve({ status: 200, text: '' })));
}

beforeEach(async () => {
  inProgress = [];
  sockets = [];
  agent = new Agent({ keepAlive: true });
  server = new HttpServer(
    {
      metrics: async () => ({ contentType: 'text/plain', text: '' }),
      notReady: () => undefined,
      posted,
    },
    60_000,
  );
  address = await server.listen('127.0.0.1:0');
});

afterEach(async () => {
  agent.destroy();
  for (const socket of sockets) socket.destroy();
  await server.close();
});

function send(method: string, path: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    request(`http://${address}${path}`, { method, agent }, (response) => resolve(response.resume()))
      .on('error', reject)
      .end();
  });
}

const post = (): Promise<IncomingMessage> => send('POST', '/webhooks/sandbox');

async function fillWithPosts(): Promise<{ readonly finish: () => Promise<Set<number | undefined>> }> {
  const posts = Promise.all(Array.from({ length: POSTS_MAX }, post));
  await Promise.race([posts, until(() => inProgress.length === POSTS_MAX)]);
  return {
    async finish() {
      for (const complete of inProgress.splice(0)) complete();
      return new Set((await posts).map(({ statusCode }) => statusCode));
    },
  };
}

describe('the HTTP listener under load', () => {
  it('refuses a POST past its limit with Retry-After, and accepts POSTs again afterwards', async () => {
    const { finish } = await fillWithPosts();
    const refused = await post();
    expect([refused.statusCode, refused.headers['retry-after']]).toEqual([503, '1']);
    expect(server.postsRefused).toBe(1);
    expect(await finish()).toEqual(new Set([200]));
    expect(await (await fillWithPosts()).finish()).toEqual(new Set([200]));
  });

  it('does not count POSTs that are unauthenticated or incomplete against the limit', async () => {
    const [host, port] = address.split(':');
    for (let opened = 0; opened < 8; opened += 1) {
      const socket = connect(Number(port), host).on('error', () => {});
      sockets.push(socket);
      await new Promise((resolve) =>
        socket.write('POST /webhooks/sandbox HTTP/1.1\r\nhost: x\r\ncontent-length: 9\r\n\r\n', resolve),
      );
    }
    const { finish } = await fillWithPosts();
    expect((await send('POST', '/forged')).statusCode).toBe(401);
    expect([server.postsRefused, await finish()]).toEqual([0, new Set([200])]);
  });

  it('closes a silent connection, but not one whose POST is being processed', async () => {
    await server.close();
    server = new HttpServer({ posted }, 500);
    address = await server.listen('127.0.0.1:0');
    const slow = post();
    await until(() => inProgress.length === 1);
    const [host, port] = address.split(':');
    await new Promise((resolve) => connect(Number(port), host).resume().on('close', resolve));
    inProgress[0]?.();
    expect((await slow).statusCode).toBe(200);
  });

  it('answers health checks while POSTs and idle connections take up every connection', async () => {
    const { finish } = await fillWithPosts();
    const [host, port] = address.split(':');
    let closed = 0;
    for (let opened = 0; closed === 0; opened += 1) {
      expect(opened, 'the number of connections is limited').toBeLessThan(4 * POSTS_MAX);
      const socket = connect(Number(port), host).on('error', () => {});
      sockets.push(socket.resume().on('close', () => (closed += 1)));
      await new Promise((resolve) => socket.once('connect', resolve));
    }
    for (const path of ['/healthz', '/readyz', '/metrics'])
      expect((await send('GET', path)).statusCode).toBe(200);
    expect(await finish()).toEqual(new Set([200]));
  });
});
