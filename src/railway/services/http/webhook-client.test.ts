import { createSocket, type Socket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { join } from 'node:path';
import { Webhook } from 'standardwebhooks';
import { afterEach, describe, expect, it } from 'vitest';
import { nodeEnv } from '../../../client/grpc/node-env.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import type { Contact } from '../contacts.js';
import { messagesOf } from '../notifications/message.js';
import { orderOf } from '../notifications/testing/fake-ledger.js';
import { WebhookChannel } from '../notifications/webhook-channel.js';
import { WebhookAddresses } from '../webhook-addresses.js';
import { webhookSend } from './webhook-client.js';

const SECRET = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
const servers: Server[] = [];
const sockets: Socket[] = [];

/** @returns the address of a receiver on this machine */
async function receiver(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const bound = server.address();
  return `http://127.0.0.1:${typeof bound === 'object' && bound !== null ? bound.port : 0}/hook`;
}

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.close();
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

const LOOPBACK = new WebhookAddresses(['127.0.0.0/8', '::1/128']);
const [message] = messagesOf(orderOf('o1', [{ kind: 'sold', atMs: 0 }]), 'alice');

/** A name server on this machine, which knows one name and is silent about others. */
async function nameServer(known: string, address: string): Promise<Resolver> {
  const socket = createSocket('udp4');
  sockets.push(socket);
  socket.on('message', (question, { port }) => {
    const end = question.indexOf(0, 12) + 5;
    const name = question.toString('latin1', 13, end - 5).replace(/[^a-z]/g, '.');
    if (name !== known) return;
    const isIp4 = question.readUInt16BE(end - 4) === 1;
    const head = Buffer.from([...question.subarray(0, 2), 0x81, 0x80, 0, 1, 0, isIp4 ? 1 : 0, 0, 0, 0, 0]);
    const found = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, ...address.split('.').map(Number)];
    const answer = Buffer.concat([head, question.subarray(12, end), Buffer.from(isIp4 ? found : [])]);
    socket.send(answer, port, '127.0.0.1');
  });
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  const resolver = new Resolver({ timeout: 100, tries: 1 });
  resolver.setServers([`127.0.0.1:${socket.address().port}`]);
  return resolver;
}

async function send(
  webhook: string,
  { addresses = LOOPBACK, timeoutMs = 5_000, names = new Resolver(), hostsFile = '', more = {} } = {},
) {
  if (message === undefined) throw new Error('the order has no message');
  const gone: unknown[] = [];
  const contacts = { webhookGone: async (...args: unknown[]) => void gone.push(args) };
  const way = new WebhookChannel(
    webhookSend(addresses, timeoutMs, names, hostsFile),
    contacts,
    nodeEnv().clock,
    'main',
  );
  const contact: Contact = { webhook, secret: SECRET, language: 'en', ...more };
  return { failure: await way.send(message, contact), gone };
}

const answering = (status: number, headers = {}, body = '') =>
  receiver((_, response) => response.writeHead(status, headers).end(body));

describe('a webhook', () => {
  it('has a signature that the Standard Webhooks library accepts', async () => {
    const taken: unknown[] = [];
    const address = await receiver((request, response) => {
      const parts: Buffer[] = [];
      request.on('data', (part: Buffer) => parts.push(part));
      request.on('end', () => {
        const headers = request.headers as Record<string, string>;
        taken.push(
          new Webhook(SECRET).verify(Buffer.concat(parts).toString(), headers),
          headers['webhook-id'],
        );
        response.writeHead(204).end();
      });
    });
    expect(await send(address)).toEqual({ failure: undefined, gone: [] });
    expect(taken).toMatchObject([{ type: 'railkv.order.sold', id: message?.id }, message?.id]);
  });

  it('that responds with 410 is disabled', async () => {
    const address = await answering(410);
    const { failure, gone } = await send(address);
    expect(failure).toMatchObject({ final: true });
    expect(gone).toMatchObject([['alice', address, expect.any(Number)]]);
  });

  it('is not led elsewhere by a redirect', async () => {
    let led = 0;
    const elsewhere = await receiver((_, response) => {
      led += 1;
      response.end();
    });
    expect(await send(await answering(307, { location: elsewhere }))).toMatchObject({
      failure: { why: 'it answered 307' },
    });
    expect(led).toBe(0);
  });

  it('that responds with Retry-After gets that delay', async () => {
    expect(await send(await answering(429, { 'retry-after': '120' }))).toMatchObject({
      failure: { why: 'it answered 429', pauseMs: 120_000 },
    });
  });

  it('gets the delay of a Retry-After date, and a short one if it is overloaded and names none', async () => {
    const inAnHour = new Date(Date.now() + 3_600_000).toUTCString();
    const { failure } = await send(await answering(503, { 'retry-after': inAnHour }));
    expect(Math.round((failure?.pauseMs ?? 0) / 600_000)).toBe(6);
    expect((await send(await answering(429, { 'retry-after': '-1' }))).failure?.pauseMs).toBe(5_000);
    expect((await send(await answering(500))).failure).toEqual({ why: 'it answered 500' });
  });

  it('is signed with a replaced secret too', async () => {
    const secret = `whsec_${Buffer.alloc(32, 8).toString('base64')}`;
    const verified: unknown[] = [];
    const address = await receiver((request, response) => {
      let body = '';
      request.setEncoding('utf8').on('data', (part: string) => {
        body += part;
      });
      request.on('end', () => {
        for (const each of [SECRET, secret])
          verified.push(new Webhook(each).verify(body, request.headers as Record<string, string>));
        response.end();
      });
    });
    await send(address, { more: { oldSecret: { secret, untilMs: Date.now() + 600_000 } } });
    expect(verified).toMatchObject([{ id: message?.id }, { id: message?.id }]);
  });

  it('is delivered by a 2xx status whose body is cut off or never ends', async () => {
    for (const isCut of [true, false]) {
      const address = await receiver((request, response) =>
        request.resume().on('end', () => {
          response.writeHead(200, { 'content-length': 100 }).write('o', () => isCut && response.destroy());
        }),
      );
      expect((await send(address, { timeoutMs: 500 })).failure).toBeUndefined();
    }
  });

  it('is found in the hosts file, and checked by that address', async () => {
    const folder = temporaryFolder();
    const hostsFile = join(folder, 'hosts');
    writeFileSync(hostsFile, '# 127.0.0.2 shop.example\n127.0.0.1\tother Shop.example # the shop\n');
    const named = (await answering(204)).replace('127.0.0.1', 'shop.example');
    const names = await nameServer('hook.example', '127.0.0.1');
    expect((await send(named, { names, hostsFile })).failure).toBeUndefined();
    const { failure } = await send(named, { names, hostsFile, addresses: new WebhookAddresses() });
    expect(failure?.why).toContain('no public address');
  });

  it('with an endless response is read only up to a limit', async () => {
    let sent = 0;
    const address = await receiver((_, response) => {
      const more = (error?: Error | null): void => {
        sent += 1;
        if (!error) response.write(Buffer.alloc(16_384), more);
      };
      response.on('error', () => {});
      more();
    });
    expect(await send(address)).toEqual({ failure: undefined, gone: [] });
    expect(sent).toBeLessThan(1_000);
  });

  it('that times out or is unreachable fails with that reason', async () => {
    expect(await send(await receiver(() => {}), { timeoutMs: 50 })).toMatchObject({
      failure: { why: '127.0.0.1: it did not answer within 0.05 s' },
    });
    const address = await answering(200);
    servers.pop()?.close();
    expect(await send(address)).toMatchObject({ failure: { why: '127.0.0.1: nobody listens there' } });
  });

  it('on this machine is blocked under any host name, unless its network is allowed', async () => {
    let asked = 0;
    const address = await receiver((_, response) => {
      asked += 1;
      response.end();
    });
    const addresses = new WebhookAddresses();
    for (const name of ['127.0.0.1', 'localhost'])
      expect(await send(address.replace('127.0.0.1', name), { addresses })).toMatchObject({
        failure: { why: expect.stringContaining('no public address') },
      });
    expect(asked).toBe(0);
    expect(await send(address.replace('127.0.0.1', 'localhost'))).toMatchObject({ failure: undefined });
  });

  it('is resolved by DNS within a timeout, and checked by its resolved address', async () => {
    const address = await answering(204);
    const names = await nameServer('hook.example', '127.0.0.1');
    const named = address.replace('127.0.0.1', 'hook.example');
    expect(await send(named, { names })).toMatchObject({ failure: undefined });
    expect(await send(named, { names, addresses: new WebhookAddresses(['10.0.0.0/8']) })).toMatchObject({
      // Buyers read this: what names stand for inside the railway's network is not theirs to know.
      failure: {
        why: "hook.example: it has no public address: the services' configuration can allow its network",
      },
    });
    expect(await send('http://silent.example/', { names })).toMatchObject({
      failure: { why: 'silent.example: its name cannot be looked up just now (ETIMEOUT)' },
    });
  });
});
