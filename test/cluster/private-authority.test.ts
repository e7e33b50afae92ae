/**
 * Tests notifications over TLS to a local mail server and webhook whose certificates a private CA has signed. `railkv cert`
 * creates the certificates.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { SMTPServer } from 'smtp-server';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import type { Receivers } from '../rig/cluster/send-messages.js';
import { RAILKV, watch } from './faults/command-line.js';
import { projectRoot } from './project-root.js';

const folder = temporaryFolder();
const ends: (() => void)[] = [];
/** Whether each mail and each webhook came encrypted. */
const secure: boolean[] = [];
let receivers: Receivers;

const portOf = async (server: Server): Promise<number> => {
  if (!server.listening) await new Promise((resolve) => server.once('listening', resolve));
  return (server.address() as AddressInfo).port;
};

beforeAll(async () => {
  const cert = (...args: readonly string[]): void =>
    void execFileSync(process.execPath, [RAILKV, 'cert', ...args, '--dir', folder], { stdio: 'pipe' });
  cert('ca', '--cluster-name', 'main');
  cert('node', 'mail', '--host', '127.0.0.1', 'localhost');
  const tls = {
    cert: readFileSync(join(folder, 'mail.client.crt')),
    key: readFileSync(join(folder, 'mail.client.key')),
  };
  const mailServer = async (fromTheStart: boolean): Promise<number> => {
    const server = new SMTPServer({
      ...tls,
      secure: fromTheStart,
      authOptional: true,
      onData(stream, session, done) {
        secure.push(session.secure);
        stream.on('end', () => done()).resume();
      },
    });
    server.on('error', () => {}); // a client that does not trust it hangs up
    ends.push(() => void server.close());
    return await portOf(server.listen(0, '127.0.0.1'));
  };
  const webhook = createServer(tls, (request, response) => {
    secure.push('encrypted' in request.socket);
    request.resume().on('end', () => response.writeHead(204).end());
  }).listen(0, '127.0.0.1');
  ends.push(() => void webhook.close());
  const [startTls, fromTheStart, post] = [
    await mailServer(false),
    await mailServer(true),
    await portOf(webhook),
  ];
  receivers = {
    mailServers: [`smtp://127.0.0.1:${startTls}`, `smtps://127.0.0.1:${fromTheStart}`],
    webhooks: [`https://127.0.0.1:${post}/`, `https://localhost:${post}/`],
  };
});
afterAll(() => {
  for (const end of ends) end();
});

async function send(env: Readonly<Record<string, string>>): Promise<string[]> {
  const sender = join(projectRoot, 'dist/test/rig/cluster/send-messages.js');
  const { out, err } = await watch(process.execPath, [sender, JSON.stringify(receivers)], {
    cwd: folder,
    env,
  }).ended;
  if (out === '') throw new Error(err);
  return Object.values(JSON.parse(out) as Record<string, string>);
}

it('mail by STARTTLS and TLS, and webhooks, arrive encrypted if their CA is configured', async () => {
  const found = await send({ NODE_EXTRA_CA_CERTS: join(folder, 'client-ca.crt') });
  expect(found).toEqual(['arrived', 'arrived', 'arrived', 'arrived']);
  expect(secure).toEqual([true, true, true, true]);
});

it('nothing is sent to a server whose certificate an unknown CA signed, and the error explains why', async () => {
  secure.length = 0;
  const found = await send({ NODE_EXTRA_CA_CERTS: '' });
  for (const why of found) expect(why).toMatch(/certificate/);
  expect(secure).toEqual([]);
});
